import type { MemberAction, Undo } from '../../../instruments/proxy/kinds.ts';
import { exportTrace } from '../../../instruments/trace/merging/export.ts';
import { MemoryTrace } from '../../../instruments/trace/log/store.ts';
import type { AgentCalls, OpeningStatus, Uplink } from '../contract/contract.ts';
import { FaultBook } from './fault-book.ts';
import { CallLog, hasSucceeded, isOfExecutor } from '../history/call-log.ts';
import { KnownKeys } from '../history/keys.ts';
import { checkHistories, type CheckedHistory } from '../history/verdict.ts';

/** The size limit of each member's encoded trace. Only the newest events are kept. */
const TRACE_BYTES = 256 * 1024;
/** How many keys each tab reads at the end. */
const MAX_READ_BACK = 100;

/** A tab of either kit. */
export interface SessionTab {
  readonly name: string;
  /** The same object for all tabs of one browser. */
  readonly browser: object;
  isOpen(): boolean;
  /** Whether the tab's page is frozen or its device is asleep. */
  isSuspended?(): boolean;
  /** The test agents in the tab's documents, limited to those that can currently respond. */
  agents(): readonly AgentCalls[];
  /** Whether the kit can restart the tab's app in a new page. */
  hasApp?(): boolean;
  /** Ends the page, and returns the function that loads a new one. */
  leave?(saysGoodbye: boolean): Promise<Undo>;
  /** Actions that the kit performs from outside the page. */
  readonly actions: Partial<Record<MemberAction, () => Promise<void>>>;
}

/** The dependencies that differ between simulated and real tabs. */
export interface TestSessionDeps {
  readonly seed: number;
  /** How far the clocks of two pages may differ. */
  readonly clockErrorMs: number;
  /** The test's time in milliseconds, which may be virtual. */
  now(): number;
  sleep(delayMs: number): Promise<void>;
  /** A real clock, for the checker's time limit. */
  realNow(): number;
  /** Computes the same digest as `GuestNetwork.digest` does in the pages. */
  digestOf(text: string): string;
  /** Called when the test changes something, and when a call succeeds. */
  onProgress?(): void;
  /** Applies the faults that a kit injects outside its pages. */
  onPublish?(book: FaultBook): void;
}

/** Collects the reports from one test's pages, and sends the active faults to those pages. */
export class TestSession {
  readonly tabs: SessionTab[] = [];
  readonly book = new FaultBook();
  readonly log = new CallLog();
  /** The trace of each member, by member id. */
  readonly traces = new Map<string, MemoryTrace>();
  #pages = 0;

  constructor(readonly deps: TestSessionDeps) {}

  get openTabs(): SessionTab[] {
    return this.tabs.filter((tab) => tab.isOpen());
  }

  /** Returns the name for a new tab: `wanted`, or a numbered default. Throws if it is invalid or already in use. */
  nameFor(wanted: string | undefined): string {
    const name: unknown = wanted ?? `tab ${this.tabs.length + 1}`;
    if (typeof name !== 'string' || !/^\p{L}/u.test(name))
      throw new TypeError('name: expected a string that starts with a letter');
    if (this.tabs.some((tab) => tab.name === name))
      throw new TypeError(`name: there is a tab "${name}" already`);
    return name;
  }

  /** Creates the channel through which one newly loaded document reports to this session. */
  connect(tab: string): Uplink {
    const page = (this.#pages += 1);
    return {
      register: async (member) => {
        const trace = new MemoryTrace(TRACE_BYTES, this.traces.get(member) ?? null);
        this.traces.set(member, trace);
        this.book.setTab(member, tab);
        await this.publish();
        return { run: trace.run, view: this.book.view };
      },
      introduce: async (id) => {
        this.book.setPage(id, tab);
        const { blocks, rules, outages } = this.book.view;
        if (blocks.length + rules.length + outages.length > 0) await this.publish();
      },
      report: (report) => {
        if (report.type === 'hit') this.book.onHit(report.rule);
        else if (report.type === 'founded') {
          this.log.onCreated(report.cluster, report.items);
          this.log.onDigest(report.cluster, this.deps.digestOf(report.cluster));
        } else if (report.type === 'trace') this.traces.get(report.member)?.append(report.chunk);
        else {
          const recorded = this.log.add(tab, page, report);
          // The executor's writes do not count as progress, because a repeating timer would commit them forever.
          if (report.type === 'answer' && hasSucceeded(recorded) && !isOfExecutor(recorded))
            this.deps.onProgress?.();
        }
      },
    };
  }

  /** Sends the active faults to all pages, and resolves once their nodes apply them. */
  async publish(): Promise<void> {
    this.deps.onPublish?.(this.book);
    await this.#tellAll((agent) => agent.setView(this.book.view));
  }

  async flush(): Promise<void> {
    await this.#tellAll((agent) => agent.flush());
  }

  async statusesOf(tab: SessionTab): Promise<OpeningStatus[]> {
    return (await Promise.all(tab.agents().map((agent) => agent.statuses()))).flat();
  }

  /** The tab that leads in the highest term. */
  async leaderAmong(tabs: readonly SessionTab[]): Promise<SessionTab | null> {
    const terms = await Promise.all(
      tabs.map(async (tab) => Math.max(0, ...(await this.statusesOf(tab)).map(({ leads }) => leads ?? 0))),
    );
    return tabs[terms.indexOf(Math.max(1, ...terms))] ?? null;
  }

  async act(action: MemberAction, tab: SessionTab): Promise<void> {
    this.deps.onProgress?.();
    if (
      action === 'pause' ||
      action === 'resume' ||
      action === 'campaign' ||
      action === 'crash' ||
      action === 'restart'
    )
      await Promise.all(tab.agents().map((agent) => agent.act(action)));
    else await tab.actions[action]?.();
  }

  /**
   * Every tab reports the locks that it holds, and reads the keys that were written last. A second holder or a lost
   * write then shows in the history.
   */
  async observeFinalState(): Promise<void> {
    const running = (): SessionTab[] => this.tabs.filter((tab) => tab.isSuspended?.() !== true);
    await this.#tellAll((agent) => agent.reportHeldLocks(), running());
    for (const [cluster, calls] of this.log.byCluster()) {
      const keys = new KnownKeys(calls, []).written.slice(-MAX_READ_BACK);
      await this.#tellAll((agent) => agent.readBack(cluster, keys), running());
    }
    await this.flush();
  }

  histories(): CheckedHistory[] {
    return checkHistories(this.log, this.deps.clockErrorMs, () => this.deps.realNow());
  }

  /** Merges all members' traces into one string, headed by a legend of which tab runs each member. */
  mergedTrace(): string {
    const texts = [...this.traces].map(([member, trace]) => ({ member, text: trace.text() }));
    const legend = texts.map(({ member, text }) => {
      const name = [...text.matchAll(/"name":"(\w+)","time"/g)].at(-1)?.[1] ?? member;
      return `# ${name} runs in ${this.book.view.tabs[member] ?? ''}\n`;
    });
    return (
      legend.join('') +
      exportTrace(
        texts.map(({ text }) => text),
        'text',
      )
    );
  }

  async #tellAll(tell: (agent: AgentCalls) => Promise<void>, tabs = this.tabs): Promise<void> {
    this.deps.onProgress?.();
    await Promise.all(tabs.flatMap((tab) => tab.agents().map(tell)));
  }
}
