import { expect, it } from 'vitest';
import type { ReadCounters } from '../../../../../src/shared/base/clock.ts';
import { LongWaits } from '../../../../../src/tab/data/calls/long-waits.ts';
import { ManualClock } from '../../../../support/manual-clock.ts';

function rig() {
  const counters: ReadCounters[] = [];
  const clock = Object.assign(new ManualClock(), {
    watchCounters: (read: ReadCounters) => counters.push(read),
  });
  const waits = new LongWaits(clock);
  const reported: unknown[] = [];
  waits.onChange = () => reported.push(waits.awaited);
  return { clock, waits, reported, counters: () => counters.map((read) => read()) };
}

it('a wait is reported once, within a quarter of a second after it exceeds 1.5 seconds', () => {
  const { clock, waits, reported } = rig();
  const end = waits.begin('cluster');
  clock.advance(1749);
  expect([reported, waits.isIdle]).toEqual([[], false]);
  clock.advance(1);
  expect(reported).toEqual(['cluster']);
  clock.advance(5000);
  end();
  expect([reported, waits.isIdle, clock.pendingTimers]).toEqual([['cluster', null], true, 0]);
});

it('the oldest slow wait gives the cause, until its last call has ended', () => {
  const { clock, waits, reported } = rig();
  const ends = (['executor', 'cluster', 'executor'] as const).map((cause) => waits.begin(cause));
  clock.advance(2000);
  ends[0]?.();
  expect(reported).toEqual(['executor']);
  ends[2]?.();
  expect(reported).toEqual(['executor', 'cluster']);
});

it('overlapping short waits are never reported, and do not hide a later long one', () => {
  const { clock, waits, reported } = rig();
  let end = waits.begin('cluster');
  for (let count = 0; count < 10; count += 1) {
    clock.advance(500);
    const endFormer = end;
    end = waits.begin('cluster');
    endFormer();
  }
  expect(reported).toEqual([]);
  end();
  waits.begin('cluster');
  clock.advance(1750);
  expect(reported).toEqual(['cluster']);
});

it('the time for which a page was frozen does not count', () => {
  const { clock, waits, reported } = rig();
  waits.begin('cluster');
  clock.sleep(60_000);
  expect(reported).toEqual([]);
});

it('calls that begin together share one timer and one record', () => {
  const { clock, waits, counters } = rig();
  for (let count = 0; count < 100; count += 1) waits.begin('cluster');
  expect([clock.pendingTimers, counters()]).toEqual([1, [{ waitGroups: 1 }]]);
});
