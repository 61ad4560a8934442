import { expect, it } from 'vitest';
import { OverdueTimer } from '../../../src/rooms/library/status/overdue-timer.ts';
import { createRandom, nextFraction } from '../../../src/core/common/random.ts';
import { Process, Scheduler } from '../../../src/sim/common/scheduler.ts';

/** Stops after a bounded number of events, so that a stall fails the test. */
function runUntil(scheduler: Scheduler, endMs: number): void {
  while (scheduler.steps < 10_000) if (!scheduler.step(endMs)) return;
}

it.each([0, 1e-14])('virtual time passes while a timer keeps waiting for %d ms', (delayMs) => {
  const scheduler = new Scheduler();
  const clock = new Process(scheduler);
  const wait = (): void => void clock.after(delayMs, wait);
  clock.after(20_000, wait);
  runUntil(scheduler, 20_003);
  expect(scheduler.now).toBe(20_003);
});

it('a timer without a delay takes no time, however many timers have fired at earlier instants', () => {
  const scheduler = new Scheduler();
  const clock = new Process(scheduler);
  const delaysMs = new Set<number>();
  for (let atMs = 0; atMs < 2000; atMs += 1)
    clock.after(atMs, () => clock.after(0, () => delaysMs.add(clock.now() - atMs)));
  runUntil(scheduler, 3000);
  expect([...delaysMs]).toEqual([0]);
});

it('an OverdueTimer is overdue when it fires, for any fractional start time', () => {
  const random = createRandom(1);
  for (let run = 0; run < 200; run += 1) {
    const scheduler = new Scheduler();
    scheduler.step(nextFraction(random) * 20_000);
    const seen: boolean[] = [];
    const timer = new OverdueTimer(new Process(scheduler), () => seen.push(timer.isOverdue));
    timer.update(10_000);
    runUntil(scheduler, 40_000);
    expect(seen).toEqual([true]);
  }
});
