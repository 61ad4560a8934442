import { expect, onTestFinished, test, vi } from 'vitest';
import { register } from '../../../../src/harness/workloads/register.ts';
import { explain } from '../../../../src/sim/module/explain.ts';
import { replay, type Script } from '../../../../src/sim/module/run.ts';
import { work } from '../../../../src/sim/module/service.ts';
import type { Act } from '../../../../src/sim/module/world.ts';
import { batchedImmediates } from '../../../../src/sim/threads/immediates.ts';
import { bundled, CALM, subjectOf } from './sweep.ts';

const call = (member: string, f: string, ...args: unknown[]): Act => ({ kind: 'call', member, f, args });

/** Three nodes, whose messages take 10 ms and whose writes take 1 ms. */
function scriptOf(endMs: number, ...steps: [atMs: number, act: Act][]): Script {
  const setup = { ...CALM, seed: 1, hasFaults: true };
  return { setup, endMs, steps: steps.map(([atMs, act]) => ({ atMs, act })) };
}

test('shrinking never adds an element twice, which would blame a module for keeping both', async () => {
  const subject = await subjectOf(`export const workload = 'set';
    const all = [];
    const read = () => (all.includes('x') && all.at(-1) !== 'x' ? [...all, 'x'] : all);
    export default (node) => ({ add: (element) => all.push(element) && node.sleep(5), read });`);
  const adds = Array.from('rstuvwx', (element): [number, Act] => [50, call('A', 'add', element)]);
  const run = await replay(subject, scriptOf(100, ...adds));
  const failure = run.finding && (await explain(subject, run, run.finding, false));
  expect(failure?.text).toBe('A returned "x" twice in one list.');
});

test('a slow worker shows that it is alive after every event, and while it checks a history', async () => {
  const module = await bundled('export default () => ({ get: () => null, put() {} })');
  let nowMs = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 1000));
  onTestFinished(() => clock.mockRestore());
  const immediate = batchedImmediates();
  let order = '';
  const nextTask = (callback: () => void): void => {
    order += 'task ';
    immediate(callback);
  };
  const assignment = { ...module, setup: CALM, isTraced: false, first: 1, stride: 1, end: 2 };
  await work(assignment, { nextTask, onUncaught: () => undefined }, ({ kind }) => (order += `${kind} `));
  expect(order).not.toContain('task task');
  expect(order).toContain('alive alive failed');
});

test('a write that has ended as unknown may take effect after later reads', async () => {
  const subject = await subjectOf(`let held = null;
    export default () => ({
      get: () => held,
      put(key, value) {
        if (value !== 'slow') return;
        setTimeout(() => (held = value), 20);
        throw new Error('gave up');
      },
    });`);
  const read = call('A', 'get', 'x');
  const script = scriptOf(35, [1, call('A', 'put', 'x', 'slow')], [10, read], [30, read]);
  const { history } = (await replay(subject, script)).world.clients;
  expect(history[0]).toMatchObject({ outcome: 'unknown', return: Infinity });
  expect([history[2]?.result, register.check(history.slice(0, 3))]).toEqual(['slow', null]);
});
