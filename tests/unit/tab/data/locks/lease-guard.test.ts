import { expect, it } from 'vitest';
import { LeaseGuard } from '../../../../../src/tab/data/locks/lease-guard.ts';
import { ManualClock } from '../../../../support/manual-clock.ts';

/** The test moves each clock alone, as only a faked one can without ending the lease. */
function rig() {
  const date = { ms: 0 };
  const clock = Object.assign(new ManualClock(), { deviceNow: () => date.ms, isFaked: (): boolean => true });
  const questions: number[] = [];
  const lease = new LeaseGuard(clock, (askedOn) => questions.push(askedOn));
  const holder = new AbortController();
  const hold = () => lease.guard(holder.signal, () => holder.abort('lost'));
  let hasFired = false;
  holder.signal.addEventListener('abort', () => (hasFired = true));
  return { questions, date, clock, lease, signal: holder.signal, hold, hasFired: () => hasFired };
}

it.each(['the monotonic clock', 'the date'])(
  'a lease becomes invalid a second before it expires, measured by %s alone',
  (which) => {
    const { date, clock, lease } = rig();
    const pass = (ms: number) => (which === 'the date' ? (date.ms += ms) : clock.skip(ms));
    expect(lease.isValid).toBe(false);
    lease.extend({ leftMs: 5000, endsAt: 5000 });
    pass(3999);
    expect(lease.isValid).toBe(true);
    pass(1);
    expect(lease.isValid).toBe(false);
  },
);

it('the abort event fires on the second poll that finds the lease invalid', () => {
  const { clock, lease, hold, hasFired } = rig();
  lease.extend({ leftMs: 1100, endsAt: 1e9 });
  hold();
  clock.advance(200);
  lease.extend({ leftMs: 1500, endsAt: 1e9 });
  clock.advance(799);
  expect(hasFired()).toBe(false);
  clock.advance(1);
  expect([hasFired(), clock.pendingTimers]).toEqual([true, 0]);
});

it('reading the signal of an expired lease aborts it without waiting for a poll', () => {
  const { date, lease, signal, hold } = rig();
  lease.extend({ leftMs: 5000, endsAt: 5000 });
  hold();
  signal.throwIfAborted();
  date.ms = 4000;
  expect(() => signal.throwIfAborted()).toThrow('lost');
});

it('releasing a lock stops the polling, and leaves its signal unchanged', () => {
  const { date, clock, lease, signal, hold } = rig();
  lease.extend({ leftMs: 5000, endsAt: 5000 });
  const stop = hold();
  clock.advance(500);
  stop();
  date.ms = 9000;
  expect([signal.aborted, clock.pendingTimers]).toEqual([false, 0]);
});

it('a page whose clock is ahead of its worker’s compares clocks once, then gets the full lease', () => {
  const { date, lease, questions } = rig();
  date.ms = 60_000;
  lease.extend({ leftMs: 5000, endsAt: 5000 });
  expect(lease.isValid).toBe(false);
  lease.compareDates(60_000, 0);
  date.ms += 2000;
  lease.extend({ leftMs: 5000, endsAt: 7000 });
  date.ms += 3999;
  expect(lease.isValid).toBe(true);
  date.ms += 1;
  expect([lease.isValid, questions]).toEqual([false, [60_000]]);
});

it.each([
  ['before the request', 60_000, 60_000],
  ['during the request', 2000, 60_000],
  ['during the response', 2000, 2000],
])('when page and worker compare clocks, a sleep %s ends the lease', (_, askedOn, workerDate) => {
  const { date, lease, questions } = rig();
  date.ms = askedOn;
  lease.extend({ leftMs: 5000, endsAt: 5000 });
  date.ms = 60_000;
  lease.compareDates(askedOn, workerDate);
  expect([lease.isValid, questions]).toEqual([false, [askedOn]]);
});

it('setting the clock back during a clock comparison does not hide a later sleep', () => {
  const { date, lease } = rig();
  lease.extend({ leftMs: 5000, endsAt: 5000 });
  lease.compareDates(60_000, 0);
  date.ms = 4000;
  expect(lease.isValid).toBe(false);
});

it('restoring a faked page clock does not hide a later sleep', () => {
  const { date, lease } = rig();
  date.ms = 60_000;
  lease.compareDates(60_000, 0);
  date.ms = 0;
  lease.extend({ leftMs: 5000, endsAt: 5000 });
  date.ms = 4000;
  expect(lease.isValid).toBe(false);
});

it('a lease is fresh while 2.5 seconds of it remain', () => {
  const { clock, lease } = rig();
  lease.extend({ leftMs: 3500, endsAt: 3500 });
  expect(lease.isFresh).toBe(true);
  clock.skip(1);
  expect(lease.isFresh).toBe(false);
});

it('a renewal that arrives after its end is not fresh', () => {
  const { date, lease } = rig();
  date.ms = 5000;
  lease.extend({ leftMs: 5000, endsAt: 5000 });
  expect(lease.isFresh).toBe(false);
});

it('a page asks for the date only if a renewal seems more than a second old', () => {
  const { date, lease, questions } = rig();
  for (const ageMs of [1000, 1001]) {
    date.ms = ageMs;
    lease.extend({ leftMs: 5000, endsAt: 5000 });
  }
  expect(questions).toEqual([1001]);
});

it('a worker whose date is ahead does not shorten the lease', () => {
  const { date, lease } = rig();
  lease.extend({ leftMs: 5000, endsAt: 65_000 });
  lease.compareDates(0, 60_000);
  date.ms = 63_999;
  expect(lease.isValid).toBe(true);
});

it.each([
  [1000, true],
  [1001, false],
  [-1000, true],
  [-1001, false],
])('a lease survives only a jump of the real date of up to a second (%i ms)', (jumpMs, isValid) => {
  const { date, clock, lease, questions } = rig();
  clock.isFaked = () => false;
  lease.extend({ leftMs: 5000, endsAt: 5000 });
  date.ms = jumpMs;
  expect(lease.isValid).toBe(isValid);
  expect(questions).toEqual(isValid ? [] : [jumpMs]);
});

it('after a jump of the date, a page ignores renewals and repeats its question until that is answered', () => {
  const { date, clock, lease, questions } = rig();
  const term = { leftMs: 5000, endsAt: 7000 };
  clock.isFaked = () => false;
  date.ms = 2000;
  lease.extend(term);
  lease.compareDates(0, 0);
  lease.extend(term);
  expect(lease.isValid).toBe(false);
  expect(questions).toEqual([2000, 2000, 2000]);
  lease.compareDates(2000, 2000);
  lease.extend(term);
  expect(lease.isValid).toBe(true);
});

it('reading `aborted` checks the lease without waiting for a poll', () => {
  const { date, lease, signal, hold } = rig();
  lease.extend({ leftMs: 5000, endsAt: 5000 });
  hold();
  date.ms = 4000;
  expect(signal.aborted).toBe(true);
});
