import { expect, test, vi } from 'vitest';
import { RecoveryCalls, type CallName } from '../../../../src/rooms/library/recovery/recovery-calls.ts';
import type { Advice } from '../../../../src/rooms/library/status/advice.ts';
import { ClusterError } from '../../../../src/tab/api/cluster-error.ts';
import { AsyncClock } from '../successors/support.ts';

const FAILURE = new ClusterError('no-leader', 'failed', 'No leader.');

function calling() {
  const clock = new AsyncClock();
  const onChange = vi.fn();
  const calls = new RecoveryCalls(clock, onChange);
  const started: CallName[] = [];
  /** Makes a call that takes 10 ms, and resolves with its error, if any. */
  const call = (name: CallName, error?: Error, isAdvised = true) =>
    calls
      .run(name, isAdvised, async () => {
        started.push(name);
        await clock.delay(10, null);
        if (error !== undefined) throw error;
      })
      .catch((thrown: unknown) => thrown);
  const shown = (advice: Advice | null) => calls.filter({ advice, message: 'Stuck.' } as never);
  return { clock, calls, onChange, started, call, shown };
}

test('the start and the end of a call are reported', async () => {
  const { clock, calls, onChange, call } = calling();
  const running: boolean[] = [];
  onChange.mockImplementation(() => running.push(calls.isRunning));
  await clock.finish(call('start-anew'));
  expect(running).toEqual([true, false]);
});

test('a running call hides only the advice to make a recovery call', () => {
  const { call, shown } = calling();
  void call('force');
  expect(shown('drop-writes')).toEqual({ advice: 'wait', message: 'Stuck. Please wait.' });
  for (const advice of [null, 'follow-message'] as const)
    expect(shown(advice)).toEqual({ advice, message: 'Stuck.' });
});

test('a repeated call shares the result of the one in progress', async () => {
  const { clock, call } = calling();
  void call('start-anew', FAILURE);
  expect(await clock.finish(call('start-anew'))).toBe(FAILURE);
});

test.each<[string, CallName, Error | undefined, CallName, number]>([
  ['is skipped after a success', 'start-anew', undefined, 'force', 1],
  ['runs after a failure', 'start-anew', FAILURE, 'force', 2],
  ['runs after a dismissal', 'dismiss-fork', undefined, 'force', 2],
  ['runs if it is a dismissal', 'force', undefined, 'dismiss-fork', 2],
])('a queued call %s', async (_, first, error, second, count) => {
  const { clock, call, started } = calling();
  void call(first, error);
  await clock.finish(call(second));
  expect(started).toHaveLength(count);
  expect(clock.now()).toBe(10 * count);
});

test('the same call counts as a double click for five seconds after it succeeds', async () => {
  const { clock, calls, call } = calling();
  await clock.finish(call('start-anew'));
  await clock.pass(4999);
  expect(calls.isDoubleClick('start-anew')).toBe(true);
  expect(calls.isDoubleClick('force')).toBe(false);
  await clock.pass(1);
  expect(calls.isDoubleClick('start-anew')).toBe(false);
});

test('a call is not advised for 30 seconds after its last failure', async () => {
  const { clock, call, shown, onChange } = calling();
  await clock.finish(call('start-anew', FAILURE));
  await clock.finish(call('start-anew', FAILURE));
  onChange.mockClear();
  await clock.pass(29_999);
  expect(shown('start-anew').message).toContain('The last attempt failed.');
  expect(shown('drop-writes').advice).toBe('drop-writes');
  await clock.pass(1);
  expect(shown('start-anew').advice).toBe('start-anew');
  expect(onChange).toHaveBeenCalledOnce();
});

test('the status explains a failure for lack of space', async () => {
  const { clock, call, shown } = calling();
  await clock.finish(call('start-anew', new ClusterError('too-large', 'failed', 'No space.')));
  expect(shown('start-anew')).toEqual({ advice: 'wait', message: 'Stuck. No space.' });
});

test.each([
  ['was not advised', FAILURE, false],
  ['would lose writes', new ClusterError('newer-copy', 'failed', 'Newer.'), true],
])('a failed call that %s causes no pause', async (_, error, isAdvised) => {
  const { clock, call, shown } = calling();
  await clock.finish(call('start-anew', error, isAdvised));
  expect(shown('start-anew').advice).toBe('start-anew');
});

test('a success ends the pause', async () => {
  const { clock, call, shown } = calling();
  await clock.finish(call('start-anew', FAILURE));
  await clock.finish(call('force'));
  expect(shown('start-anew').advice).toBe('start-anew');
});

test('closing waits for a failing call, and leaves no timer', async () => {
  const { clock, calls, call } = calling();
  void call('start-anew', FAILURE);
  await clock.finish(calls.close());
  expect(clock.pendingTimers).toBe(0);
});
