import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { deviceTime, pageTime } from '../../../../src/lab/model/page-time.ts';

const START_MS = Date.UTC(2026, 0, 1);
const HOUR_MS = 3_600_000;

beforeEach(() => {
  vi.useFakeTimers({ now: START_MS });
});
afterEach(() => {
  vi.useRealTimers();
});

it('the page’s clock follows the device’s clock, but never runs backwards', () => {
  const before = pageTime();
  expect(before).toBe(START_MS);
  vi.setSystemTime(START_MS + HOUR_MS);
  expect(pageTime()).toBe(START_MS + HOUR_MS);

  // The device's clock is set back by an hour, and goes on from there.
  vi.setSystemTime(START_MS);
  expect(pageTime()).toBe(START_MS + HOUR_MS);
  vi.setSystemTime(START_MS + 500);
  const now = pageTime();
  expect(now).toBe(START_MS + HOUR_MS + 500);
  expect(deviceTime(now)).toBe(START_MS + 500);
});
