import { expect, test } from 'vitest';
import { describeSweep } from '../../../../src/sim/module/report.ts';
import { RAFT } from '../../../fixtures/algorithms/bases.ts';
import { edited, MISTAKES, REGISTER } from '../../../support/algorithms.ts';
import { CALM, sweep } from './sweep.ts';

const withCode = (code: string): string => edited(REGISTER, ["node.on('query'", `${code}; node.on('query'`]);

test.each(Object.entries(MISTAKES))('a register fails for %s', async (_, { text }) => {
  const { verdict, failure } = await sweep(text);
  expect([verdict, failure?.property, failure?.isRepeatable]).toEqual(['failed', 'linearizability', true]);
  expect(failure?.script.steps.length).toBeLessThan(15);
});

test('the report does not depend on the number of workers', async () => {
  const text = MISTAKES['acknowledging before storing']?.text ?? '';
  const one = await sweep(text);
  expect(one.seed).toBeGreaterThan(1);
  expect({ ...(await sweep(text, { workers: 3 })), realMs: 0 }).toEqual({ ...one, realMs: 0 });
});

test('a module’s time and chance come from the seed', async () => {
  const drawn = 'Math.random(), crypto.randomUUID(), [...crypto.getRandomValues(new Uint16Array(2))]';
  const text = withCode(
    `setTimeout(() => console.log(new Date(), Date.now(), performance.now(), ${drawn}), 70)`,
  );
  const logOf = async (from: number) =>
    (await sweep(text, { from, seeds: 1, isTraced: true, setup: CALM })).trace.filter((line) =>
      line.includes('log:'),
    );
  const first = await logOf(1);
  expect(first[0]).toMatch(
    /A log: "2027-01-01T00:00:00.070Z" 1798761600070 70 0\.\d+ [\da-f-]{36} \[\d+,\d+\]$/,
  );
  expect(new Set(first.map((line) => line.slice(-50))).size).toBe(3);
  expect(await logOf(1)).toEqual(first);
  expect(await logOf(2)).not.toEqual(first);
});

test('a module can use `self`, and await a digest without losing virtual time', async () => {
  const digest = "await self.crypto.subtle.digest('SHA-256', new Uint8Array(self.size ??= 100_000));";
  const text = digest + edited(REGISTER, ['async put(key, value) {', `async put(key, value) { ${digest}`]);
  const { verdict, tally } = await sweep(text, { seeds: 1, setup: CALM });
  Reflect.deleteProperty(globalThis, 'size');
  expect([verdict, Object.keys(tally.latenciesMs).every((ms) => Number(ms) < 50)]).toEqual(['passed', true]);
});

test('a failure says so if the module has a source of chance of its own', async () => {
  const text = withCode(`setTimeout(() => null.a, 3000 + ((globalThis.sweepTestRuns ??= []).push(1)))`);
  const report = await sweep(text);
  Reflect.deleteProperty(globalThis, 'sweepTestRuns');
  expect(describeSweep(report).join('\n')).toContain('A second run of this seed differed');
});

test.each([
  [
    'refuses every call',
    'get: () => node.fail("no"), put: () => node.fail("no")',
    /No get succeeded .* 60 s/,
  ],
  ['never answers', 'get: () => new Promise(() => {}), put() {}', /No get succeeded/],
  ['refuses every write', 'get: () => null, put: () => node.fail("no")', /No put succeeded/],
  [
    'returns a wrong type',
    'put() {},\nget() { return 7; }',
    /mine\.js:2:\d+: TypeError: get must return .*, not 7/,
  ],
])('a module that %s fails', async (_, methods, cause) => {
  const report = await sweep(`export default (node) => ({ ${methods} })`, { setup: CALM });
  expect([report.verdict, describeSweep(report).at(-1)]).toEqual(['failed', expect.stringMatching(cause)]);
});

test('a module fails if one of its methods never succeeds', async () => {
  const text = edited(REGISTER, ['async get(key) {', 'cas: () => node.fail("later"), async get(key) {']);
  expect(await sweep(text, { seeds: 50 })).toMatchObject({
    verdict: 'failed',
    reason: 'No call of cas has succeeded in any run.',
  });
});

test('the progress limit decides whether a slow module passes', async () => {
  const text = edited(REGISTER, [
    'async put(key, value) {',
    'async put(key, value) { await node.sleep(70_000);',
  ]);
  const verdictWith = async (progressLimitMs: number) =>
    (await sweep(text, { seeds: 1, setup: { ...CALM, progressLimitMs } })).verdict;
  expect([await verdictWith(60_000), await verdictWith(80_000)]).toEqual(['failed', 'passed']);
});

test('a module that cannot start again after a crash fails', async () => {
  const text = withCode(
    'if (node.storage.get("seen")) throw new Error("damaged"); node.storage.set("seen", 1)',
  );
  expect((await sweep(text)).failure).toMatchObject({
    property: 'start',
    text: expect.stringMatching(/damaged/) as unknown,
  });
});

test('the invariant sees two leaders, and the report shows their states', async () => {
  const { failure } = await sweep(edited(RAFT, ['votes.size >= majority', 'true']));
  expect(failure?.text).toMatch(/mine\.js:\d+:\d+: Error: . and . both lead term/);
  expect(failure?.nodes.filter(({ state }) => state.includes('"leader"')).length).toBeGreaterThanOrEqual(2);
});

test.each([['without state', `${REGISTER}\nexport function invariant() {}`, /must return a function state/]])(
  'an invariant %s gives no verdict',
  async (_, text, reason) => {
    expect(await sweep(text)).toMatchObject({
      verdict: 'none',
      reason: expect.stringMatching(reason) as unknown,
    });
  },
);

test('the invariant of a module that waits at its top level is checked', async () => {
  const text = `await new Promise((resolve) => setTimeout(resolve, 50));
    export default () => ({ get: () => null, put() {}, state: () => 1 });
    export const invariant = (states) => states.A === undefined;`;
  expect((await sweep(text)).failure?.property).toBe('invariant');
});

test('a cancelled sweep has no verdict', async () => {
  const cancelling = new AbortController();
  const report = await sweep(REGISTER, { signal: cancelling.signal, onProgress: () => cancelling.abort() });
  expect([report.verdict, report.tally.totals.seeds]).toEqual(['none', 1]);
});

test('a start that never returns gives no verdict, even while its timers run', async () => {
  const report = await sweep('export default async (node) => { for (;;) await node.sleep(100); }');
  expect([report.verdict, report.reason]).toEqual(['none', expect.stringMatching(/start .* within 60/)]);
});

test('a module may have a property `state` that is no function', async () => {
  const text = edited(REGISTER, ['async get(key) {', 'state: "follower", async get(key) {']);
  expect((await sweep(text, { seeds: 1 })).verdict).toBe('passed');
});

test('an async `state` fails, because an invariant would see only promises', async () => {
  const text = edited(REGISTER, ['async get(key) {', 'async state() {}, async get(key) {']);
  expect((await sweep(text, { seeds: 1 })).failure?.text).toMatch(/mine\.js:\d+:\d+: .* must not be async/);
});

test('a timer is never early by the module’s clocks', async () => {
  const wait = `const [a, b] = [performance.now(), Date.now()]; await node.sleep(10);
    if (performance.now() < a + 10 || Date.now() < b + 10) throw new RangeError('early');`;
  const text = edited(REGISTER, ['async get(key) {', `async get(key) { ${wait}`]);
  expect((await sweep(text, { seeds: 1 })).failure?.text).toBeUndefined();
});
