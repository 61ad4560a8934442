import { describe, expect, it } from 'vitest';
import { visit } from '../../../../support/sim-guests.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../../../support/sim-tabs.ts';

/** Returns guests that are spread over the members. `letters` is the argument of `gather`. */
async function openRoom(tabs: SimTabs, letters: string, guestCount: number) {
  const members: OpenTab[] = await tabs.gather(letters);
  const leader = members[0] ?? expect.unreachable();
  await leader.cluster.put('key', '1');
  const link = await leader.cluster.invite({ read: ['key'] });
  const visits = await Promise.all(Array.from({ length: guestCount }, () => visit(tabs, link)));
  await tabs.sleep(12_000);
  return { members, leader, guests: visits.map(({ guest }) => guest) };
}

async function durationOf(tabs: SimTabs, call: Promise<unknown>): Promise<number> {
  const start = tabs.time.now;
  await call;
  return Math.round(tabs.time.now - start);
}

describe('a guest’s read', () => {
  it.each([
    ['a follower', 'abc', 2, 500],
    ['the leader', 'abc', 0, 500],
    ['the learner in a two-member room', 'ab', 1, 500],
    // A guest may dial all three tabs in turn, which takes longer than a member's default timeout.
    ['a device with three tabs', 'aaabc', 0, 5000],
  ])('with the default timeout succeeds after %s vanishes', (_, letters, vanishing, minPauseMs) =>
    inTabs(async (tabs) => {
      const { members, guests } = await openRoom(tabs, letters, 12);
      // Traffic just before the fault makes its detection take the longest.
      await Promise.all(guests.map((guest) => guest.get('key')));
      members[vanishing]?.tab.browser.sleep();
      const reads = Array.from({ length: 10 }, async (_, second) => {
        await tabs.sleep(second * 1000);
        const entries = Promise.all(guests.map((guest) => guest.get('key')));
        return durationOf(tabs, expect(entries).resolves.toMatchObject(guests.map(() => ({ value: 1 }))));
      });
      expect(Math.max(...(await Promise.all(reads)))).toBeGreaterThan(minPauseMs);
    })(),
  );

  it(
    'times out after its own timeoutMs, after 15 s by default, and after 5 s in a known outage',
    inTabs(async (tabs) => {
      const { leader, guests } = await openRoom(tabs, 'a', 1);
      const guest = guests[0] ?? expect.unreachable();
      const untilFailed = (options?: { timeoutMs: number }): Promise<number> =>
        durationOf(tabs, expect(guest.get('key', options)).rejects.toMatchObject({ outcome: 'failed' }));
      leader.tab.browser.sleep();
      const reads = [untilFailed({ timeoutMs: 5000 }), untilFailed()];
      await tabs.until(() => guest.status.phase === 'joining');
      expect(await Promise.all([...reads, untilFailed()])).toEqual([5000, 15_000, 15_000]);
      expect(guest.status.phase).toBe('waiting');
      expect(await untilFailed()).toBe(5000);
    }),
  );
});
