import { expect, it, vi } from 'vitest';
import { KeyValueMachine } from '../../../../src/core/kv/machine.ts';
import { FIRST_CLUSTER_VERSION, CLUSTER_VERSION } from '../../../../src/core/common/cluster-version.ts';
import type { NodeEvent, WatchScope } from '../../../../src/node/contract/contract.ts';
import type { Replica } from '../../../../src/node/replica/replica.ts';
import { Subscriptions } from '../../../../src/node/operations/subscriptions.ts';
import type { HeldLocks, Release } from '../../../../src/node/calls/held-locks.ts';
import type { OnRead } from '../../../../src/node/calls/ordered-reads.ts';
import { NOT_HANDED_OVER } from '../../../../src/node/session/session.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

function rig({ level = CLUSTER_VERSION, isJoining = false } = {}) {
  const clock = new ManualClock();
  const values = new KeyValueMachine();
  values.upgrade(FIRST_CLUSTER_VERSION, level, 1);
  const release = vi.fn<Release>();
  const replica = {
    values,
    lease: {},
    raft: { membership: { isRemoved: false } },
    driver: { stoppedReason: null as string | null, request: vi.fn() },
    calls: { read: vi.fn<(timeoutMs: number, done: OnRead) => void>() },
    locks: { request: vi.fn<HeldLocks['request']>(() => release) },
  };
  const subscriptions = new Subscriptions(replica as unknown as Replica, clock, () => isJoining);
  const events: NodeEvent[] = [];
  subscriptions.post = (event) => events.push(event);
  const watch = (scope: WatchScope, isResumed: boolean) => {
    const port = { onmessage: null as unknown, postMessage: vi.fn() };
    subscriptions.handle({ type: 'watch', scope, isResumed, port: port as unknown as MessagePort });
    return () => port.onmessage !== null;
  };
  const respond = (failure: Parameters<OnRead>[0]) => replica.calls.read.mock.lastCall?.[1](failure);
  return { clock, replica, release, subscriptions, events, watch, answer: respond };
}

it('lock events reach the page while the node runs, and a release is confirmed once', () => {
  const { replica, release, subscriptions, events } = rig();
  const wish = { mode: 'shared', ifAvailable: true, steal: false } as const;
  subscriptions.handle({ type: 'lock', id: 3, name: 'job', wish, timeoutMs: 70 });
  expect(replica.locks.request).toHaveBeenCalledWith('job', wish, 70, expect.any(Function));
  const notify = (token: number) => replica.locks.request.mock.lastCall?.[3]({ type: 'granted', token });
  notify(1);
  replica.raft.membership.isRemoved = true;
  notify(2);
  replica.raft.membership.isRemoved = false;
  replica.driver.stoppedReason = 'stopped';
  notify(3);
  for (const id of [3, 3]) subscriptions.handle({ type: 'release', id });
  for (const [done] of release.mock.calls) done();
  expect(events).toEqual([
    { type: 'granted', id: 3, token: 1 },
    { type: 'released', id: 3 },
  ]);
});

it('a watch from a revision needs no majority', () => {
  const { replica, watch } = rig();
  expect([watch({ key: 'a', from: 2 }, true)(), replica.calls.read.mock.calls]).toEqual([true, []]);
});

it('a reader that flags stale data falls back to the local replica after one second', () => {
  const { clock, replica, watch, answer } = rig();
  const isFed = watch({ key: 'a', standing: 'unconfirmed' }, false);
  expect(isFed()).toBe(false);
  answer(NOT_HANDED_OVER);
  clock.advance(1000);
  expect([isFed(), replica.calls.read.mock.calls.map(([timeoutMs]) => timeoutMs)]).toEqual([true, [1000]]);
});

it.each([
  ['that cannot flag stale data', {}, {}, false],
  ['that is resumed', {}, { standing: 'unconfirmed' } as const, true],
  ['on a joining node', { isJoining: true }, { standing: 'unconfirmed' } as const, false],
  ['from a revision that the node cannot know yet', { level: FIRST_CLUSTER_VERSION }, { from: 2 }, false],
])('a watch %s retries its quorum read until it succeeds', (_, options, scope, isResumed) => {
  const { clock, replica, watch, answer } = rig(options);
  const isFed = watch({ key: 'a', ...scope }, isResumed);
  answer(NOT_HANDED_OVER);
  clock.advance(100);
  expect([isFed(), replica.calls.read.mock.calls.length]).toEqual([false, 2]);
  answer(null);
  expect(isFed()).toBe(true);
});

it('a stopped node sends no watch updates', () => {
  const { clock, replica, watch, answer } = rig();
  const isFed = watch({ key: 'a' }, false);
  replica.driver.stoppedReason = 'stopped';
  answer(NOT_HANDED_OVER);
  expect([isFed(), clock.pendingTimers]).toEqual([false, 0]);
});

it('a waiting watch’s read timeout grows to at most 30 seconds', () => {
  const { clock, replica, watch, answer } = rig({ isJoining: true });
  watch({ key: 'a', standing: 'unconfirmed' }, false);
  for (let failures = 0; failures < 6; failures += 1) {
    answer(NOT_HANDED_OVER);
    clock.advance(100);
  }
  const seconds = replica.calls.read.mock.calls.map(([timeoutMs]) => timeoutMs / 1000);
  expect(seconds).toEqual([1, 2, 4, 8, 16, 30, 30]);
});

it.each([
  ['an open', true],
  ['no closed', false],
])('%s node sends data to a view as soon as it has a replica', (_, isOpen) => {
  const { replica, subscriptions, watch } = rig({ level: FIRST_CLUSTER_VERSION });
  const isFed = watch({ key: 'a', standing: 'early' }, false);
  expect(isFed()).toBe(false);
  if (!isOpen) subscriptions.close();
  replica.values.upgrade(FIRST_CLUSTER_VERSION, CLUSTER_VERSION, 2);
  subscriptions.showEarlyCopy();
  expect(isFed()).toBe(isOpen);
});
