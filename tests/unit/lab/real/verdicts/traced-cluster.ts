import { onTestFinished, vi } from 'vitest';
import type { TraceDetail } from '../../../../../src/instruments/trace/events/event.ts';
import { sample } from '../../../../../src/instruments/trace/events/sample.ts';
import { isEvidence } from '../../../../../src/instruments/trace/events/evidence.ts';
import { TracePager } from '../../../../../src/instruments/trace/log/pages.ts';
import { MemoryTrace } from '../../../../../src/instruments/trace/log/store.ts';
import { Tracer } from '../../../../../src/instruments/trace/log/tracer.ts';
import type { TracePage } from '../../../../../src/lab/model/api.ts';
import type { LiveNodesView } from '../../../../../src/lab/model/view.ts';
import type { LabStatus } from '../../../../../src/lab/node/contract.ts';
import { LiveFeed, type LiveDeps } from '../../../../../src/lab/real/tabs/live.ts';
import { parseLabMessage } from '../../../../../src/lab/real/tabs/messages.ts';
import {
  ClusterVerdicts,
  FirstViolations,
  type SharedViolation,
} from '../../../../../src/lab/real/verdicts/cluster-verdicts.ts';
import { liveNode } from '../../../../ui/fake-controller.ts';

export const NAMES = ['A', 'B', 'C'] as const;
export type Name = (typeof NAMES)[number];
export const idOf = (name: Name) => name.repeat(16) as Tracer['node'];

const UNUSED: LiveDeps = {
  snapshot: () => null,
  watch: () => Promise.resolve(null),
  others: () => [],
  send: () => false,
  faultsOf: () => ({ isPaused: false, rules: [] }),
  needsQuickPace: () => false,
  onChange: () => undefined,
  onRejected: () => undefined,
};

/** A node that records the events that a test dictates, in a real trace. */
class TracedNode {
  /** Whether the node answers requests for its stored trace. */
  answers = true;
  /** Whether the tab does not filter its pages. */
  isOld = false;
  /** Whether reading the stored trace throws, as it does if the file is damaged. */
  isDamaged = false;
  pagesRead = 0;
  #store: MemoryTrace;
  #tracer: Tracer;

  constructor(
    readonly name: Name,
    private readonly now: () => number,
    private readonly traceBytes: number,
  ) {
    this.#store = new MemoryTrace(traceBytes);
    this.#tracer = this.#open();
  }

  #open(): Tracer {
    const deps = { now: this.now, after: () => () => undefined, onFailure: () => undefined };
    return Object.assign(new Tracer(idOf(this.name), this.#store, deps), { name: this.name });
  }

  record(detail: TraceDetail): void {
    this.#tracer.record(detail);
  }

  /** Records events that no invariant depends on, in enough blocks to push earlier ones out of memory. */
  idle(blocks: number, eventsEach = 1): void {
    for (let block = 0; block < blocks; block += 1) {
      for (let count = 0; count < eventsEach; count += 1)
        this.record({ kind: 'send', to: idOf('A'), message: 'heartbeat', facts: { term: 1 } });
      this.#tracer.log.flush();
    }
  }

  /** The store loses the events that are recorded in `work`, but keeps earlier ones. */
  loseEventsOf(work: () => void): void {
    this.#tracer.log.flush();
    const append = vi.spyOn(this.#store, 'append').mockReturnValue();
    work();
    this.#tracer.log.flush();
    append.mockRestore();
  }

  /** A browser without OPFS does not keep the trace. A run always begins with an event. */
  restart(keepsTrace = true): void {
    this.#tracer.log.close();
    this.#store = new MemoryTrace(this.traceBytes, keepsTrace ? this.#store : null, this.#store.run + 1);
    this.#tracer = this.#open();
    this.idle(1);
  }

  /** Answers a poll as the worker does. Only the last eight blocks are available. */
  poll(after: number, limit: number) {
    const { log, seq: last } = this.#tracer;
    log.recent(last);
    const events = log.recent(after);
    const covered = (events[0]?.seq ?? last + 1) - 1;
    return { events: sample(events, limit).events, after: Math.max(after, covered), last, shiftMs: 0 };
  }

  read(after: number): TracePage | null {
    if (!this.answers) return null;
    if (this.isDamaged) throw new Error('the trace is damaged');
    this.pagesRead += 1;
    this.#tracer.log.flush();
    const chunks = this.#tracer.log.chunks(after, this.isOld ? 'lines' : 'evidence');
    return new TracePager().page(chunks, after, this.isOld ? undefined : isEvidence);
  }
}

export class TracedCluster {
  time = 1_700_000_000_000;
  readonly nodes: Readonly<Record<Name, TracedNode>>;

  constructor(traceBytes = 1_000_000) {
    const node = (name: Name): TracedNode => new TracedNode(name, () => this.time, traceBytes);
    this.nodes = { A: node('A'), B: node('B'), C: node('C') };
  }

  record(name: Name, detail: TraceDetail): void {
    this.time += 10;
    this.nodes[name].record(detail);
  }

  /** Opens a tab. Pass the storage of an earlier tab to reload it. */
  async openTab(storage = new Map<string, string>(), clusterId = 'one'): Promise<VerdictTab> {
    const tab = new VerdictTab(this, storage, clusterId);
    await tab.verdicts.load();
    return tab;
  }
}

export class VerdictTab {
  readonly verdicts: ClusterVerdicts;
  readonly #peers: VerdictTab[] = [];
  readonly #taken = new Map<Name, number>();

  constructor(
    readonly cluster: TracedCluster,
    readonly storage: Map<string, string>,
    clusterId: string,
  ) {
    const webStorage = {
      getItem: (key: string) => storage.get(key) ?? null,
      setItem: (key: string, text: string) => void storage.set(key, text),
    };
    this.verdicts = new ClusterVerdicts(new FirstViolations(webStorage, clusterId), {
      read: (memberId, after) => Promise.resolve().then(() => cluster.nodes[memberId[0] as Name].read(after)),
      witnesses: () => NAMES.map((name) => ({ id: idOf(name), name, kind: 'voter' })),
      share: (violations) => {
        for (const peer of this.#peers) peer.#hear(violations);
      },
      onChange: () => undefined,
    });
  }

  get view(): LiveNodesView {
    return { nodes: [], events: [], skipped: 0, ...this.verdicts.view };
  }

  connect(other: VerdictTab): void {
    this.#peers.push(other);
    other.#peers.push(this);
    other.#hear(this.verdicts.shared);
    this.#hear(other.verdicts.shared);
  }

  #hear(violations: readonly SharedViolation[]): void {
    const message = parseLabMessage(JSON.parse(JSON.stringify({ type: 'violations', violations })) as object);
    if (message?.type !== 'violations') throw new Error('the message was rejected');
    this.verdicts.receive(message.violations);
  }

  /** Polls the nodes, and waits for the reads that this causes. They all complete within one task. */
  async poll(names: readonly Name[] = NAMES, limit = 80): Promise<void> {
    for (const name of names) {
      const batch = this.cluster.nodes[name].poll(this.#taken.get(name) ?? 0, limit);
      this.#taken.set(name, batch.last);
      this.verdicts.take(idOf(name), batch);
    }
    await new Promise(setImmediate);
  }

  /** Polls a node as real pages do, in a message whose lines pass through `carried`. */
  async pollThroughPages(name: Name, carried: (lines: string) => string): Promise<void> {
    const own = new LiveFeed({ ...UNUSED, verdicts: this.verdicts });
    const other = new LiveFeed({
      ...UNUSED,
      snapshot: () => ({ members: NAMES }) as unknown as LabStatus,
      watch: (after, limit) => {
        const batch = this.cluster.nodes[name].poll(after, limit);
        const state = { role: 'follower', term: 1, leader: null, detail: liveNode(name).detail } as const;
        return Promise.resolve({
          ...batch,
          skipped: 0,
          now: 0,
          state,
          content: { entries: [], lastWrite: null },
        });
      },
      send: (_page, sent) => {
        const message = parseLabMessage(JSON.parse(JSON.stringify(sent)) as object);
        if (message?.type !== 'live') throw new Error('the message was rejected');
        own.onLive(idOf(name), { ...message, lines: carried(message.lines) });
        return true;
      },
    });
    own.setWatching(true);
    await vi.dynamicImportSettled();
    await other.onWatch('page', {
      after: this.#taken.get(name) ?? 0,
      askedAt: 0,
      known: { logEnd: null, lastWrite: null },
      rounds: 1,
    });
    await new Promise(setImmediate);
    onTestFinished(() => own.close());
  }

  /** After a restart of the tab's own node, its polls begin with the oldest recent events again. */
  restartNode(): void {
    this.verdicts.loseSight();
    this.#taken.clear();
  }
}
