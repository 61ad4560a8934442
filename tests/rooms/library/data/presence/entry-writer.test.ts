import { expect, it, vi } from 'vitest';
import { EntryWriter } from '../../../../../src/rooms/library/data/presence/entry-writer.ts';
import { sleep } from '../../../../../src/shared/base/clock.ts';
import { observe, ScriptedData } from '../../../../support/scripted-data.ts';

/** Each write takes 10 ms. `starts` has the time at which each began. */
function setUp(intervalMs?: number) {
  const data = new ScriptedData();
  const { clock } = data;
  const origin = clock.now();
  const starts: number[] = [];
  const state = { failures: 0, isMissing: false, isStopped: false, isReported: false, isRepeated: true };
  const onIdle = vi.fn<() => void>();
  const write = async (): Promise<void> => {
    starts.push(clock.now() - origin);
    await sleep(clock, 10);
    if (starts.length <= state.failures) throw new Error('no');
  };
  const store = {
    write,
    judgeFailure: () => state,
    isMissing: () => state.isMissing,
    isStopped: () => state.isStopped,
    onIdle,
  };
  const pass = async (...steps: number[]) => {
    for (const ms of steps) await data.pass(ms);
  };
  return { writer: new EntryWriter(clock, store, intervalMs), starts, state, onIdle, pass };
}

it('calls during a write share the next write, and resolve only after it', async () => {
  const { writer, starts, onIdle, pass } = setUp();
  const calls = [writer.write(), writer.write(), writer.write()].map(observe);
  await pass(10);
  expect(calls.map(({ state }) => state)).toEqual(['resolved', 'pending', 'pending']);
  expect([writer.isWriting, onIdle.mock.calls.length]).toEqual([true, 0]);
  await pass(10);
  expect(calls.map(({ state }) => state)).toEqual(['resolved', 'resolved', 'resolved']);
  expect([starts, writer.isWriting, onIdle.mock.calls.length]).toEqual([[0, 10], false, 1]);
});

it('an interval separates the starts of writes, but does not delay a result', async () => {
  const { writer, starts, pass } = setUp(50);
  const first = observe(writer.write());
  writer.markDirty();
  await pass(10);
  expect(first.state).toBe('resolved');
  await pass(40);
  expect(starts).toEqual([0, 50]);
});

it.each([
  [false, 'pending', 'resolved'],
  [true, 'rejected', 'rejected'],
])('a failed write is repeated after a second (reported: %s)', async (isReported, before, after) => {
  const { writer, starts, state, pass } = setUp();
  Object.assign(state, { failures: 1, isReported });
  const call = observe(writer.write());
  await pass(10, 1000);
  expect([starts, call.state]).toEqual([[0, 1010], before]);
  await pass(10);
  expect([call.state, writer.isWriting]).toEqual([after, false]);
});

it('a write that has failed for good is not repeated', async () => {
  const { writer, starts, state, pass } = setUp();
  Object.assign(state, { failures: 1, isReported: true, isRepeated: false });
  const call = observe(writer.write());
  await pass(10);
  expect([starts, call.reason, writer.isWriting]).toEqual([[0], new Error('no'), false]);
});

it('an entry that is missing after its write is written again', async () => {
  const { writer, starts, state, pass } = setUp();
  state.isMissing = true;
  writer.markDirty();
  await pass(10);
  state.isMissing = false;
  await pass(10, 10);
  expect(starts).toEqual([0, 10]);
});

it('resuming writes only if the entry is missing, and no write is in flight', async () => {
  const { writer, starts, state, pass } = setUp();
  writer.resume();
  await pass(5);
  state.isMissing = true;
  writer.resume();
  writer.resume();
  state.isMissing = false;
  await pass(10, 10);
  expect(starts).toEqual([5]);
});

it('calls resolve while the store is stopped, and resuming then writes the value', async () => {
  const { writer, starts, state, pass } = setUp();
  state.isStopped = true;
  await writer.write();
  expect(starts).toEqual([]);
  state.isStopped = false;
  writer.resume();
  await pass(10, 10);
  expect(starts).toEqual([0]);
});
