import type { Lock } from '../../src/tab/api/types.ts';
import type {
  FaultRule,
  LabInstruction,
  LinkCounters,
  MemberStatus,
  PeerStatus,
  Status,
  Tabraft,
  TestReport,
  WriteResult,
} from '../../src/lab/model/api.ts';
import { ClusterError } from '../../src/tab/api/cluster-error.ts';
import { operationsOf, type HistoryEvent } from '../../src/instruments/check/history/history.ts';
import type { PageController } from '../../src/lab/model/page-controller.ts';
import type { Entered, ShownCode } from '../../src/lab/model/pairing.ts';
import { formatEvent } from '../../src/instruments/trace/events/event.ts';
import { TraceInvariants } from '../../src/instruments/check/traces/trace-invariants.ts';
import { runChartOf } from '../../src/harness/engine/run-chart.ts';
import { checkOperations } from '../../src/instruments/check/linearizability.ts';
import type {
  LessonAct,
  LessonMoment,
  LessonView,
  LiveNode,
  Notice,
  PageView,
  TestView,
} from '../../src/lab/model/view.ts';
import type { StatesExcerpt } from '../../src/lab/node/contract.ts';
import { excerptOf, storageExcerpt } from '../../src/lab/node/excerpt.ts';
import { machineWith } from '../support/machine-with.ts';
import { id } from '../support/core-cluster.ts';

/** A call that the page made, by the name it has in the public API. */
export interface Call {
  name: string;
  args: unknown[];
}

/** A page controller without a cluster: shows the view it is given, records what it is asked. */
export class FakeController implements PageController {
  readonly calls: Call[] = [];
  readonly store = new Map<string, string>();
  /** What writes answer with instead of being applied. */
  nextResult: WriteResult | null = null;
  /** What the next call throws. */
  nextError: Error | null = null;
  readonly api: Tabraft;
  carriedLink: string | null = null;
  readonly tabLink = 'http://localhost:5173/#cluster=0123abcd';
  /** The code for another device. Null: this device has no network. */
  shownCode: ShownCode | null = {
    text: '0123456789ABCDEFGHJKMNPQRSTVWXYZ'.repeat(6),
    endsAtMs: 1_800_000_000_000,
    connected: new Promise(() => undefined),
  };
  /** What comes of the other device's code. */
  entered: Entered = { kind: 'connected' };
  #listeners = new Set<() => void>();

  constructor(public view: PageView) {
    this.api = this.#createApi();
  }

  get listenerCount(): number {
    return this.#listeners.size;
  }

  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  change(change: Partial<PageView>): void {
    this.view = { ...this.view, ...change };
    for (const listener of this.#listeners) listener();
  }

  changeStatus(change: Partial<Status>): void {
    this.change({ status: { ...this.view.status, ...change } });
  }

  /** What the user's module has stored. */
  readonly storage = new Map<string, string>();

  /** The names of the calls so far, without those that the page makes on its own. */
  get asked(): string[] {
    return this.calls.map(({ name }) => name).filter((name) => name !== 'excerpt');
  }

  async excerpt(
    filter: string,
    limit: number,
    valueLength: number,
    isOfModule = false,
  ): Promise<StatesExcerpt> {
    await this.#called('excerpt', filter);
    if (isOfModule) return storageExcerpt(this.storage, filter, limit, valueLength);
    return excerptOf(machineWith(this.store), filter, limit, valueLength);
  }

  async openClass(): ReturnType<PageController['openClass']> {
    await this.#called('openClass');
    return {
      view: { link: 'https://tabraft.example/#class=EXAMPLE', followers: 4 },
      tally: (_, options) => Array.from({ length: options }, (_option, at) => at),
      show: (scene) => this.calls.push({ name: 'class.show', args: [scene] }),
      formGroups: () => 1,
      close: () => undefined,
    };
  }

  async newCluster(): Promise<void> {
    await this.#called('newCluster');
  }

  async keepData(): Promise<void> {
    await this.#called('keepData');
    this.change({ keeping: { ...this.view.keeping, state: 'refused' } });
  }

  dismissDiscarded(): void {
    this.change({ wasDiscarded: false });
  }

  async pairing(): ReturnType<PageController['pairing']> {
    await this.#called('pairing');
    return {
      offer: () => Promise.resolve(this.shownCode),
      enter: async (text) => {
        await this.#called('pairing.enter', text);
        return this.entered;
      },
    };
  }

  lesson(act: LessonAct): void {
    this.calls.push({ name: 'lesson', args: [act] });
  }

  async #called(name: string, ...args: unknown[]): Promise<void> {
    await Promise.resolve();
    this.calls.push({ name, args });
    const error = this.nextError;
    if (error === null || name === 'excerpt') return;
    this.nextError = null;
    throw error;
  }

  #write(instructions: LabInstruction[]): WriteResult {
    if (this.nextResult !== null) {
      const result = this.nextResult;
      this.nextResult = null;
      return result;
    }
    for (const { key, val } of instructions) {
      if (val === null) this.store.delete(key);
      else this.store.set(key, val);
    }
    const index = this.view.status.lastIndex + 1;
    this.changeStatus({ lastIndex: index, commitIndex: index, appliedIndex: index });
    return { outcome: 'ok', index, term: this.view.status.term };
  }

  #createApi(): Tabraft {
    return {
      ready: () => Promise.resolve(this.view.status),
      status: () => Promise.resolve(this.view.status),
      link: () => this.view.joinLink,
      startAnew: () => this.#called('startAnew'),
      check: {
        start: () => this.#called('check.start'),
        finish: () => Promise.reject(new Error('No check.')),
      },
      raft: this.#createRaft(),
      cluster: this.#createShared(),
      abd: {
        get: async (key, options) => {
          await this.#called('abd.get', key, options);
          return { outcome: 'ok', value: this.store.get(key) ?? null };
        },
        put: async (key, value) => {
          await this.#called('abd.put', key, value);
          return this.#write([{ op: 'SET', key, val: value }]);
        },
      },
      custom: {
        invoke: async (f, args) => {
          await this.#called('custom.invoke', f, args);
          return { outcome: 'ok', result: [[0, 'a']] };
        },
        get: async (key, options) => {
          await this.#called('custom.get', key, options);
          return { outcome: 'ok', value: this.store.get(key) ?? null };
        },
        put: async (key, value) => {
          await this.#called('custom.put', key, value);
          return this.#write([{ op: 'SET', key, val: value }]);
        },
        cas: async (key, expected, value) => {
          await this.#called('custom.cas', key, expected, value);
          return this.#write([
            { op: 'ASSERT', key, val: expected },
            { op: 'SET', key, val: value },
          ]);
        },
        status: () =>
          Promise.resolve({
            outcome: 'ok',
            instance: 'one',
            workload: 'register',
            methods: ['get', 'put', 'cas'],
            hasCas: true,
            types: [],
            error: null,
          }),
        stallDisk: () => Promise.resolve({ outcome: 'ok' }),
      },
      faults: {
        set: async (rule) => {
          await this.#called('faults.set', rule);
          this.change({ rules: [...this.view.rules.filter(({ id }) => id !== rule.id), rule] });
        },
        clear: async (ids) => {
          await this.#called('faults.clear', ids);
          this.change({ rules: this.view.rules.filter(({ id }) => ids !== undefined && !ids.includes(id)) });
          return ids ?? [];
        },
        list: () => Promise.resolve(this.view.rules),
        links: () => Promise.resolve(this.view.links),
        preset: async (name, ...names) => {
          await this.#called('faults.preset', name, ...names);
          const rules = names.flatMap((who): FaultRule[] => [
            { id: `isolate:${who}:out`, kind: 'drop', from: who },
            { id: `isolate:${who}:in`, kind: 'drop', to: who },
          ]);
          this.change({ rules: [...this.view.rules, ...rules] });
          return rules.map(({ id }) => id);
        },
      },
      node: {
        pause: async (...name) => {
          await this.#called('node.pause', ...name);
          this.change({ paused: true });
        },
        resume: async (...name) => {
          await this.#called('node.resume', ...name);
          this.change({ paused: false });
        },
        restart: (...name) => this.#called('node.restart', ...name),
        crash: (...name) => this.#called('node.crash', ...name),
        campaign: (...name) => this.#called('node.campaign', ...name),
        wipe: (...name) => this.#called('node.wipe', ...name),
      },
      ping: () => Promise.resolve({ ok: true, rttMs: 0.5 }),
      trace: {
        export: async (...args) => {
          await this.#called('trace.export', ...args);
          return this.view.live.events.map(formatEvent).join('\n');
        },
        page: () => Promise.resolve({ lines: '', next: null }),
        recording: () => Promise.resolve(''),
      },
      tests: {
        list: () => [],
        run: async (name, options) => {
          await this.#called('tests.run', name, options);
          return testReport({ name });
        },
        cancel: () => this.#called('tests.cancel'),
        history: () => Promise.resolve(STALE_READ),
        agent: () => Promise.resolve({ outcome: 'ok', value: null }),
      },
    };
  }

  #createShared(): Tabraft['cluster'] {
    const held = new Map<string, number>();
    const put: Tabraft['cluster']['put'] = async (key, value, options) => {
      await this.#called('cluster.put', key, value, options);
      const result = this.#write([{ op: 'SET', key, val: value }]);
      if (result.outcome !== 'ok')
        throw new ClusterError(result.code as ClusterError['code'], result.outcome, result.reason);
      return { revision: result.index };
    };
    const request = async (
      name: string,
      _options: unknown,
      callback: (lock: Lock) => unknown,
    ): Promise<unknown> => {
      const token = this.view.status.lastIndex + 1;
      this.#write([]);
      held.set(name, token);
      const { signal } = new AbortController();
      const result = await callback({ name, mode: 'exclusive', token, signal });
      held.delete(name);
      this.#write([]);
      return result;
    };
    const query: Tabraft['cluster']['locks']['query'] = () => {
      const infos = [...held.keys()].map((name) => ({ name, mode: 'exclusive' as const, clientId: '1' }));
      return Promise.resolve({ held: infos, pending: [] });
    };
    // The page uses no more of it.
    return { put, locks: { request, query } } as unknown as Tabraft['cluster'];
  }

  #createRaft(): Tabraft['raft'] {
    return {
      get: async (key, options) => {
        await this.#called('raft.get', key, options);
        return { outcome: 'ok', value: this.store.get(key) ?? null };
      },
      put: async (key, value) => {
        await this.#called('raft.put', key, value);
        return this.#write([{ op: 'SET', key, val: value }]);
      },
      cas: async (key, expected, value) => {
        await this.#called('raft.cas', key, expected, value);
        return this.#write([{ op: 'SET', key, val: value }]);
      },
      transact: async (instructions) => {
        await this.#called('raft.transact', instructions);
        return this.#write(instructions.filter(({ op }) => op === 'SET'));
      },
      openSession: () => Promise.resolve({ outcome: 'ok', session: 1 }),
      states: () => {
        const { commitIndex, lastIndex } = this.view.status;
        return Promise.resolve({ states: Object.fromEntries(this.store), commitIndex, lastIndex });
      },
      log: () => Promise.resolve([]),
      transferLeadership: async (name) => {
        await this.#called('raft.transferLeadership', name);
        const result = this.#write([]);
        if (result.outcome === 'ok') this.changeStatus({ leader: name });
        return result;
      },
      snapshot: async () => {
        await this.#called('raft.snapshot');
        this.changeStatus({ snapshotIndex: this.view.status.appliedIndex });
      },
      removeMember: async (name) => {
        await this.#called('raft.removeMember', name);
        return this.#write([]);
      },
      promote: async (name) => {
        await this.#called('raft.promote', name);
        return this.#write([]);
      },
    };
  }
}

export function member(name: string, change: Partial<MemberStatus> = {}): MemberStatus {
  return { id: id(name), name, kind: 'voter', reachable: true, ...change };
}

export function peer(name: string, change: Partial<PeerStatus> = {}): PeerStatus {
  return {
    id: id(name),
    name,
    state: 'connected',
    channel: 'worker',
    path: 'direct',
    roundTripMs: 0.6,
    ...change,
  };
}

/** A write that was acknowledged, and a read after it that did not see it. */
const STALE_READ: HistoryEvent[] = [
  { index: 0, process: 'client 1', type: 'invoke', f: 'put', key: 'k', value: 'new', time: 1_000_000 },
  { index: 1, process: 'client 1', type: 'ok', f: 'put', key: 'k', value: 'new', time: 2_000_000 },
  { index: 2, process: 'client 2', type: 'invoke', f: 'get', key: 'k', value: null, time: 3_000_000 },
  { index: 3, process: 'client 2', type: 'ok', f: 'get', key: 'k', value: null, time: 4_000_000 },
];

export function testReport(change: Partial<TestReport> = {}): TestReport {
  return {
    name: 'nemesis',
    algorithm: 'raft',
    passed: true,
    operations: 2,
    completed: 2,
    durationMs: 30_500,
    steps: ['all faults have ended'],
    seed: 7,
    verdict: 'linearizable',
    faults: {},
    figures: [],
    ...change,
  };
}

/** A test under way. */
export function testView(change: Partial<TestView> = {}): TestView {
  return {
    name: 'nemesis',
    algorithm: 'raft',
    seed: 7,
    steps: ['isolated B'],
    isCancelling: false,
    progress: { fraction: 0.4, text: '812 operations; now isolate (2 rules)' },
    durationMs: 30_000,
    faults: [],
    obstacles: [],
    report: null,
    earlier: [],
    history: [],
    chart: null,
    check: null,
    historyBegin: performance.timeOrigin,
    openWrites: [],
    ...change,
  };
}

/** One that has found a stale read. */
export function failedTest(): TestView {
  const parsed = operationsOf(STALE_READ);
  if (!parsed.ok) throw new Error(parsed.reason);
  const check = checkOperations(parsed.operations, { timeLimitMs: 1000, now: () => performance.now() });
  const { verdict } = check;
  const error = `The history is judged ${verdict}.`;
  const faults = { isolate: 3, flaky: 2, crash: 1 };
  const requests = [
    { member: 'A', fromMs: 1, toMs: 2, isAnswered: true },
    { member: 'B', fromMs: 3, toMs: 4, isAnswered: true },
  ];
  const chart = runChartOf(
    requests,
    [{ kind: 'isolate', member: 'B', isOfTest: true, fromMs: 1, toMs: 3 }],
    4,
  );
  return testView({ check, chart, report: testReport({ passed: false, error, verdict, faults }) });
}

/** One in which a write to k got no response. It began at this moment of `performance.now()`. */
export function unansweredTest(begunMs: number): TestView {
  const write = { process: 'client 1', f: 'put', key: 'k', value: 'v' } as const;
  const parsed = operationsOf([
    { ...write, index: 0, time: begunMs * 1e6, type: 'invoke' },
    { ...write, index: 1, time: (begunMs + 2000) * 1e6, type: 'info' },
  ]);
  if (!parsed.ok) throw new Error(parsed.reason);
  const check = checkOperations(parsed.operations, { timeLimitMs: 1000, now: () => performance.now() });
  const tries = [{ member: 'A', from: begunMs, to: begunMs + 2000 }];
  const openWrites = [{ call: 0, tries, digest: 1 }];
  return testView({ check, openWrites, report: testReport({ verdict: check.verdict }) });
}

/** One that measured. */
export function measuredTest(): TestView {
  const figures = [
    { what: 'write, one at a time', count: 100, perSecond: 91.4, medianMs: 10.2, p99Ms: 31.7 },
    { what: 'write, 64 in flight', count: 1000, perSecond: 1316, medianMs: 44.1, p99Ms: 102 },
  ];
  return testView({
    name: 'performance',
    report: testReport({ name: 'performance', verdict: null, figures }),
  });
}

/** One that has come to its question. */
export function lessonView(
  now: LessonMoment = { kind: 'asking', options: ['A, in term 4', 'B, in term 5', 'Both'], wrong: null },
  change: Partial<LessonView> = {},
): LessonView {
  const steps = [
    {
      tell: 'A is the leader in term 4. The network is about to split: A here, B and C there. A is not told.',
      seen: 'There are two leaders: A in term 4, and B in term 5.',
      span: { from: 1000, to: 2000 },
    },
    {
      tell: 'Both believe that they lead, and each gets a write. Which write will count?',
      seen: null,
      span: null,
    },
  ];
  return { name: 'two-leaders', steps, now, ...change };
}

function linkCounters(from: string, to: string): LinkCounters {
  const faults = { dropped: 0, delayed: 0, held: 0, duplicated: 0, reordered: 0, lost: 0 };
  return { from, to, sent: 1280, delivered: 1279, ...faults };
}

export function notice(id: number, text: string, level: Notice['level'] = 'info'): Notice {
  return { id, time: 1_760_000_000_000 + id * 1234, level, text };
}

/** A cluster of three, seen by its leader A. */
export function readyView(): PageView {
  return {
    phase: 'ready',
    phaseDetail: null,
    paused: false,
    status: {
      clusterId: 'c4f1a90be77d',
      memberId: id('A'),
      name: 'A',
      role: 'leader',
      term: 3,
      leader: 'A',
      commitIndex: 128,
      appliedIndex: 128,
      lastIndex: 128,
      snapshotIndex: 0,
      members: [member('A'), member('B'), member('C')],
      peers: [peer('B'), peer('C', { roundTripMs: 1.4 })],
      registers: { epoch: 3, replicas: ['A', 'B', 'C'], ready: ['A', 'B', 'C'] },
      stoppedReason: null,
      counters: {},
    },
    signaling: { state: 'connected', url: 'ws://localhost:5173/signaling', detail: null },
    offline: { state: 'ready', detail: null, update: null },
    rules: [],
    links: ['A', 'B', 'C'].flatMap((from) =>
      ['A', 'B', 'C'].filter((to) => to !== from).map((to) => linkCounters(from, to)),
    ),
    nodes: ['A', 'B', 'C'].map((name) => ({ name, state: 'running' })),
    devices: [
      { memberId: id('A'), text: 'Chromium on Linux', isThisBrowser: true },
      { memberId: id('B'), text: 'Chromium on Linux', isThisBrowser: true },
      { memberId: id('C'), text: 'Safari on iPhone', isThisBrowser: false },
    ],
    joinLink: 'http://localhost:5173/#c=Zk3hQ0m9bVt2xYwS1aRpLg',
    notices: [
      notice(1, 'Members are now A, B (learner).'),
      notice(2, 'A leads term 3.'),
      notice(3, 'Members are now A, B, C.'),
    ],
    isReplaced: false,
    isRefused: false,
    isSupplied: false,
    targetVoters: 3,
    test: null,
    lesson: null,
    live: { nodes: [], events: [], skipped: 0, verdicts: new TraceInvariants().verdicts() },
    keeping: { state: 'evictable', isDeletedUnused: false },
    wasDiscarded: false,
    blockedBy: null,
  };
}

export const liveNode = (name: string, change: Partial<LiveNode> = {}): LiveNode => ({
  memberId: id(name),
  role: 'follower',
  term: 7,
  leader: 'A',
  at: 0,
  seq: 0,
  detail: {
    votedFor: 'A',
    timer: { elapsedMs: 300, timeoutMs: 1200 },
    log: {
      first: 1,
      last: 4,
      snapshotIndex: 0,
      commitIndex: 3,
      appliedIndex: 2,
      durableIndex: 4,
      terms: [[1, 7]],
    },
    progress: [],
  },
  ...change,
});
