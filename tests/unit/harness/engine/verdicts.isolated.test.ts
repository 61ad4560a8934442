import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { scriptOf } from '../../../../src/shared/base/script-keys.ts';
import { isBuiltIn } from '../../../../src/harness/cluster/algorithms.ts';
import type { Status, TestObstacle } from '../../../../src/lab/model/api.ts';
import type { ClusterCondition, ClusterPort } from '../../../../src/harness/cluster/cluster-port.ts';
import { ObstacleFinder } from '../../../../src/harness/engine/obstacles.ts';
import { countOf, endOf } from '../../../../src/harness/engine/report.ts';
import { errorOf, runTest, type TestResult } from '../../../../src/harness/engine/runner.ts';
import { TraceMonitor } from '../../../../src/harness/engine/trace-monitor.ts';
import { Inconclusive } from '../../../../src/harness/cluster/script-driver.ts';
import { PropertyViolated, type TestProgress } from '../../../../src/harness/engine/test-run.ts';
import { SCENARIOS, TESTS, type ClusterTestName } from '../../../../src/harness/engine/catalog.ts';
import { sleep, systemClock } from '../../../../src/shared/base/clock.ts';
import {
  answerLoad,
  failed,
  FakeCluster,
  MEMBERS,
  staleReads,
  type Bug,
} from '../../../support/map-cluster.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers().restoreAllMocks());

type State = ClusterCondition['nodes'][number]['state'];

/** A cluster whose user can cause faults. A member with a fault answers nothing. */
class UsedCluster {
  readonly fake: FakeCluster;
  readonly states = new Map<string, State>(MEMBERS.map((name) => [name, 'running']));
  clusterId = 'first';
  own: Pick<Status, 'name' | 'role'> = { name: 'A', role: 'leader' };
  isTakenOver = false;
  readonly cancel = new AbortController();
  readonly progress: TestProgress[] = [];

  constructor(bug?: Bug) {
    this.fake = new FakeCluster(bug);
  }

  readonly port: ClusterPort = {
    status: async () => {
      const status = await this.fake.status();
      const members = status.members
        .filter(({ name }) => this.states.has(name))
        .map((member) => ({ ...member, reachable: this.#answers(member.name) }));
      return { ...status, ...this.own, members, memberId: 'A', clusterId: this.clusterId };
    },
    call: async (member, method, args) => {
      if (method === 'tests.agent' && args[0] === 'load') return answerLoad(this.port, member, args);
      await sleep(systemClock, 30);
      return this.#answers(member) ? this.fake.call(member, method, args) : failed;
    },
    setRules: (rules) => this.fake.setRules(rules),
    clearRules: (ids) => this.fake.clearRules(ids),
    links: () => this.fake.links(),
    act: async (action, member) => {
      await sleep(systemClock, 1);
      if (this.states.get(member) === 'gone') throw new Error('There is no connection.');
      if (action === 'pause') this.states.set(member, 'paused');
      else if (action === 'crash') this.states.set(member, 'stopped');
      // The report of a member's return comes late.
      else setTimeout(() => this.states.set(member, 'running'), 190);
    },
  };

  #answers(member: string): boolean {
    const cuts = [`isolate:${member}:in`, `test:isolate:${member}:in`, `drop to ${member}`];
    return this.states.get(member) === 'running' && !cuts.some((id) => this.fake.rules.has(id));
  }

  /** The fake has none of the library's calls, which the nemesis makes with Raft. */
  async run(name: ClusterTestName, faults = ['isolate'], traces?: TraceMonitor): Promise<TestResult> {
    const running = runTest(
      { name, voters: 3 },
      {
        algorithm: name === 'nemesis' ? 'abd' : 'raft',
        seed: 1,
        durationMs: 3000,
        faults,
        progressLimitMs: 10_000,
      },
      {
        port: this.port,
        actions: ['pause', 'resume', 'crash', 'restart'],
        signal: this.cancel.signal,
        onStep: () => undefined,
        onProgress: (progress) => this.progress.push(progress),
        ...(traces && { traces }),
        condition: async () => ({
          status: await this.port.status(),
          isTakenOver: this.isTakenOver,
          rules: [...this.fake.rules].map((id) => ({ id })),
          nodes: [...this.states].map(([member, state]) => ({ name: member, state })),
        }),
      },
    );
    await vi.advanceTimersByTimeAsync(200_000);
    return running;
  }
}

const FAULTS: [TestObstacle['kind'], string | null, (cluster: UsedCluster) => unknown][] = [
  ['isolate', 'C', ({ fake }) => fake.rules.add('isolate:C:in').add('isolate:C:out')],
  ['rule', null, ({ fake }) => fake.rules.add('drop to C')],
  ['pause', 'C', ({ states }) => states.set('C', 'paused')],
  ['crash', 'C', ({ states }) => states.set('C', 'stopped')],
  ['asleep', 'C', ({ states }) => states.set('C', 'asleep')],
  ['closed', 'C', ({ states }) => states.set('C', 'gone')],
];

/** The scenarios need real nodes or modules, so they have their own test files. */
const NAMES = TESTS.filter(({ algorithms }) => algorithms.some(isBuiltIn))
  .map(({ name }) => name as ClusterTestName)
  .filter((name) => !SCENARIOS.some((scenario) => scenario.name === name));

describe.each(NAMES)('%s', (name) => {
  // `durability` restarts every voter, which also ends a fault that the user has added meanwhile.
  describe.each(name === 'durability' ? ['before'] : ['before', 'during'])(
    'with a user-injected fault %s the run',
    (when) => {
      it.each(FAULTS)('ends soon, is inconclusive, and names the fault: %s', async (kind, member, cause) => {
        const cluster = new UsedCluster();
        if (when === 'before') cause(cluster);
        else setTimeout(() => cause(cluster), 100);
        const { report } = await cluster.run(name);
        expect(report).toMatchObject({ passed: false, inconclusive: true, obstacles: [{ kind, member }] });
        expect(report.error).toMatch(
          /(^The test could not finish, because|\. During the run,) (C|a fault rule) /,
        );
        expect(report.durationMs).toBeLessThan(25_000);
        expect([...cluster.fake.rules].filter((id) => id.startsWith('test:'))).toEqual([]);
        expect(cluster.fake.store.size).toBe(0);
      });
    },
  );

  it('passes while an unrelated fault rule is active', async () => {
    const cluster = new UsedCluster();
    cluster.fake.rules.add('a short delay');
    expect((await cluster.run(name)).report).toMatchObject({ passed: true, obstacles: [{ kind: 'rule' }] });
  });
});

it('the nemesis injects every kind of fault on a slow machine', async () => {
  const cluster = new UsedCluster();
  vi.spyOn(cluster.port, 'links').mockImplementation(() =>
    sleep(systemClock, 20_000).then(() => cluster.fake.links()),
  );
  const kinds = ['bridge', 'isolate', 'majorities-ring', 'one-way', 'split'];
  const { report } = await cluster.run('nemesis', kinds);
  expect([report.error, Object.keys(report.faults).sort()]).toEqual([undefined, kinds]);
});

it('a test continues if the user heals the fault in time', async () => {
  const cluster = new UsedCluster();
  cluster.states.set('C', 'paused');
  setTimeout(() => cluster.states.set('C', 'running'), 7950);
  const { report } = await cluster.run('read-after-write');
  expect([endOf(report), report.obstacles]).toEqual(['passed', undefined]);
});

it.each<ClusterTestName>(['fault-tolerant-linearizability', 'eventual-consistency'])(
  '%s is inconclusive if the user heals its isolation',
  async (name) => {
    const cluster = new UsedCluster();
    setTimeout(() => cluster.fake.rules.clear(), 150);
    const { report } = await cluster.run(name);
    expect(endOf(report)).toBe('inconclusive');
    expect(report.error).toMatch(/^[ABC] was healed while the test needed it cut off/);
  },
);

it('the chart shows a nemesis fault as ended when the user heals it', async () => {
  const cluster = new UsedCluster();
  setTimeout(() => cluster.fake.rules.clear(), 300);
  const { report, chart } = await cluster.run('nemesis');
  expect(endOf(report)).toBe('passed');
  expect(chart?.faults.map(({ fromMs, toMs }) => toMs - fromMs)[0]).toBe(400);
});

it('the nemesis charts its own faults, and does not report them as obstacles', async () => {
  const { report, chart } = await new UsedCluster().run('nemesis', ['pause', 'crash', 'isolate']);
  expect([endOf(report), report.obstacles]).toEqual(['passed', undefined]);
  expect(chart?.faults.map(({ kind }) => kind).sort()).toEqual(['crash', 'isolate', 'pause']);
  expect(chart?.faults.every(({ isOfTest }) => isOfTest)).toBe(true);
  expect(chart?.lanes.map(({ member }) => member)).toEqual(MEMBERS);
});

it('a wrong result fails a test even if a user-injected fault interrupted it', async () => {
  const cluster = new UsedCluster((member, method) =>
    member === 'C' && method === 'abd.get' ? { outcome: 'ok', value: 'never written' } : undefined,
  );
  setTimeout(() => cluster.states.set('B', 'paused'), 100);
  const { report } = await cluster.run('nemesis');
  expect([endOf(report), report.error]).toEqual([
    'failed',
    'Violation of linearizability: the history is not linearizable.',
  ]);
});

it('a replica that never catches up fails a test only if no other fault is active', async () => {
  const cluster = new UsedCluster(staleReads());
  expect(endOf((await cluster.run('eventual-consistency')).report)).toBe('failed');
  cluster.fake.rules.add('drop appends');
  expect(endOf((await cluster.run('eventual-consistency')).report)).toBe('inconclusive');
});

it('a test is inconclusive if the cluster is replaced during the run', async () => {
  const cluster = new UsedCluster();
  setTimeout(() => {
    cluster.clusterId = 'second';
    cluster.fake.store.clear();
  }, 500);
  const { report } = await cluster.run('nemesis');
  expect(report).toMatchObject({ inconclusive: true, verdict: null, obstacles: [{ kind: 'replaced' }] });
});

it('a test says that it needs more tabs', async () => {
  const cluster = new UsedCluster();
  cluster.states.delete('C');
  const { report, chart } = await cluster.run('nemesis');
  expect(report.error).toContain('too few tabs were open');
  expect([report.durationMs, chart]).toEqual([10_000, null]);
});

it('the reported operation count matches the history', async () => {
  const { report, history } = await new UsedCluster().run('nemesis');
  expect(countOf(report)).toBe(history.filter(({ type }) => type === 'invoke').length);
  expect(report.steps.join().match(/\d+ operations/g)).toEqual([`${countOf(report)} operations`]);
});

it('the chart shows a tab as closed from the time it was last reachable', async () => {
  const cluster = new UsedCluster();
  const startMs = performance.now();
  setTimeout(() => cluster.states.set('C', 'gone'), 500);
  const { chart } = await cluster.run('nemesis');
  expect(chart?.faults.find(({ kind }) => kind === 'closed')?.fromMs).toBe(startMs + 400);
});

it('a test in an observer’s tab names the user’s fault', async () => {
  const cluster = new UsedCluster();
  cluster.own = { name: null, role: 'observer' };
  setTimeout(() => cluster.states.set('C', 'paused'), 100);
  const { report } = await cluster.run('eventual-consistency');
  expect([endOf(report), report.obstacles]).toEqual(['inconclusive', [{ kind: 'pause', member: 'C' }]]);
});

it('a test ends immediately if another tab has taken over this tab’s member', async () => {
  const cluster = new UsedCluster();
  cluster.own = { name: null, role: 'stopped' };
  cluster.isTakenOver = true;
  const { report } = await cluster.run('nemesis');
  expect(report.error).toMatch(/^The test could not finish, because this tab no longer runs its node/);
  expect(report.durationMs).toBeLessThan(2000);
});

it.each([0, 0.999999])(
  'a test’s keys are recognized as test keys when Math.random() returns %d',
  async (number) => {
    vi.spyOn(Math, 'random').mockReturnValue(number);
    const cluster = new UsedCluster();
    const writes = vi.spyOn(cluster.fake.store, 'set');
    await cluster.run('read-after-write');
    expect(new Set(writes.mock.calls.map(([key]) => scriptOf(key)))).toEqual(new Set(['test']));
  },
);

it('a cancelled test is reported as cancelled, has no verdict, and removes its faults and keys', async () => {
  const cluster = new UsedCluster();
  setTimeout(() => cluster.cancel.abort(), 300);
  const { report } = await cluster.run('nemesis');
  expect(report).toMatchObject({ cancelled: true, error: 'Cancelled.', verdict: null });
  expect([cluster.fake.rules.size, cluster.fake.store.size]).toEqual([0, 0]);
});

it('a member that the test restarts counts as crashed only if it stops again later', async () => {
  const status = await new UsedCluster().port.status();
  const finder = new ObstacleFinder(3);
  const find = (state: State, nowMs: number): TestObstacle[] => {
    const nodes = MEMBERS.map((name) => ({ name, state: name === 'C' ? state : 'running' }));
    return finder.find({ status, rules: [], nodes }, nowMs);
  };
  finder.onAction('restart', 'C', 0);
  expect([find('stopped', 100), find('gone', 4000), find('running', 5000)]).toEqual([[], [], []]);
  expect(find('stopped', 8000)).toEqual([{ kind: 'crash', member: 'C' }]);
});

it.each([
  ['unknown', Inconclusive],
  ['not linearizable', PropertyViolated],
] as const)('the checker verdict %s maps to its own error class', (verdict, kind) => {
  expect(errorOf({ verdict, operations: 1, keys: [] }, 'raft')?.constructor).toBe(kind);
});

it('a test does not blame other members when its own node restarts slowly', async () => {
  const status = await new UsedCluster().port.status();
  const finder = new ObstacleFinder(3);
  const find = (state: State, nowMs: number): TestObstacle[] => {
    const nodes = MEMBERS.map((name) => ({ name, state: name === 'B' ? state : 'running' }));
    return finder.find({ status, rules: [], nodes }, nowMs);
  };
  find('running', 0);
  finder.onAction('restart', 'A', 100);
  find('running', 200);
  finder.find({ status: { ...status, name: null, members: [] }, rules: [], nodes: [] }, 400);
  expect([find('gone', 4000), find('running', 5000)]).toEqual([[], []]);
  expect(find('gone', 8000)).toEqual([{ kind: 'closed', member: 'B' }]);
});

it('random faults that overrun their duration name the kinds that they wait for, and do not fill the bar', async () => {
  const cluster = new UsedCluster();
  const kinds = ['isolate', 'pause', 'crash', 'restart', 'split'];
  await cluster.run('nemesis', kinds);
  const faults = cluster.progress.filter(({ text }) => text.includes('; now '));
  const overtime = faults.filter(({ text }) => text.includes('past the duration'));
  expect(faults[0]).not.toBe(overtime[0]);
  expect(overtime).not.toEqual([]);
  for (const { text, fraction } of overtime) {
    const awaited = text.split(': ').at(-1)?.split(', ') ?? [];
    expect(kinds).toEqual(expect.arrayContaining(awaited));
    expect(fraction).toBeCloseTo(0.9 * (1 - awaited.length / kinds.length));
  }
});

it('a test ends although its traces never arrive, and says that it has not checked them', async () => {
  const traces = new TraceMonitor({ from: 'now', page: () => new Promise(() => undefined) });
  const { report } = await new UsedCluster().run('read-after-write', [], traces);
  expect(report.steps).toContain('traces: unavailable, so no invariant was checked');
  expect(report.durationMs).toBeLessThan(90_000);
});
