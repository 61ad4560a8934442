import { afterEach, expect, test, vi } from 'vitest';
import { pageClock } from '../../../../src/tab/browser/page-clock.ts';

afterEach(() => {
  vi.unstubAllGlobals();
});

test('time does not go backwards if the clock is faked later', () => {
  const before = pageClock.exactNow?.() ?? NaN;
  let faked = 0;
  vi.stubGlobal('performance', { now: () => faked });
  expect(pageClock.exactNow?.()).toBe(before);
  faked = 250;
  expect(pageClock.exactNow?.()).toBeCloseTo(before + 250);
});

test('with a paused clock, each timer waits in real time and advances the page clock by its delay', async () => {
  const delays: number[] = [];
  vi.stubGlobal('performance', { now: () => 0 });
  vi.stubGlobal('scheduler', {
    postTask: (_task: unknown, { delay }: { delay: number }) => Promise.resolve(delays.push(delay)),
  });
  const start = pageClock.now();
  for (const delayMs of [60_000, 29_999.5, -5])
    await new Promise<void>((resolve) => pageClock.after(delayMs, resolve));
  expect(delays).toEqual([60_000, 30_000, 0]);
  expect(pageClock.now() - start).toBeCloseTo(89_999.5);
});

test('the clock detects whether a test has mocked Date', () => {
  expect(pageClock.isFaked?.()).toBe(false);
  vi.stubGlobal('Date', { now: () => 0 });
  expect(pageClock.isFaked?.()).toBe(true);
});
