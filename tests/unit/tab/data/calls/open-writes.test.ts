import { expect, it } from 'vitest';
import type { ReadCounters } from '../../../../../src/shared/base/clock.ts';
import { OpenWrites } from '../../../../../src/tab/data/calls/open-writes.ts';
import { settled } from '../../../../support/held-storage.ts';
import { ManualClock } from '../../../../support/manual-clock.ts';
import { tracked } from '../page-rig.ts';

it('waiting for open writes ends with the last of them, and leaves no timer', async () => {
  const clock = new ManualClock();
  const writes = new OpenWrites(clock);
  await writes.untilIdle(100);
  const endFirst = writes.begin();
  const isIdle = tracked(writes.untilIdle(100));
  const endSecond = writes.begin();
  endFirst();
  await settled();
  expect(isIdle()).toBe(false);
  endSecond();
  await settled();
  expect([isIdle(), writes.isIdle, clock.pendingTimers]).toEqual([true, true, 0]);
});

it('a drain rejects new writes, and gives up on open ones after its timeout', async () => {
  const clock = new ManualClock();
  const writes = new OpenWrites(clock);
  writes.begin();
  const isDrained = tracked(writes.drain(100));
  expect(() => writes.begin()).toThrow('closed');
  expect(() => writes.beginSeries()).toThrow('closed');
  clock.advance(100);
  await settled();
  expect([isDrained(), writes.isIdle]).toEqual([true, false]);
});

it('a drain accepts writes until the last series has ended', () => {
  const counters: ReadCounters[] = [];
  const clock = Object.assign(new ManualClock(), {
    watchCounters: (read: ReadCounters) => counters.push(read),
  });
  const writes = new OpenWrites(clock);
  const series = [writes.beginSeries(), writes.beginSeries()];
  void writes.drain(100);
  for (const [at, endSeries] of series.entries()) {
    const end = writes.begin();
    expect(counters[0]?.()).toEqual({ openWrites: 3 - at, openSeries: 2 - at });
    end();
    endSeries();
  }
  expect(writes.isIdle).toBe(true);
  expect(() => writes.begin()).toThrow('closed');
});
