import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { MemberId } from '../../../../src/core/common/ids.ts';
import { MemoryTrace } from '../../../../src/instruments/trace/log/store.ts';
import { Tracer } from '../../../../src/instruments/trace/log/tracer.ts';
import type { TraceDetail } from '../../../../src/instruments/trace/events/event.ts';
import { ModuleCluster } from '../../../support/module-cluster.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

/** Runs a module on one member for `ms`, and returns its cluster. */
async function run(setup: string, state: string, ms = 1000): Promise<ModuleCluster> {
  const cluster = await ModuleCluster.of(
    `export default function start(node) {
      let n = 0;
      ${setup};
      return { get: () => null, put() { n += 1; }, state: () => (${state}) };
    }`,
    'A',
  );
  await vi.advanceTimersByTimeAsync(ms);
  return cluster;
}

const statesIn = (events: readonly TraceDetail[]) =>
  events.flatMap((event) => (event.kind === 'state' ? [event.fields] : []));

it('the trace has each change of the state once, after a timer, a message and a call', async () => {
  const cluster = await run(
    `node.on('up', () => { n += 1; });
     setTimeout(() => { n += 1; }, 100);
     setTimeout(() => node.send('A', 'up'), 200);
     setInterval(() => {}, 30)`,
    `{ role: 'idle', n }`,
  );
  await cluster.keysAt('A').put('x', '1');
  await vi.advanceTimersByTimeAsync(1);
  expect(statesIn(cluster.events)).toEqual(['0', '1', '2', '3'].map((n) => ({ role: 'idle', n })));
  expect(cluster.at('A').detail()?.state).toEqual({ role: 'idle', n: '3' });
});

it.each([
  ['7', { state: '7' }],
  ['[1, 2]', { state: '[1,2]' }],
  ['undefined', {}],
  ['{ seen: new Set([1]), leader: null }', { seen: '{"Set":[1]}', leader: 'null' }],
  [`{ log: 'x'.repeat(1e6), role: 'leader' }`, { log: `${'x'.repeat(199)}…`, role: 'leader' }],
])('the state %s is reported as text', async (state, fields) => {
  expect((await run('', state)).at('A').detail()?.state).toEqual(fields);
});

it('a state that changes constantly is sampled, and a large one is read rarely', async () => {
  const small = await run('setInterval(() => { n += 1; }, 1)', '{ n }');
  expect(statesIn(small.events).length).toBeLessThanOrEqual(101);
  expect(Number(small.at('A').detail()?.state['n'])).toBeGreaterThan(980);
  const large = await run('setInterval(() => { n += 1; }, 1)', `{ n, log: 'x'.repeat(500_000) }`);
  expect(statesIn(large.events)).toHaveLength(2);
});

it('the trace takes 50 lines a second, and the console gets them all', async () => {
  const log = vi.spyOn(console, 'log').mockReturnValue();
  const flood = `for (let at = 0; at < 200; at += 1) console.log('line', { at })`;
  const { events } = await run(`${flood}; setTimeout(() => console.log('later'), 1500)`, 'undefined', 2000);
  const lines = events.flatMap((event) => (event.kind === 'log' ? event.line : []));
  expect(lines.slice(49)).toEqual(['line {"at":49}', expect.stringContaining('50 lines a second'), 'later']);
  expect(log).toHaveBeenCalledTimes(201);
});

it('the trace limits the fields of a state and the length of a line', async () => {
  vi.spyOn(console, 'log').mockReturnValue();
  const { events } = await run("console.log('x'.repeat(70_000))", '{ ...Array(40).fill(0) }');
  expect(Object.keys(statesIn(events)[0] ?? {})).toHaveLength(16);
  expect(events).toContainEqual({ kind: 'log', line: `${'x'.repeat(499)}…` });
});

it('the trace stays readable after a call with a long argument', async () => {
  const cluster = await ModuleCluster.of(
    "export const workload = 'set'; export default () => ({ add() {}, read: () => [] });",
    'A',
  );
  expect(await cluster.at('A').invoke('add', ['x'.repeat(70_000)], 1000)).toMatchObject({ outcome: 'ok' });
  const never = (): void => undefined;
  const store = new MemoryTrace(1_000_000, null, 1);
  const tracer = new Tracer('A' as MemberId, store, { now: Date.now, after: () => never, onFailure: never });
  for (const event of cluster.events) tracer.record(event);
  expect(tracer.log.recent(0)).toContainEqual(expect.objectContaining({ kind: 'invoke' }));
});
