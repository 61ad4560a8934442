import { expect, it, vi } from 'vitest';
import { encodeTransaction, type Instruction } from '../../../../src/core/kv/instruction.ts';
import { PageWatchdog } from '../../../../src/node/operations/page-watchdog.ts';
import type { Replica } from '../../../../src/node/replica/replica.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

const deletionOf = (key: string): Instruction[] => [{ op: 'SET', key, val: null }];

function rig() {
  const clock = new ManualClock();
  const command = vi.fn();
  const driver = { stoppedReason: null as string | null };
  const watchdog = new PageWatchdog({ driver, sideSession: { command } } as unknown as Replica, clock);
  return { clock, command, driver, watchdog };
}

it('the watchdog commits the newest transaction once, two seconds after the page’s last message', () => {
  const { clock, command, watchdog } = rig();
  watchdog.set(deletionOf('a'));
  clock.advance(1999);
  watchdog.set(deletionOf('b'));
  clock.advance(1999);
  expect(command).not.toHaveBeenCalled();
  clock.advance(1);
  expect(command.mock.calls).toEqual([[encodeTransaction(deletionOf('b')), 30_000, expect.any(Function)]]);
  expect(clock.pendingTimers).toBe(0);
});

it('the watchdog waits for the last millisecond of a postponement', () => {
  const { clock, command, watchdog } = rig();
  watchdog.set(deletionOf('a'));
  clock.advance(1);
  watchdog.set(deletionOf('a'));
  clock.advance(1999);
  expect(command).not.toHaveBeenCalled();
});

it('the watchdog uses one timer, however often the page postpones it', () => {
  const { clock, watchdog } = rig();
  for (const key of 'abc') watchdog.set(deletionOf(key));
  expect(clock.pendingTimers).toBe(1);
});

it('a disarmed watchdog commits nothing, and can be armed again', () => {
  const { clock, command, watchdog } = rig();
  watchdog.set(deletionOf('a'));
  watchdog.set(null);
  clock.advance(5000);
  expect(command).not.toHaveBeenCalled();
  watchdog.set(deletionOf('a'));
  clock.advance(2000);
  expect(command).toHaveBeenCalledOnce();
});

it('the watchdog of a stopped node commits nothing', () => {
  const { clock, command, driver, watchdog } = rig();
  watchdog.set(deletionOf('a'));
  driver.stoppedReason = 'stopped';
  clock.advance(5000);
  expect(command).not.toHaveBeenCalled();
});
