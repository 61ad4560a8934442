import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Expected } from '../../../../src/harness/module/errors.ts';
import { REGISTER } from '../../../support/algorithms.ts';
import { MAX_PENDING, ModuleCluster } from '../../../support/module-cluster.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

async function settled<T>(work: Promise<T>): Promise<T> {
  await vi.advanceTimersByTimeAsync(2000);
  return work;
}

/** A cluster whose `get` runs `body`, which is on line 3. `setup` is on line 2. */
function clusterWith(body: string, setup = ''): Promise<ModuleCluster> {
  return ModuleCluster.of(`export default async function start(node) {
    ${setup};
    return { put() {}, async get(key) { ${body} } };
  }`);
}
const read = (cluster: ModuleCluster, name = 'A') => settled(cluster.keysAt(name).get('key'));
const heldBy = (cluster: ModuleCluster, name: string) => cluster.at(name).detail()?.held;

it.each([
  ['node.fail("busy")', 'failed', /^busy$/, 0],
  ['await node.call("B", "refuse")', 'unknown', /^no$/, 0],
  ['await node.call("B", "slow")', 'unknown', /^B did not answer "slow" within 500 ms\.$/, 0],
  ['await node.call("B", "slow", 1, 70)', 'unknown', /within 70 ms/, 0],
  ['await Promise.any(["B", "C"].map((to) => node.call(to, "refuse")))', 'unknown', /^no$/, 0],
  ['key.a.b', 'unknown', /^mine\.js:3:\d+: TypeError: Cannot read/, 1],
  ['throw "text"', 'unknown', /^mine\.js:3:\d+: threw text$/, 1],
  ['return 1', 'unknown', /^mine\.js:3:\d+: TypeError: get must return a string or null, not 1$/, 1],
  ['await node.call("B", "throw")', 'unknown', /^mine\.js:2:\d+: TypeError: Cannot read/, 1],
  ['await node.call("B", "other")', 'unknown', /no handler for "other"/, 1],
  ['node.send("Z", "slow")', 'unknown', /^mine\.js:3:\d+: TypeError: there is no member "Z"$/, 1],
  ['node.send("B", "a b")', 'unknown', /:3:\d+: TypeError: a message type has 1 to 32/, 1],
  ['node.on("", () => {})', 'unknown', /a message type has 1 to 32/, 1],
  ['for (let n = 0; ; n += 1) node.on("t" + n, () => {})', 'unknown', /limit is 64 message types/, 1],
  ['node.send("B", "slow", { at: new Date() })', 'unknown', /"slow" is not JSON: .* type Date$/, 1],
  ['node.send("B", "slow", [1n])', 'unknown', /:3:\d+: TypeError: .* a BigInt$/, 1],
  ['node.send("B", "slow", NaN)', 'unknown', /it contains NaN$/, 1],
  [
    'const a = []; a.push(a); node.send("B", "slow", a)',
    'unknown',
    /not JSON: Converting circular \w+ to JSON$/,
    1,
  ],
  [
    'node.send("B", "slow", "é".repeat(2 ** 19))',
    'unknown',
    /has 1048578 bytes, but the limit is 1048576$/,
    1,
  ],
  ['await node.storage.set("k", new Set())', 'unknown', /:3:\d+: TypeError: the value of "k" is not JSON/, 1],
  ['node.storage.get(1)', 'unknown', /a storage key must be a string/, 1],
])('an operation that runs %s is %s, with a reason', async (body, outcome, reason, warnings) => {
  const handlers = `node.on('refuse', () => node.fail('no')); node.on('throw', (body) => body.a); node.on('slow', () => node.sleep(600))`;
  const cluster = await clusterWith(body, handlers);
  await read(cluster);
  expect(await read(cluster)).toEqual({
    outcome,
    code: 'algorithm',
    reason: expect.stringMatching(reason) as unknown,
  });
  expect(cluster.warnings).toHaveLength(warnings);
});

it('a misused call is reported even if the module ignores its rejection', async () => {
  const cluster = await clusterWith('await node.call("B", "x", new Map()).catch(() => {}); return null');
  expect(await read(cluster)).toEqual({ outcome: 'ok', value: null });
  expect(cluster.at('A').detail()?.error).toMatch(/^mine\.js:3:\d+: TypeError: the message "x" is not JSON/);
});

it('the rejection of a call has a code', async () => {
  const handlers = `node.on('refuse', () => node.fail('no')); node.on('throw', (body) => body.a); node.on('slow', () => node.sleep(600))`;
  const body = `const calls = ['refuse', 'throw', 'slow'].map((type) => node.call('B', type).catch(({ code }) => code));
    return String(await Promise.all(calls))`;
  expect(await read(await clusterWith(body, handlers))).toEqual({
    outcome: 'ok',
    value: 'refused,threw,timed-out',
  });
});

it('a message that has no handler is reported with the line that sent it', async () => {
  const cluster = await clusterWith('node.send("B", "ntoe"); return null', "node.on('note', () => {})");
  await read(cluster);
  expect(cluster.warnings).toEqual([
    expect.stringMatching(/^mine\.js:3:\d+: TypeError: there is no handler for "ntoe"/),
  ]);
});

it('an error whose text differs each time is reported only 20 times by a member', async () => {
  const cluster = await ModuleCluster.of(
    `export default () => {
    let count = 0;
    setInterval(() => { throw { count: (count += 1) }; }, 10);
    return { get() {}, put() {} };
  }`,
    'A',
  );
  await vi.advanceTimersByTimeAsync(505);
  expect([cluster.warnings.length, cluster.at('A').detail()?.error]).toEqual([
    20,
    'mine.js:3:17: threw {"count":50}',
  ]);
});

it('a module can await at its top level, and declare the globals that it gets from its node', async () => {
  const cluster = await ModuleCluster.of(`const setTimeout = globalThis.setTimeout;
    const value = await new Promise((resolve) => setTimeout(resolve, 100, 'late'));
    export default () => ({ get: () => value, put() {} });`);
  expect(await read(cluster)).toEqual({ outcome: 'ok', value: 'late' });
});

it('operations beyond the limit fail at once, until earlier ones have ended', async () => {
  const cluster = await clusterWith('await slow; return null', 'const slow = node.sleep(100)');
  const reads = Array.from({ length: MAX_PENDING }, () => cluster.keysAt('A').get('key'));
  expect(await cluster.keysAt('A').get('key')).toMatchObject({ outcome: 'failed', code: 'overloaded' });
  expect((await settled(Promise.all(reads))).filter(({ outcome }) => outcome !== 'ok')).toEqual([]);
  expect(await read(cluster)).toMatchObject({ outcome: 'ok' });
});

it('on a full disk, a write fails at once, but reads and deletes work', async () => {
  const cluster = await ModuleCluster.of(REGISTER);
  const keys = cluster.keysAt('A');
  await settled(keys.put('key', 'a long value'));
  cluster.isDiskShort = true;
  expect(await keys.put('other', 'value')).toMatchObject({ outcome: 'failed', code: 'too-large' });
  expect(await read(cluster)).toEqual({ outcome: 'ok', value: 'a long value' });
  expect(await settled(keys.put('key', null))).toMatchObject({ outcome: 'ok' });
  // This read stores the missing key.
  expect(await settled(keys.get('other'))).toEqual({ outcome: 'ok', value: null });
  expect(cluster.warnings).toEqual([]);
});

it('on a full disk, a module cannot store much more, and no write overtakes one that was refused', async () => {
  const body = `if (key === 'look') return String([node.storage.get('entry')?.length, node.storage.get('length')]);
    if (key === 'append') node.storage.set('entry', 'x'.repeat(100_000)).catch(() => {});
    await node.storage.set('length', 1); return null`;
  const cluster = await clusterWith(body, "node.storage.set('length', node.storage.get('length') ?? 0)");
  const get = (key: string) => settled(cluster.keysAt('A').get(key));
  await get('look');
  cluster.isDiskShort = true;
  expect(await get('append')).toMatchObject({
    reason: expect.stringContaining('hardly any space') as unknown,
  });
  cluster.start('A');
  expect(await get('look')).toEqual({ outcome: 'ok', value: ',0' });
  await get('append');
  cluster.isDiskShort = false;
  expect(await get('retry')).toMatchObject({ outcome: 'ok' });
  cluster.start('A');
  expect(await get('look')).toEqual({ outcome: 'ok', value: '100000,1' });
});

it('a timeout or a sleep of Infinity does not end at once', async () => {
  const body = 'return Promise.race([node.call("B", "slow", 1, Infinity), node.sleep(Infinity)])';
  const cluster = await clusterWith(body, `node.on('slow', () => node.sleep(600).then(() => 'late'))`);
  expect(await read(cluster)).toEqual({ outcome: 'ok', value: 'late' });
});

it('a module without get and put does not start', async () => {
  expect(await read(await ModuleCluster.of('export default () => ({ get() {} })'))).toMatchObject({
    outcome: 'failed',
    code: 'invalid',
    reason: expect.stringContaining('must return an object with the functions get and put') as unknown,
  });
});

it('modules can call each other while they start, and a message waits for a late handler', async () => {
  const setup = `node.on('id', () => node.id);
    const ids = await Promise.all(node.members.map((to) => node.call(to, 'id')));
    if (node.id === 'B') await node.sleep(200);
    node.on('late', (body, from) => from + ids.join(''))`;
  const cluster = await clusterWith('return node.call("B", "late")', setup);
  expect(await read(cluster, 'C')).toEqual({ outcome: 'ok', value: 'CABC' });
});

it('a message without a call gets no response', async () => {
  const cluster = await clusterWith(
    'node.send("B", "note", 7); return null',
    "node.on('note', (n) => node.storage.set('n', n))",
  );
  await read(cluster);
  expect([heldBy(cluster, 'B'), cluster.sent.length]).toEqual([[{ key: 'n', value: '7' }], 1]);
});

it('a pause refuses operations, and holds messages, timers and storage completions', async () => {
  const setup = `const seen = []; node.on('note', () => void seen.push('message'));
    node.sleep(50).then(() => seen.push('sleep'));
    setTimeout(() => seen.push('timeout'), 60);
    const interval = self.setInterval(() => (seen.push('interval'), clearInterval(interval)), 65);
    setTimeout(() => node.storage.set('k', 1).then(() => seen.push('stored')), 10);
    if (node.id === 'A') setTimeout(() => node.send('B', 'note'), 70);
    if (node.id === 'B') globalThis.seen = seen`;
  const cluster = await clusterWith('return seen.join()', setup);
  await vi.advanceTimersByTimeAsync(10);
  cluster.at('B').setPaused(true);
  expect(await read(cluster, 'B')).toMatchObject({ outcome: 'failed', reason: 'This node is paused.' });
  expect(Reflect.get(globalThis, 'seen')).toEqual([]);
  cluster.at('B').setPaused(false);
  await vi.advanceTimersByTimeAsync(0);
  const result = await read(cluster, 'B');
  expect(result.outcome === 'ok' && result.value?.split(',').sort()).toEqual([
    'interval',
    'message',
    'sleep',
    'stored',
    'timeout',
  ]);
});

it('a stalled write is lost in a crash, and stored if the stall ends first', async () => {
  const cluster = await ModuleCluster.of(REGISTER, 'A');
  cluster.at('A').stallDisk(3000);
  expect(await settled(cluster.keysAt('A').put('key', 'lost'))).toMatchObject({ code: 'timed-out' });
  cluster.start('A');
  expect(await read(cluster)).toEqual({ outcome: 'ok', value: null });
  cluster.at('A').stallDisk(100);
  expect(await settled(cluster.keysAt('A').put('key', 'kept'))).toMatchObject({ outcome: 'ok' });
  cluster.start('A');
  expect(await read(cluster)).toEqual({ outcome: 'ok', value: 'kept' });
});

it('a learner is a client, and only another set of voters starts empty', async () => {
  const cluster = await ModuleCluster.of(REGISTER);
  await settled(cluster.keysAt('A').put('key', 'old'));
  cluster.configure('ABC', 'D');
  expect([await read(cluster, 'D'), heldBy(cluster, 'D')]).toEqual([{ outcome: 'ok', value: 'old' }, []]);
  const interrupted = cluster.keysAt('A').get('key');
  cluster.configure('ABCD');
  expect(await interrupted).toMatchObject({ outcome: 'unknown', reason: 'The voters have changed.' });
  expect(await read(cluster, 'D')).toEqual({ outcome: 'ok', value: null });
  cluster.configure('ABC');
  expect(await read(cluster, 'D')).toMatchObject({ outcome: 'failed', code: 'not-running' });
  expect(await read(cluster)).toEqual({ outcome: 'ok', value: 'old' });
  expect(cluster.warnings).toEqual([]);
});

it('a new learner does not restart the module', async () => {
  const cluster = await clusterWith('return String((reads += 1))', 'let reads = 0');
  await read(cluster);
  cluster.configure('ABC', 'D');
  expect(await read(cluster)).toEqual({ outcome: 'ok', value: '2' });
});

it('an uncaught error belongs to the module unless its stack shows only other code', async () => {
  const cluster = await clusterWith('return null', 'globalThis.thrown = new Error("bug")');
  await read(cluster);
  const candidates = [
    new Expected('timeout'),
    Reflect.get(globalThis, 'thrown'),
    'text',
    new Error('a bug in the lab'),
  ];
  expect(candidates.map((error) => cluster.at('A').errors.isOwn(error))).toEqual([true, true, true, false]);
});

it('the timers of an ended instance can neither send nor store', async () => {
  const setup = `if (node.members.length === 3) setTimeout(() => {
    node.send(node.id === 'A' ? 'B' : 'A', 'note'); node.storage.set('k', 1);
  }, 100)`;
  const cluster = await clusterWith('return null', setup);
  await vi.advanceTimersByTimeAsync(10);
  cluster.configure('ABCD');
  await read(cluster);
  cluster.configure('ABC');
  await vi.advanceTimersByTimeAsync(10);
  expect([cluster.sent, heldBy(cluster, 'A')]).toEqual([[], []]);
});

it('a member ignores another text of the module, and says so once', async () => {
  const cluster = await ModuleCluster.of(REGISTER, 'AB');
  cluster.start('A', 'algorithm/ffffffffffffffff/mine.js');
  await read(cluster);
  expect(await read(cluster)).toMatchObject({ outcome: 'unknown', code: 'timed-out' });
  expect(cluster.warnings).toEqual(['A runs another version of mine.js, so it is ignored. Reload all tabs.']);
});

it('a member reports its newest values, shortened', async () => {
  const body = `for (let n = 0; n <= 16; n += 1) node.storage.set('k' + n, n);
    await node.storage.set('k1', 'a'.repeat(117) + '😀😀'); return null`;
  const cluster = await clusterWith(body, "node.on('note', () => {})");
  await read(cluster);
  const detail = cluster.at('A').detail();
  expect(detail).toMatchObject({
    file: 'mine.js',
    hasCas: false,
    types: ['note'],
    hasMore: true,
    error: null,
  });
  expect([detail?.held.length, detail?.held[0], detail?.held.at(-1)]).toEqual([
    16,
    { key: 'k2', value: '2' },
    { key: 'k1', value: `"${'a'.repeat(117)}\uFFFD…` },
  ]);
});

it('cas fails if the module has none, and its result must be a boolean', async () => {
  const swap = async (cas: string) => {
    const cluster = await ModuleCluster.of(`export default () => ({ get() {}, put() {}, ${cas} })`);
    return settled(cluster.keysAt('A').cas('k', 'a', 'b'));
  };
  expect(await swap('')).toEqual({
    outcome: 'failed',
    code: 'invalid',
    reason: 'The module has no cas, only get, put.',
  });
  expect(await swap('cas: (k, expected) => expected === "a"')).toMatchObject({ outcome: 'ok' });
  expect(await swap('cas: () => false')).toMatchObject({ outcome: 'failed', code: 'assertion' });
  expect(await swap('cas() {}')).toMatchObject({ outcome: 'unknown', code: 'algorithm' });
});
