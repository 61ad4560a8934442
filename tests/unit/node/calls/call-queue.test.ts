import { expect, it } from 'vitest';
import { CallQueue, type QueuedCall } from '../../../../src/node/calls/call-queue.ts';
import type { Failure } from '../../../../src/shared/base/results.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

const failure = (code: string): Failure => ({ outcome: 'failed', code, reason: '' });

/** A queue for two calls. The calls in `blocked` cannot start. */
function rig(...blockedAtFirst: string[]) {
  const clock = new ManualClock();
  const queue = new CallQueue(clock, 2, failure('timed-out'));
  const blocked = new Set(blockedAtFirst);
  const events: string[] = [];
  const add = (name: string, timeoutMs: number, onStart?: () => void): QueuedCall => {
    const call: QueuedCall = {
      timeout: timeoutMs,
      start: (leftMs) => {
        if (blocked.has(name)) return false;
        events.push(`${name} starts with ${Number(leftMs)}`);
        onStart?.();
        return true;
      },
      fail: ({ outcome, code }) => events.push(`${name} ${outcome}: ${code}`),
    };
    queue.add(call);
    return call;
  };
  return { clock, queue, blocked, events, add };
}

it('a waiting call blocks later calls, and each starts once with its remaining timeout', () => {
  const { clock, queue, blocked, events, add } = rig('b');
  add('a', 50);
  add('b', 100);
  add('c', 200);
  clock.advance(30);
  queue.resume();
  expect(events).toEqual(['a starts with 50']);
  blocked.clear();
  queue.resume();
  queue.resume();
  expect([events.slice(1), clock.pendingTimers]).toEqual([['b starts with 70', 'c starts with 170'], 0]);
});

it('a call that times out lets the next one start', () => {
  const { clock, events, add } = rig('a');
  add('a', 100);
  add('b', Infinity);
  expect(clock.pendingTimers).toBe(1);
  clock.advance(100);
  expect(events).toEqual(['a failed: timed-out', 'b starts with Infinity']);
});

it('a call does not start at its deadline, even if its timer is late', () => {
  const { clock, queue, blocked, events, add } = rig('a');
  add('a', 100);
  add('b', 101);
  clock.skip(100);
  blocked.clear();
  queue.resume();
  expect([events, clock.pendingTimers]).toEqual([['a failed: timed-out', 'b starts with 1'], 0]);
});

it('a full queue rejects only calls with a timeout', () => {
  const { queue, blocked, events, add } = rig('a');
  for (const name of 'abc') add(name, 100);
  add('d', Infinity);
  blocked.clear();
  queue.resume();
  expect(events).toEqual([
    'c failed: overloaded',
    'a starts with 100',
    'b starts with 100',
    'd starts with Infinity',
  ]);
});

it('only a call that still waits can be cancelled', () => {
  const { queue, events, add } = rig('a');
  const first = add('a', 100);
  const second = add('b', 100);
  expect([queue.cancel(first), queue.cancel(second, failure('late'))]).toEqual([true, false]);
  expect(events).toEqual(['b starts with 100']);
});

it('a call that resumes the queue while it starts does not start twice', () => {
  const { queue, blocked, events, add } = rig('a');
  add('a', 100, () => events.length < 5 && queue.resume());
  add('b', 100);
  blocked.clear();
  queue.resume();
  expect(events).toEqual(['a starts with 100', 'b starts with 100']);
});

it('calls without a timeout stay queued when the queue expires the other calls', () => {
  const { queue, blocked, events, add } = rig('a');
  add('a', Infinity);
  add('b', 100);
  queue.expire(failure('stopped'));
  blocked.clear();
  queue.resume();
  expect(events).toEqual(['b failed: stopped', 'a starts with Infinity']);
});
