import { expect, it, vi } from 'vitest';
import { afterTimeout, leftMsOf, TransferProgress } from '../../../../src/shared/base/deadline.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

it('a default timeout restarts on progress, and can still be cancelled afterwards', () => {
  const clock = new ManualClock();
  const progress = new TransferProgress(clock);
  const timeout = progress.timeout(5000);
  const onExpired = vi.fn();
  afterTimeout(clock, timeout, onExpired);
  const cancel = afterTimeout(clock, timeout, onExpired);
  clock.advance(2000);
  expect(leftMsOf(timeout, clock.now())).toBe(3000);
  progress.onAdvanced(timeout.startedAt);
  clock.advance(4999);
  expect(onExpired).not.toHaveBeenCalled();
  cancel();
  clock.advance(1);
  expect(onExpired).toHaveBeenCalledOnce();
});

it('progress extends the timeouts of the oldest waiting call and later calls, but not earlier ones', () => {
  const clock = new ManualClock();
  const progress = new TransferProgress(clock);
  const start = () => {
    clock.advance(1000);
    return progress.timeout(5000);
  };
  const timeouts = [start(), start(), start()] as const;
  const leftAfterProgress = (since?: number): number[] => {
    clock.advance(500);
    progress.onAdvanced(since);
    return timeouts.map((timeout) => leftMsOf(timeout, clock.now()));
  };
  const endWait = progress.beginWait(timeouts[1]);
  expect(leftAfterProgress()).toEqual([2500, 5000, 5000]);
  endWait();
  expect(leftAfterProgress(timeouts[2].startedAt)).toEqual([2000, 4500, 5000]);
  expect(leftAfterProgress()).toEqual([1500, 4000, 4500]);
});
