import { expect, test } from 'vitest';
import { dismissFork } from '../../../../src/rooms/library/recovery/dismiss-fork.ts';
import { fakeTab, sideOf } from './support.ts';

test('dismissing does nothing without a fork report', async () => {
  const { deps, forks } = fakeTab();
  await dismissFork(deps);
  expect(forks.end).not.toHaveBeenCalled();
});

test('dismissing waits for a restored backup to close', async () => {
  const { clock, deps, forks, lineage } = fakeTab();
  lineage.reportFork('restored-backup');
  forks.otherSide = sideOf('restored-backup');
  clock.after(100, () => (forks.otherSide = null));
  await clock.finish(dismissFork(deps));
  expect(forks.end).toHaveBeenCalledOnce();
  expect(clock.now()).toBe(100);
});

test.each([
  ['started-anew', 0, true],
  ['restored-backup', 9000, true],
  ['restored-backup', 0, false],
] as const)('dismissing an open %s fork fails after %i ms (running: %s)', async (kind, waitMs, isRunning) => {
  const { clock, deps, run, forks, lineage } = fakeTab();
  lineage.reportFork(kind);
  forks.otherSide = sideOf(kind);
  run.isRunning = isRunning;
  await expect(clock.finish(dismissFork(deps))).rejects.toThrow('still open');
  expect(clock.now()).toBe(waitMs);
});
