import { describe, expect, it } from 'vitest';
import type { MemberId } from '../../../../src/core/common/ids.ts';
import { dueAt } from '../../../../src/shared/base/deadline.ts';
import { entryAt } from '../../../support/entry-context.ts';
import { SubscriptionsRig } from './subscriptions-rig.ts';

it('the page can wake its node, have it supply a member, and arm its watchdog', () => {
  const { clock, replica, subscriptions, events } = new SubscriptionsRig();
  subscriptions.handle({ type: 'wake' });
  expect(replica.driver.supply).not.toHaveBeenCalled();
  subscriptions.handle({ type: 'supply', member: 'B' as MemberId });
  subscriptions.handle({ type: 'watchdog', instructions: [{ op: 'SET', key: 'a', val: null }] });
  clock.advance(2000);
  expect(replica.driver.wake).toHaveBeenCalledOnce();
  expect(replica.driver.supply).toHaveBeenCalledExactlyOnceWith('B');
  expect(replica.sideSession.command).toHaveBeenCalledOnce();
  expect(events).toEqual([]);
});

it('transfer progress reaches the page, and extends only default timeouts', () => {
  const { clock, subscriptions, events } = new SubscriptionsRig();
  const startedAt = clock.now();
  const sliding = subscriptions.timeoutOf(300, 500);
  expect(dueAt(sliding)).toBe(startedAt + 300);
  clock.advance(100);
  subscriptions.onProgress(startedAt);
  expect([dueAt(sliding), events]).toEqual([startedAt + 600, [{ type: 'progress' }]]);
  expect(subscriptions.timeoutOf(300, 0)).toBe(300);
});

describe('a page that holds a lock and has taken its signal', () => {
  const WISH = { mode: 'exclusive', ifAvailable: false, steal: false } as const;

  /** `owners` are the sessions in the lock's queue. This tab's session is 5. */
  function holding(owners = [5, 6]) {
    const rig = new SubscriptionsRig();
    for (const [at, owner] of owners.entries())
      rig.replica.values.transact([{ op: 'LOCK', key: 'job', owner, ...WISH }], entryAt(3 + at));
    rig.subscriptions.handle({ type: 'lock', id: 3, name: 'job', wish: WISH, timeoutMs: 70 });
    rig.subscriptions.handle({ type: 'abortable', lock: 3, name: 'job' });
    const renew = (leftMs: number): void => rig.replica.lease.onTerm({ leftMs, endsAt: 1 }, 5);
    return Object.assign(rig, { renew });
  }
  const lease = (leftMs: number) => ({ type: 'lease', session: 5, term: { leftMs, endsAt: 1 } });

  it.each([
    ['no tab', [5]],
    ['only this tab', [5, 5]],
    ['only this tab, behind another holder,', [6, 5]],
  ])('need not confirm renewals while %s waits', (_, owners) => {
    const { clock, events, renew } = holding(owners);
    renew(9000);
    renew(8000);
    expect([events, clock.pendingTimers]).toEqual([[lease(9000), lease(8000)], 0]);
  });

  it('loses the lock at the end of a term that it has not confirmed, and can still release it', () => {
    const { clock, events, release, renew, subscriptions } = holding();
    renew(9000);
    clock.advance(8999);
    expect(events.splice(0)).toEqual([{ ...lease(9000), needsReceipt: true }]);
    clock.advance(1);
    expect(release).toHaveBeenCalledOnce();
    renew(9000);
    subscriptions.handle({ type: 'release', id: 3 });
    for (const [onReleased] of release.mock.calls) onReleased();
    const reason: unknown = expect.stringContaining('did not respond while another tab was waiting');
    expect(events).toEqual([
      { type: 'lost', id: 3, failure: { outcome: 'failed', code: 'session-expired', reason } },
      lease(9000),
      { type: 'released', id: 3 },
    ]);
  });

  it('keeps the lock if it confirms the term, and then gets what remains of the newest term', () => {
    const { clock, events, release, renew, subscriptions } = holding();
    for (const leftMs of [1000, 2000, 3000]) renew(leftMs);
    clock.advance(400);
    subscriptions.handle({ type: 'receipt' });
    subscriptions.handle({ type: 'receipt' });
    clock.advance(10_000);
    expect(events).toEqual([1000, 2600].map((leftMs) => ({ ...lease(leftMs), needsReceipt: true })));
    expect(release).not.toHaveBeenCalled();
  });

  it('gets a withheld term before the date that it has asked for', () => {
    const { events, renew, replica, subscriptions } = holding();
    for (const leftMs of [1000, 2000]) renew(leftMs);
    subscriptions.handle({ type: 'date', askedOn: 42 });
    expect(events.slice(1)).toMatchObject([lease(2000), { type: 'date', askedOn: 42, date: 777 }]);
    expect(replica.calls.read).not.toHaveBeenCalled();
  });

  it('does not lose the lock after it has released it', () => {
    const { clock, events, renew, subscriptions } = holding();
    renew(1000);
    subscriptions.handle({ type: 'release', id: 3 });
    clock.advance(1000);
    expect(events.map(({ type }) => type)).toEqual(['lease']);
  });

  it('leaves no timer when its node closes', () => {
    const { clock, renew, subscriptions } = holding();
    renew(1000);
    subscriptions.close();
    expect(clock.pendingTimers).toBe(0);
  });
});
