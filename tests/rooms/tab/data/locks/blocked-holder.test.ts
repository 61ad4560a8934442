import { describe, expect, it } from 'vitest';
import { BlockedHolders } from '../../../../../src/node/operations/blocked-holders.ts';
import type { Lock } from '../../../../../src/tab/api/types.ts';
import { partsOf } from '../../../../sim/workload/tab-parts.ts';
import { Holder } from '../../../../support/lock-holder.ts';
import { ManualClock } from '../../../../support/manual-clock.ts';
import { inTabs, type OpenTab } from '../../../../support/sim-tabs.ts';

async function holdAndPoll({ cluster }: OpenTab, name = 'job') {
  const holder = new Holder(cluster.locks, {}, name);
  const { signal } = await holder.granted;
  signal.throwIfAborted();
  return { holder, signal };
}

describe('a page with a blocked main thread', () => {
  it.each([
    ['the leader', 0, 500],
    ['a follower', 1, 500],
    ['a follower in an idle room', 1, 20_000],
  ] as const)(
    'on %s loses a contended lock whose signal it polls, and keeps its other locks',
    (_, at, quietMs) =>
      inTabs(async (tabs) => {
        const all = await tabs.openThree();
        const blocked = all[at];
        const { holder, signal } = await holdAndPoll(blocked);
        const uncontended = await holdAndPoll(blocked, 'uncontended');
        const plain = blocked.cluster.locks.request('plain', () =>
          tabs.sleep(quietMs + 30_000).then(() => 'released'),
        );
        await blocked.cluster.locks.query();
        const waiting = ['job', 'plain'].map((name) => new Holder(all[2].cluster.locks, {}, name));
        await tabs.sleep(quietMs);

        blocked.tab.page.freeze();
        await tabs.sleep(13_000);
        expect(waiting.map(({ calls }) => calls.length)).toEqual([1, 0]);
        expect(signal.aborted).toBe(true);
        await tabs.sleep(12_000);
        blocked.tab.page.thaw();
        await tabs.sleep(1000);
        expect(await holder.ended).toMatchObject({ name: 'AbortError' });
        expect([await plain, await uncontended.holder.release()]).toEqual(['released', 'released']);
      })(),
  );

  it.each([
    ['hands over a lock whose signal is first checked after the dialog', true],
    ['keeps a lock whose signal only a test kit has accessed', false],
  ])('%s', (_, isHandedOver) =>
    inTabs(async (tabs) => {
      const [leader, blocked] = await tabs.gather('ab');
      const { locks } = partsOf(blocked.cluster).data;
      const signal = await new Promise<AbortSignal>((resolve) => {
        const held = locks.request('job', (lock: Lock) => {
          resolve(isHandedOver ? lock.signal : locks.signalOf(lock));
          return new Promise(() => undefined);
        });
        held.catch(() => undefined);
      });
      const next = new Holder(leader.cluster.locks);
      blocked.tab.page.freeze();
      await tabs.sleep(25_000);
      expect(next.calls.length > 0).toBe(isHandedOver);
      blocked.tab.page.thaw();
      if (!isHandedOver) await tabs.sleep(1000);
      expect(signal.aborted).toBe(isHandedOver);
    })(),
  );

  it(
    'keeps a contended lock whose signal it polls through a series of short dialogs',
    inTabs(async (tabs) => {
      const [leader, blocked] = await tabs.openThree();
      const { signal } = await holdAndPoll(blocked);
      const next = new Holder(leader.cluster.locks);
      for (let dialogs = 0; dialogs < 8; dialogs += 1) {
        await tabs.sleep(300);
        blocked.tab.page.freeze();
        await tabs.sleep(3000);
        blocked.tab.page.thaw();
        expect([signal.aborted, next.calls.length]).toEqual([false, 0]);
      }
    }),
  );
});

it('a lock is revoked after all lease periods sent to the page expire, and before the next is sent', () => {
  const clock = new ManualClock();
  const events: unknown[] = [];
  const holders: BlockedHolders = new BlockedHolders({
    clock,
    post: (event) => events.push(event.type === 'lease' && event.term.leftMs),
    isContended: () => true,
    revoke(id) {
      holders.abortable.delete(id);
      events.push('revoked');
    },
  });
  holders.onTerm({ leftMs: 9000, endsAt: 9000 }, 1);
  holders.abortable.set(1, 'job');
  holders.onTerm({ leftMs: 7000, endsAt: 7000 }, 1);
  clock.advance(5000);
  holders.onTerm({ leftMs: 9000, endsAt: 14_000 }, 1);
  clock.advance(3999);
  expect(events).toEqual([9000, 7000]);
  clock.advance(1);
  expect([events, clock.pendingTimers]).toEqual([[9000, 7000, 'revoked', 5000], 0]);
});
