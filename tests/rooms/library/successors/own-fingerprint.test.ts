import { expect, test } from 'vitest';
import { OwnFingerprint } from '../../../../src/rooms/library/successors/own-fingerprint.ts';
import { NodeGone } from '../../../../src/tab/supervisor/operation-calls.ts';
import { fakeRun, fingerprintOf, OWN } from './support.ts';

const FIRST = fingerprintOf(OWN, 5);

function watching(hashMs = 0) {
  const tab = fakeRun();
  const hash = tab.run.node.fingerprint.mockImplementation(() => tab.clock.delay(hashMs, FIRST));
  const own = new OwnFingerprint(tab.deps);
  own.setWatching(true);
  return { ...tab, own, hash };
}

test('the fingerprint is pending only until it is first computed', async () => {
  const { clock, own } = watching();
  expect(own.current).toBe('pending');
  await clock.pass();
  own.setWatching(true);
  expect(own.current).toEqual(FIRST);
});

test.each([
  [0, 500],
  [200, 2000],
  [5000, 30_000],
])('hashing that takes %i ms repeats after a pause of %i ms', async (hashMs, pauseMs) => {
  const { clock, hash } = watching(hashMs);
  await clock.pass(2 * (hashMs + pauseMs) - 1);
  expect(hash).toHaveBeenCalledTimes(2);
  await clock.pass(1);
  expect(hash).toHaveBeenCalledTimes(3);
});

test('only a changed fingerprint is reported', async () => {
  const { clock, hash, onChange } = watching();
  await clock.pass(2000);
  expect(onChange).toHaveBeenCalledOnce();
  hash.mockResolvedValue(fingerprintOf('written', 20));
  await clock.pass(2000);
  expect(onChange).toHaveBeenCalledTimes(2);
});

test.each([
  ['during', 5],
  ['after', 50],
])('stopping the watch %s a refresh leaves no timer', async (_, delayMs) => {
  const { clock, own } = watching(10);
  void own.refresh();
  await clock.pass(delayMs);
  own.setWatching(false);
  await clock.pass(10);
  expect(clock.pendingTimers).toBe(0);
});

test('a refresh hashes nothing unless the fingerprint is watched', async () => {
  const { deps, run } = fakeRun();
  await new OwnFingerprint(deps).refresh();
  expect(run.node.fingerprint).not.toHaveBeenCalled();
});

test('polling ends when the node is gone', async () => {
  const { clock, hash } = watching();
  hash.mockRejectedValue(new NodeGone());
  await clock.pass(500);
  expect(clock.pendingTimers).toBe(0);
});

test('a side without a quorum has no fingerprint', () => {
  const { own, setStatus } = watching();
  setStatus({ hasQuorum: false });
  expect(own.current).toBeUndefined();
});
