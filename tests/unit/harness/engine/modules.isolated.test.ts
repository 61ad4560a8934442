import { readFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { ClusterTestName } from '../../../../src/harness/engine/catalog.ts';
import { endOf } from '../../../../src/harness/engine/report.ts';
import { runTest } from '../../../../src/harness/engine/runner.ts';
import { TestRun } from '../../../../src/harness/engine/test-run.ts';
import { TraceMonitor } from '../../../../src/harness/engine/trace-monitor.ts';
import type { Load } from '../../../../src/harness/engine/tests/load.ts';
import type { TestReport } from '../../../../src/lab/model/api.ts';
import { unreached } from '../../../../src/harness/cluster/endpoint.ts';
import { CASPAXOS, edited, MISTAKES, REGISTER, STORE, TIE_BREAK } from '../../../support/algorithms.ts';
import { ModuleCluster } from '../../../support/module-cluster.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers().restoreAllMocks());

async function run(
  name: ClusterTestName,
  cluster: ModuleCluster,
  faults = ['pause', 'crash'],
  progressLimitMs = 10_000,
  more: { durationMs?: number; seed?: number; traces?: TraceMonitor } = {},
): Promise<TestReport> {
  const { durationMs = 2000, seed = 1, traces } = more;
  const running = runTest(
    { name, voters: 1 },
    { algorithm: 'custom', seed, durationMs, faults, progressLimitMs },
    {
      port: cluster,
      ...(traces && { traces }),
      actions: ['pause', 'resume', 'crash', 'restart', 'wipe'],
      signal: new AbortController().signal,
      onStep: () => undefined,
      onProgress: () => undefined,
    },
  );
  const state = { isOver: false };
  void running.finally(() => (state.isOver = true));
  while (!state.isOver) await vi.advanceTimersByTimeAsync(1000);
  expect(cluster.rules).toEqual([]);
  return (await running).report;
}

const COMMON: ClusterTestName[] = [
  'read-after-write',
  'fault-tolerant-linearizability',
  'eventual-consistency',
  'partial-write',
  'concurrent-writes',
  'durability',
  'nemesis',
  'performance',
];

it.each(COMMON)('the example passes %s', async (name) => {
  expect((await run(name, await ModuleCluster.of(REGISTER))).error).toBeUndefined();
});

const CLASSIC = Object.entries(MISTAKES).map(([name, mistake]) => ({ name, ...mistake }));
const TIES = ['>', '>='].flatMap((read) =>
  ['>', '>='].map((store) => ({
    name: `reading with ${read} and storing with ${store}`,
    text: edited(
      REGISTER,
      [TIE_BREAK, `b.n ${read} a.n`],
      [STORE, `node.storage.set(key, item.n ${store} held(key).n ? item : held(key))`],
    ),
    caughtBy: 'concurrent-writes' as const,
  })),
);
const HASTY = ['===', '!=='].map((comparison) => ({
  name: `waiting for the disk only if the sender ${comparison} the receiver`,
  text: edited(REGISTER, [
    `([key, item]) => ${STORE}`,
    `([key, item], from) => { const stored = ${STORE}; if (from ${comparison} node.id) return stored; }`,
  ]),
  caughtBy: 'durability' as const,
}));
const ONE_PHASE_READ = {
  name: 'CASPaxos without the second phase of a read',
  text: edited(CASPAXOS, ["(await majority('accept'", "change(value) === value || (await majority('accept'"]),
  caughtBy: 'partial-write' as const,
};

describe.each([
  ['ABC', [...CLASSIC, ...TIES, ...HASTY, ONE_PHASE_READ]],
  ['ABCDE', CLASSIC],
])('with the voters %s', (voters, mistakes) => {
  it.each(mistakes)('$caughtBy catches $name, in any order of responses', async ({ text, caughtBy }) => {
    for (const seed of [1, 2, 3]) {
      const { passed, verdict } = await run(caughtBy, await ModuleCluster.of(text, voters, seed));
      expect([passed, verdict]).toEqual([false, 'not linearizable']);
    }
  });
});

it.each<ClusterTestName>([...COMMON, 'state-machine'])('CASPaxos passes %s', async (name) => {
  let calls = 0;
  vi.spyOn(Math, 'random').mockImplementation(() => ((calls += 1) * 0.618_033) % 1);
  expect((await run(name, await ModuleCluster.of(CASPAXOS))).error).toBeUndefined();
});

describe('a module that needs five seconds for a write', () => {
  const slow = edited(REGISTER, [
    'async put(key, value) {',
    'async put(key, value) { await node.sleep(5000);',
  ]);

  it.each<ClusterTestName>([
    'read-after-write',
    'fault-tolerant-linearizability',
    'durability',
    'performance',
  ])('passes %s within the progress limit', async (name) => {
    expect((await run(name, await ModuleCluster.of(slow), [], 60_000)).error).toBeUndefined();
  });

  it('gets no verdict with a lower limit', async () => {
    expect(endOf(await run('read-after-write', await ModuleCluster.of(slow), [], 3000))).toBe('inconclusive');
  });
});

it('the late first copy of a repeated write is no violation', async () => {
  const lateFirst = `export default function start(node) {
    let held = null;
    const writes = [];
    node.on('get', () => held);
    node.on('put', (value) => {
      if (writes.push(value) === 1) throw new Error('later');
      held = writes.length === 3 ? writes[0] : value;
    });
    return { get: () => node.call('A', 'get', null), put: (key, value) => node.call('A', 'put', value) };
  }`;
  expect(await run('read-after-write', await ModuleCluster.of(lateFirst))).toMatchObject({ passed: true });
  const invented = edited(lateFirst, ['writes[0]', "'other'"]);
  expect(endOf(await run('read-after-write', await ModuleCluster.of(invented)))).toBe('failed');
});

it('a failure shows only the operations that contradict each other', async () => {
  const { steps } = await run('partial-write', await ModuleCluster.of(MISTAKES['no write-back']?.text ?? ''));
  expect(steps.slice(-4)).toEqual([
    expect.stringMatching(/^the shortest wrong part, on .*partial-store/),
    expect.stringMatching(/^ {2}0\.0 to \? ms +writer \d at A: put "of A", outcome unknown$/),
    expect.stringMatching(/^ {2}1\d{3}\.\d to 1\d{3}\.\d ms +reader \d at B: get, read "of A"$/),
    expect.stringMatching(/ reader \d at C: get, read nothing$/),
  ]);
});

it.each<[ClusterTestName, RegExp]>([
  ['partial-write', /"store" was dropped; with A, B read "of A"; without A, C read "of A"$/],
  ['concurrent-writes', /"store" was dropped; then A read "of A", C read "of [AB]", B read/],
  ['durability', /disks of B, C were stalled, a write at B was not acknowledged$/],
])('%s reaches its situation with the example, and does not retry a hopeless write', async (name, step) => {
  const { steps, durationMs } = await run(name, await ModuleCluster.of(REGISTER));
  expect(steps).toContainEqual(expect.stringMatching(step));
  expect(durationMs).toBeLessThan(4000);
});

it('the Fibonacci test needs cas, and catches one that is not atomic', async () => {
  const without = await run('state-machine', await ModuleCluster.of(REGISTER));
  expect([endOf(without), without.error]).toEqual(['inconclusive', expect.stringContaining('has no cas')]);
  const cas = `async cas(key, expected, value) {
    if ((await this.get(key)) !== expected) return false;
    await this.put(key, value);
    return true;
  },`;
  const racy = edited(REGISTER, ['async get(key) {', `${cas} async get(key) {`]);
  expect(await run('state-machine', await ModuleCluster.of(racy))).toMatchObject({
    error: expect.stringContaining('two clients appended at position 20') as unknown,
  });
});

it('a read that outlasts its test does not blame the module for the deletion of the test’s keys', async () => {
  const slowReads = `export default function start(node) {
    let held = null;
    let wake;
    const deleted = new Promise((resolve) => (wake = resolve));
    node.on('get', () => deleted.then(() => held));
    node.on('put', (value) => wake((held = value)));
    node.on('cas', ([expected, value]) => held === expected && (held = value) === value);
    const ask = (type, body) => node.call(node.members[0], type, body, 5000);
    return {
      get: () => ask('get', null),
      put: (key, value) => ask('put', value),
      cas: (key, expected, value) => ask('cas', [expected, value]),
    };
  }`;
  expect(await run('state-machine', await ModuleCluster.of(slowReads))).toMatchObject({
    inconclusive: true,
    verdict: 'linearizable',
    error: expect.stringContaining('a racing client could not read') as unknown,
  });
});

it('no two operations of the performance test compete for a key', async () => {
  const cluster = await ModuleCluster.of(REGISTER);
  const call = cluster.call.bind(cluster);
  const busy: unknown[] = [];
  let mostBusy = 0;
  let shared = 0;
  cluster.call = (member, method, args) => {
    if (method !== 'custom.put') return call(member, method, args);
    if (busy.includes(args[0])) shared += 1;
    mostBusy = Math.max(mostBusy, busy.push(args[0]));
    return call(member, method, args).finally(() => busy.splice(busy.indexOf(args[0]), 1));
  };
  expect((await run('performance', cluster)).passed).toBe(true);
  expect([mostBusy, shared]).toEqual([64, 0]);
});

it('the performance test names a tab that cannot run its load', async () => {
  const cluster = await ModuleCluster.of(REGISTER);
  const call = cluster.call.bind(cluster);
  cluster.call = (member, method, args) =>
    member === 'B' && method === 'tests.agent'
      ? Promise.reject(new Error('No such call.'))
      : call(member, method, args);
  expect(await run('performance', cluster)).toMatchObject({
    inconclusive: true,
    error: 'B cannot run this test. Reload its tab. No such call.',
  });
});

it('the performance test deletes its keys only after the loads of all tabs have ended', async () => {
  const cluster = await ModuleCluster.of(REGISTER);
  const call = cluster.call.bind(cluster);
  const written: unknown[] = [];
  cluster.call = (member, method, args) => {
    const [load] = (method === 'tests.agent' ? args[1] : []) as Load[];
    if (member === 'B' && load?.operation === 'put' && load.inFlight > 1)
      return Promise.resolve(unreached('Gone.'));
    if (method === 'custom.put') written.push(args[1]);
    return call(member, method, args);
  };
  expect(await run('performance', cluster)).toMatchObject({ inconclusive: true });
  expect(new Set(written.slice(written.indexOf(null)))).toEqual(new Set([null]));
});

it('a test is inconclusive if new voters empty the state', async () => {
  const cluster = await ModuleCluster.of(REGISTER);
  setTimeout(() => cluster.configure('ABCD'), 500);
  expect(await run('partial-write', cluster)).toMatchObject({
    inconclusive: true,
    verdict: null,
    error: expect.stringContaining('the voters changed during the run') as unknown,
  });
});

it('a test is inconclusive if the voters change and then change back', async () => {
  const cluster = await ModuleCluster.of(REGISTER);
  setTimeout(() => cluster.configure('ABCD'), 500);
  setTimeout(() => cluster.configure('ABC'), 1000);
  expect(await run('nemesis', cluster, ['pause'])).toMatchObject({ inconclusive: true, verdict: null });
});

it('a test does not start while the tabs run different texts', async () => {
  const cluster = await ModuleCluster.of(REGISTER);
  cluster.start('B', 'algorithm/ffffffffffffffff/mine.js');
  expect(await run('read-after-write', cluster)).toMatchObject({
    inconclusive: true,
    operations: 0,
    error: expect.stringContaining('Reload all of them') as unknown,
  });
});

it('a test names an error that the module swallows, and one that prevents its start', async () => {
  const swallowed = await run(
    'read-after-write',
    await ModuleCluster.of(edited(REGISTER, [STORE, 'item.no.n'])),
  );
  expect(endOf(swallowed)).toBe('inconclusive');
  expect(swallowed.steps).toContainEqual(expect.stringMatching(/^error in mine\.js:12:\d+: TypeError/));
  const broken = await run('nemesis', await ModuleCluster.of('export default (node) => node.no.n;'));
  expect(broken.error).toMatch(/^The algorithm does not run at A: mine\.js:1:\d+: TypeError/);
  expect(broken.durationMs).toBeLessThan(1000);
});

describe('the nemesis follows fault plans', () => {
  const planned = async (text: string, seed = 1): Promise<TestReport> =>
    run('nemesis', await ModuleCluster.of(text), [], 10_000, { durationMs: 10_000, seed });

  it('passes the example under several kinds of faults', async () => {
    const { error, faults, verdict } = await planned(REGISTER);
    expect([error, verdict]).toEqual([undefined, 'linearizable']);
    expect(Object.keys(faults).length).toBeGreaterThan(1);
  });

  it('catches local reads', async () => {
    expect((await planned(MISTAKES['reading locally']?.text ?? '')).verdict).toBe('not linearizable');
  });

  it.each(['ids', 'set', 'counter', 'log', 'transactions'])(
    'passes the example of %s twice in one cluster',
    async (name) => {
      const cluster = await ModuleCluster.of(readFileSync(`examples/algorithms/${name}.js`, 'utf8'));
      for (const seed of [1, 2]) {
        const { error, completed } = await run('nemesis', cluster, [], 60_000, { seed });
        expect([error, completed > 0]).toEqual([undefined, true]);
      }
      expect((await run('durability', cluster)).error).toContain('only for the workload "register"');
    },
  );

  it.each(['set', 'counter'])('passes the example of %s with a tab that is only a client', async (name) => {
    const cluster = await ModuleCluster.of(readFileSync(`examples/algorithms/${name}.js`, 'utf8'));
    cluster.configure('ABC', 'D');
    expect((await run('nemesis', cluster, [], 60_000)).error).toBeUndefined();
  });

  it('crashes no node if the data is only in memory', async () => {
    const cluster = await ModuleCluster.of(REGISTER);
    vi.spyOn(cluster, 'status').mockResolvedValue({ ...(await cluster.status()), isInMemory: true });
    const { error, faults } = await run('nemesis', cluster, [], 10_000, { durationMs: 10_000 });
    expect([error, faults['crash']]).toEqual([undefined, undefined]);
    expect((await planned(REGISTER)).faults['crash']).toBeGreaterThan(0);
  });

  it('fails IDs that need another member, and cuts only the module’s messages', async () => {
    const cluster = await ModuleCluster.of(`export const workload = 'ids';
      export default function start(node) {
        node.on('next', () => crypto.randomUUID());
        return { generate: () => node.call('A', 'next') };
      }`);
    const setRules = vi.spyOn(cluster, 'setRules');
    expect((await run('nemesis', cluster, ['pause'], 2000)).error).toContain('while it was cut off');
    expect(setRules.mock.lastCall?.[0].map(({ messages }) => messages)).toEqual([
      ['custom'],
      ['custom'],
      ['custom'],
    ]);
  });

  it('takes its verdict from the workload', async () => {
    const same = "export const workload = 'ids'; export default () => ({ generate: () => 7 });";
    expect(await planned(same)).toMatchObject({
      violations: [{ detail: expect.stringContaining('7') as unknown }],
    });
  });

  it('fails a module that refuses every write, and names the limit', async () => {
    const report = await planned(
      edited(REGISTER, ['async put(key, value) {', "async put(key, value) { node.fail('no');"]),
    );
    expect([endOf(report), report.error]).toEqual([
      'failed',
      expect.stringContaining('10 s (--progress-limit)'),
    ]);
  });
});

it('the nemesis aims at the member that sends requests, and says nothing about Raft', async () => {
  const cluster = await ModuleCluster.of(
    edited(REGISTER, [
      'function start(node) {',
      "function start(node) { node.on('beat', () => {}); if (node.id === 'C') setInterval(() => node.send('A', 'beat'), 200);",
    ]),
  );
  const traces = new TraceMonitor({
    from: 'start',
    page(member, after) {
      const beats = cluster.sent.filter(({ from, name }) => from === member && name === 'beat');
      const lines = beats.slice(after).map(({ from, to, name }, at) => {
        const seq = after + at + 1;
        const header = { seq, node: from, name: from, time: seq, clock: { [from]: seq } };
        return `${JSON.stringify({ ...header, kind: 'send', to, message: 'custom', facts: { type: name } })}\n`;
      });
      const newest = beats.length;
      return Promise.resolve({ lines: lines.join(''), next: lines.length === 0 ? null : newest, newest });
    },
  });
  const leader = vi.spyOn(TestRun.prototype, 'leader');
  const report = await run('nemesis', cluster, ['pause'], 10_000, { durationMs: 8000, traces });
  // The first fault may come before the first request. The built-in Raft's leader is A.
  const aims = leader.mock.settledResults.slice(1).map(({ value }) => value as unknown);
  expect(new Set(aims)).toEqual(new Set(['C']));
  expect(report.passed).toBe(true);
  expect(JSON.stringify(report)).not.toMatch(/trace|raft/i);
});

it('the nemesis does not wipe a voter of a module', async () => {
  expect((await run('nemesis', await ModuleCluster.of(REGISTER), ['wipe'])).error).toContain(
    'not available here',
  );
});

it('durability does not crash a node whose data is only in memory', async () => {
  const cluster = await ModuleCluster.of(REGISTER);
  vi.spyOn(cluster, 'status').mockResolvedValue({ ...(await cluster.status()), isInMemory: true });
  const act = vi.spyOn(cluster, 'act');
  expect((await run('durability', cluster)).error).toContain('only in memory');
  expect(act).not.toHaveBeenCalled();
});
