import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { systemClock, wallClock } from '../../../../src/shared/base/clock.ts';

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['performance'] });
});
afterEach(() => {
  vi.useRealTimers();
});

describe('the system clock', () => {
  it('may be cached within a task, but is up to date afterwards', async () => {
    const begun = systemClock.now();
    vi.advanceTimersByTime(5);
    await Promise.resolve();
    expect(systemClock.now()).toBe(begun + 5);
  });
});

describe('the wall clock', () => {
  it('counts milliseconds since 1970, to the microsecond', () => {
    vi.useRealTimers();
    const now = vi.spyOn(performance, 'now').mockReturnValue(1234.5678);
    expect(Math.abs(wallClock() - (performance.timeOrigin + 1234.5678))).toBeLessThan(0.001);
    now.mockRestore();
  });
});
