import { expect, it, vi } from 'vitest';
import { afterTimeout, leftMsOf, TransferProgress } from '../../../../src/shared/base/deadline.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

it('a default timeout counts from the last progress, and can be cancelled after it has moved', () => {
  const clock = new ManualClock();
  const progress = new TransferProgress(clock);
  const timeout = progress.timeout(5000);
  const onExpired = vi.fn();
  afterTimeout(clock, timeout, onExpired);
  const cancel = afterTimeout(clock, timeout, onExpired);
  clock.advance(2000);
  expect(leftMsOf(timeout, clock.now())).toBe(3000);
  progress.onAdvanced();
  clock.advance(4999);
  expect(onExpired).not.toHaveBeenCalled();
  cancel();
  clock.advance(1);
  expect(onExpired).toHaveBeenCalledOnce();
});
