import { expect, test } from 'vitest';
import { replay } from '../../../../src/sim/module/run.ts';
import type { Act } from '../../../../src/sim/module/world.ts';
import { CALM, subjectOf, sweep } from './sweep.ts';

type Steps = [atMs: number, act: Act][];

/** A correct module that runs `code` at each start. */
const moduleThat = (code: string, generate = '() => crypto.randomUUID()'): string =>
  `export const workload = 'ids';
  export default (node) => { ${code}; return { generate: ${generate}, state: () => 0 }; };`;
const ofA = (kind: 'crash' | 'restart' | 'pause'): Act => ({ kind, member: 'A' });
const BOUNCE: Steps = [
  [0, ofA('crash')],
  [0, ofA('restart')],
];

/** Runs the steps for 200 ms with each seed, and returns the console's lines. Messages take 10 ms by default. */
async function run(source: string, steps: Steps, seeds = 1, latencyMs: number | null = 10) {
  const subject = await subjectOf(source);
  const script = { endMs: 200, steps: steps.map(([atMs, act]) => ({ atMs, act })) };
  const lines: string[] = [];
  let finding = null;
  for (let seed = 1; seed <= seeds; seed += 1)
    ({ finding } = await replay(
      subject,
      { ...script, setup: { ...CALM, seed, latencyMs, hasFaults: true } },
      (event) => event.kind === 'log' && lines.push(event.text),
    ));
  return { lines, finding };
}

test('a crash keeps any prefix of the pending writes, and the others never arrive', async () => {
  const code = `const held = () => ['x', 'y'].filter(node.storage.get).join('');
    if (Date.now() % 1000 === 0) for (const key of 'xy') node.storage.set(key, 1);
    else console.log(held())`;
  const steps: Steps = [
    [0, ofA('crash')],
    [1, ofA('restart')],
    [100, ofA('crash')],
    [101, ofA('restart')],
  ];
  const { lines } = await run(moduleThat(code), steps, 30);
  expect(new Set(lines)).toEqual(new Set(['', 'x', 'xy']));
  expect(lines.filter((_, at) => at % 2 === 0)).toEqual(lines.filter((_, at) => at % 2 === 1));
});

test('writes complete in order on a disk of any speed', async () => {
  const code = `if (node.id === 'A') for (const key of 'xyz') node.storage.set(key, 1).then(() => console.log(key))`;
  expect((await run(moduleThat(code), [], 10, null)).lines.join('')).toBe('xyz'.repeat(10));
});

test('a restarted node gets other random numbers, and no response to its earlier calls', async () => {
  const code = `node.on('echo', (body) => body);
    const mine = Math.random();
    if (node.id === 'A') console.log(mine), node.call('B', 'echo', mine).then(console.log, () => {})`;
  const { lines } = await run(moduleThat(code), BOUNCE);
  expect(lines).toEqual([expect.not.stringContaining(lines[1] ?? ''), lines[1], lines[1]]);
});

test('a cut link drops messages in flight, and a noisy link duplicates later messages', async () => {
  const code = `node.on('note', (ms) => console.log(ms));
    if (node.id === 'A') for (const ms of [10, 50]) setTimeout(() => node.send('B', 'note', ms), ms)`;
  const { lines } = await run(moduleThat(code), [
    [15, { kind: 'cut', links: [['A', 'B']] }],
    [30, { kind: 'cut', links: [] }],
    [30, { kind: 'noise', loss: 0, duplication: 1, late: 0, lateMs: 0 }],
  ]);
  expect(lines).toEqual(['50', '50']);
});

test('a pause lasts until the faults end, and a timer that fell due in it can still be cleared', async () => {
  const code = `if (node.id === 'A') {
    const second = setTimeout(() => console.log('cleared'), 60);
    setTimeout(() => (clearTimeout(second), console.log(performance.now())), 50);
  }`;
  expect(await run(moduleThat(code), [[10, ofA('pause')]])).toEqual({ lines: ['200'], finding: null });
});

test('a module for ids must answer while it is cut off', async () => {
  const source = moduleThat(`node.on('next', () => crypto.randomUUID())`, `() => node.call('A', 'next')`);
  expect((await run(source, [])).finding?.text).toContain('while it was cut off');
});

test('a module cannot change a result that it has returned', async () => {
  const subject = await subjectOf(`export const workload = 'set';
    const all = [];
    export default () => ({ add: (element) => all.push(element), read: () => all });`);
  const steps = [{ atMs: 1, act: { kind: 'call', member: 'A', f: 'read', args: [] } }] as const;
  const { world } = await replay(subject, { setup: { ...CALM, seed: 1, hasFaults: true }, steps, endMs: 2 });
  expect(world.clients.history[0]?.result).toEqual([]);
});

test.each([
  ['an invariant that returns false', `${moduleThat('')} export const invariant = () => false;`, 'failed'],
  ['a ReferenceError', moduleThat('setTimeout(() => missing, 3000)'), 'failed'],
  ['any other error', moduleThat('setTimeout(() => { throw new Error("late"); }, 3000)'), 'passed'],
  ['endless timers', moduleThat('const spin = () => setTimeout(spin); if (node.id === "A") spin()'), 'none'],
])('the verdict on %s', async (_, source, verdict) => {
  expect((await sweep(source, { seeds: 1, setup: { ...CALM, nodes: 1 } })).verdict).toBe(verdict);
});
