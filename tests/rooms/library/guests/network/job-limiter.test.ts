import { expect, onTestFinished, test, vi } from 'vitest';
import { JobLimiter } from '../../../../../src/rooms/library/guests/network/job-limiter.ts';
import { systemClock } from '../../../../../src/shared/base/clock.ts';

test('jobs start in order, within the concurrency and rate limits', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const turns = new JobLimiter(
    { ...systemClock, now: () => performance.now() },
    { atOnce: 2, perSecond: 1, burst: 3 },
  );
  let started = '';
  const job = (name: string) => () => void (started += name);
  const a = job('a');
  const b = job('b');
  const c = job('c');
  const d = job('d');
  const e = job('e');
  for (const each of [a, b, c, d, e]) turns.add(each);
  expect(started).toBe('ab');
  for (const each of [a, b, d]) turns.end(each);
  vi.advanceTimersByTime(999);
  expect(started).toBe('abc');
  vi.advanceTimersByTime(1);
  expect(started).toBe('abce');
});
