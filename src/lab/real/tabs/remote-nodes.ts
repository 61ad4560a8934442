import type { LinkCounters, LinkTraffic, NodeAction } from '../../model/api.ts';
import { faultCounters } from '../../../shared/config/fault-rule.ts';
import { messageOf } from '../../../core/common/error-text.ts';
import {
  MAX_PROBLEM_LENGTH,
  RollCall,
  type CallResponse,
  type CallMethod,
  type LabMessage,
} from './messages.ts';
import { isAsleep, type TabVisibility } from './visibility.ts';
import type { LabStatus } from '../../node/contract.ts';
import { NO_TRAFFIC } from '../../node/traffic.ts';
import { FEW_TABS } from '../../../tab/index.ts';

/** How many other tabs a visible page polls at once. Polling more would keep a whole classroom's tabs busy. */
const AT_ONCE = 4;
/** Every learner is polled once in this many turns, which is often enough that its events are still in memory. */
const ROUND_TURNS = 30;

/** Selects a few items at a time, round-robin. */
class InTurn {
  #next = 0;

  take<T>(all: readonly T[], count = AT_ONCE): readonly T[] {
    if (all.length <= count) return all;
    const first = this.#next % all.length;
    this.#next = first + count;
    return [...all.slice(first), ...all.slice(0, first)].slice(0, count);
  }
}

/**
 * Selects the nodes to poll for events. In a large cluster, voters are polled more often, because requests to learners
 * are routed through a voter and the diagram shows little about them.
 */
export class WatchTurns {
  readonly #voters = new InTurn();
  readonly #others = new InTurn();
  /** The fractional number of learners due for polling, multiplied by `ROUND_TURNS` to keep it an integer. */
  #due = 0;

  take<T>(all: readonly T[], isVoter: (one: T) => boolean): readonly T[] {
    if (all.length <= FEW_TABS) return this.#others.take(all);
    const voters = all.filter(isVoter);
    const learners = all.filter((one) => !isVoter(one));
    this.#due = (this.#due % ROUND_TURNS) + learners.length;
    return [
      ...this.#voters.take(voters, voters.length > AT_ONCE ? AT_ONCE : 1),
      ...this.#others.take(learners, Math.floor(this.#due / ROUND_TURNS)),
    ];
  }
}

/** The time between two requests for reports. */
const ASK_PERIOD_MS = 1000;
/** While the cluster is idle, reports are requested only once in this many periods. */
const IDLE_PERIODS = 5;
/** How long `askNow` waits for reports. A frozen tab never responds. */
const REPORT_TIMEOUT_MS = 1000;
/** The timeout for a remote node action. It is long, because a restart may have to wait for a hung worker. */
const ACT_TIMEOUT_MS = 10_000;
/** A restart, or a crash in Firefox, disconnects a page. Actions wait this long for it to reconnect. */
const RECONNECT_TIMEOUT_MS = 5000;

export type RemoteNodeReport = Extract<LabMessage, { type: 'report' }>;

export interface RemoteNodesDeps {
  connectedPages(): readonly string[];
  pageOf(memberId: string): string | null;
  send(page: string, message: LabMessage): boolean;
  /** Refreshes the state of this page's node, with a timeout, and reports any change to all pages. */
  refresh(): Promise<unknown>;
  /** Whether the cluster is idle and its message counts are not displayed. */
  isIdle(): boolean;
  /** The report about this page's own node. */
  report(): RemoteNodeReport;
  /** Calls this page's own `window.tabraft`. */
  invoke(method: CallMethod, args: readonly unknown[]): Promise<CallResponse>;
  /** Called when a page closes while running a test or lesson. */
  onTestAbandoned(): void;
}

/** A member's id and display name. */
export interface RemoteMember {
  readonly id: string;
  readonly name: string;
}

/**
 * `unsent`: the call never left this page. `threw`: the other page refused it. `ended`, `silent`: the outcome is
 * unknown, because the connection ended or no answer came in time.
 */
export type RemoteCallOutcome =
  | { readonly kind: 'answered'; readonly answer: CallResponse }
  | { readonly kind: 'threw' | 'unsent' | 'ended' | 'silent'; readonly reason: string };

interface Calling {
  readonly page: string;
  /**
   * True if the call crashes a node, so that a report of the node as stopped also counts as its response. The real
   * response may be lost, because Firefox closes a terminated worker's data channels and the page must reconnect.
   */
  readonly awaitsCrash: boolean;
  readonly done: (outcome: RemoteCallOutcome) => void;
}

/**
 * Exchanges node reports and remote calls between pages. They use the control channels, which bypass fault rules, so
 * any tab can always pause, crash, restart or send requests to any node.
 */
export class RemoteNodes {
  readonly #reports = new Map<string, RemoteNodeReport>();
  /** The last reported visibility of each disconnected tab, by member id. */
  readonly #lastVisibility = new Map<string, TabVisibility | null>();
  readonly #calling = new Map<number, Calling>();
  readonly #awaiting = new Set<RollCall>();
  /** For each disconnected member, a wait that ends when it reports again or times out. */
  readonly #reconnecting = new Map<string, RollCall>();
  readonly #turns = new InTurn();
  #asking: ReturnType<typeof setInterval> | null = null;
  /** The state that was last sent to all connected pages. */
  #told: RemoteNodeReport['state'] | null = null;
  #nextToken = 1;
  #periods = 0;

  constructor(private readonly deps: RemoteNodesDeps) {}

  close(): void {
    this.setWatching(false);
    const reason = 'This tab’s node stopped during the request.';
    for (const { done } of this.#calling.values()) done({ kind: 'ended', reason });
  }

  /** Counters are polled only while this page is watching, so that an unwatched cluster stays idle. */
  setWatching(isWatching: boolean): void {
    if (isWatching === (this.#asking !== null)) return;
    if (this.#asking !== null) clearInterval(this.#asking);
    this.#asking = isWatching ? setInterval(() => this.#askSome(), ASK_PERIOD_MS) : null;
    if (isWatching) this.#ask(this.deps.connectedPages());
  }

  /** Polls for counters, which are not urgent. State changes are pushed without polling. */
  #askSome(): void {
    this.#periods += 1;
    if (this.deps.isIdle() && this.#periods % IDLE_PERIODS !== 0) return;
    void this.deps.refresh();
    this.#ask(this.#turns.take(this.deps.connectedPages()));
  }

  /** Asks pages for reports. Returns those that are connected. */
  #ask(pages: readonly string[]): string[] {
    return pages.filter((page) => this.deps.send(page, { type: 'ask' }));
  }

  /** Resolves once all other pages have reported, or have taken too long. */
  async askNow(): Promise<void> {
    const reports = new RollCall(this.#ask(this.deps.connectedPages()), REPORT_TIMEOUT_MS);
    this.#awaiting.add(reports);
    await reports.missing;
    this.#awaiting.delete(reports);
  }

  /** Handles another page's request for a report. */
  async onAsk(page: string): Promise<void> {
    await this.deps.refresh();
    this.deps.send(page, this.deps.report());
  }

  /** Sends this node's report to all other pages. */
  tell(): void {
    const report = this.deps.report();
    this.#told = report.state;
    for (const page of this.deps.connectedPages()) this.deps.send(page, report);
  }

  /** Sends this node's report to all other pages if its state has changed. */
  tellNews(state: RemoteNodeReport['state']): void {
    if (state !== this.#told) this.tell();
  }

  /** Sends this node's report to a page that has just connected. */
  greet(page: string): void {
    this.deps.send(page, this.deps.report());
  }

  /** The newest report from a connected member, or null if there is none. */
  reportOf(memberId: string): RemoteNodeReport | null {
    return this.#reports.get(memberId) ?? null;
  }

  /** Whether the browser has frozen or discarded the member's tab. It wakes when it becomes visible. */
  isAsleep(memberId: string): boolean {
    const report = this.reportOf(memberId);
    return report === null ? isAsleep(this.#lastVisibility.get(memberId) ?? null) : report.sight === 'frozen';
  }

  /** The members whose tabs run a consistency test or a lesson. */
  testers(): string[] {
    return [...this.#reports].filter(([, { test }]) => test !== null).map(([memberId]) => memberId);
  }

  onReport(page: string, memberId: string, report: RemoteNodeReport): void {
    this.#reports.set(memberId, report);
    this.#lastVisibility.delete(memberId);
    this.#reconnecting.get(memberId)?.answered(memberId);
    this.#reconnecting.delete(memberId);
    for (const reports of this.#awaiting) reports.answered(page);
    if (report.state !== 'stopped') return;
    for (const call of this.#calling.values())
      if (call.awaitsCrash && call.page === page) call.done({ kind: 'answered', answer: null });
  }

  /** Runs a call for another tab, and sends back the result or the error. */
  async onCall(page: string, { token, method, args }: LabMessage & { type: 'call' }): Promise<void> {
    const told = { type: 'answer', token } as const;
    try {
      const answer = await this.deps.invoke(method, args);
      this.deps.send(page, { ...told, answer, problem: null });
    } catch (error) {
      this.deps.send(page, {
        ...told,
        answer: null,
        problem: messageOf(error).slice(0, MAX_PROBLEM_LENGTH),
      });
    }
    if (method.startsWith('node.')) await this.deps.refresh();
  }

  onResponse({ token, answer, problem }: LabMessage & { type: 'answer' }): void {
    this.#calling
      .get(token)
      ?.done(problem === null ? { kind: 'answered', answer } : { kind: 'threw', reason: problem });
  }

  /** Called when a page connects or disconnects. */
  onPages(): void {
    const connected = this.deps.connectedPages();
    for (const { page, awaitsCrash, done } of this.#calling.values()) {
      if (awaitsCrash || connected.includes(page)) continue;
      done({
        kind: 'ended',
        reason: 'The connection to that tab was lost. The request may have taken effect.',
      });
    }
    // Drop the stale reports of disconnected pages.
    for (const [memberId, { test, state, sight }] of this.#reports) {
      const page = this.deps.pageOf(memberId);
      if (page !== null && connected.includes(page)) continue;
      this.#reports.delete(memberId);
      // A stopped node disconnects while its tab is awake, so forget the visibility to avoid showing it as asleep.
      this.#lastVisibility.set(memberId, state === 'stopped' ? null : sight);
      if (sight !== 'closing')
        this.#reconnecting.set(memberId, new RollCall([memberId], RECONNECT_TIMEOUT_MS));
      if (test !== null) this.deps.onTestAbandoned();
    }
  }

  /** Asks the member's tab to act on its node. Throws the reason if that fails. */
  async act(member: RemoteMember, action: NodeAction): Promise<void> {
    const reconnecting = this.#reconnecting.get(member.id);
    if (reconnecting !== undefined) await reconnecting.missing;
    const page = this.deps.pageOf(member.id);
    const outcome = await this.call(member, `node.${action}`, [], ACT_TIMEOUT_MS);
    if (outcome.kind === 'answered') return;
    // A restarted or wiped node opens a new connection, so losing the old one counts as success.
    const endsConnection = action === 'restart' || action === 'wipe';
    if (outcome.kind !== 'ended' || !endsConnection) throw new Error(outcome.reason);
    void this.#resendIfLost(member, action, page);
  }

  /**
   * Resends an action that was lost because an earlier crash ended the connection. Each run of a node has a new page
   * ID, so a node that reconnects with the same ID and is still stopped never received the action.
   */
  async #resendIfLost(member: RemoteMember, action: NodeAction, page: string | null): Promise<void> {
    await this.#reconnecting.get(member.id)?.missing;
    if (this.deps.pageOf(member.id) === page && this.reportOf(member.id)?.state === 'stopped')
      await this.call(member, `node.${action}`, [], ACT_TIMEOUT_MS);
  }

  async call(
    { id, name }: RemoteMember,
    method: CallMethod,
    args: readonly unknown[],
    timeoutMs: number,
  ): Promise<RemoteCallOutcome> {
    const unsent = { kind: 'unsent', reason: `There is no connection to ${name}’s tab.` } as const;
    const page = this.deps.pageOf(id);
    if (page === null) return unsent;
    const awaitsCrash = method === 'node.crash' && this.reportOf(id)?.state !== 'stopped';
    const token = this.#nextToken;
    this.#nextToken += 1;
    const outcome = await new Promise<RemoteCallOutcome>((resolve) => {
      const silence = `${name}’s tab did not respond and may be frozen or busy. The request may still take effect.`;
      const timer = setTimeout(() => resolve({ kind: 'silent', reason: silence }), timeoutMs);
      const done = (answered: RemoteCallOutcome): void => {
        clearTimeout(timer);
        resolve(answered);
      };
      this.#calling.set(token, { page, awaitsCrash, done });
      if (!this.deps.send(page, { type: 'call', token, method, args: [...args] })) done(unsent);
    });
    this.#calling.delete(token);
    return outcome;
  }
}

/** The counts of each directed link between members, from the reports of both ends. */
export function linkCounters(
  members: LabStatus['members'],
  traffic: (memberId: string) => readonly LinkTraffic[],
): LinkCounters[] {
  const between = (one: string, other: string): LinkTraffic | undefined =>
    traffic(one).find(({ peer }) => peer === other);
  return members.flatMap((from) =>
    members
      .filter((to) => to.id !== from.id)
      .map((to) => {
        const outgoing = between(from.id, to.id) ?? NO_TRAFFIC;
        const delivered = between(to.id, from.id)?.received ?? 0;
        const route = { from: from.name, to: to.name };
        return { ...route, sent: outgoing.sent, delivered, ...faultCounters(outgoing), lost: outgoing.lost };
      }),
  );
}
