import { describe, expect, it, vi } from 'vitest';
import type { Guest } from '../../../../../src/rooms/library/guest.ts';
import { visit } from '../../../../support/sim-guests.ts';
import { inTabs, type SimTabs } from '../../../../support/sim-tabs.ts';

/** Returns a function that tells for how many guests each member's page sends something in the next five seconds. */
function watchLoads(tabs: SimTabs): () => Promise<number[]> {
  const served = new Map<unknown, Set<unknown>>();
  tabs.taps.onDial = (guest) => (_text, member) =>
    served.set(member, (served.get(member) ?? new Set()).add(guest));
  return async () => {
    served.clear();
    await tabs.sleep(5000);
    return [...served.values()].map(({ size }) => size);
  };
}

function phasesOf(guest: Guest<unknown>): string[] {
  const phases: string[] = [guest.status.phase];
  guest.addEventListener('change', ({ status: { phase } }) => phases.at(-1) === phase || phases.push(phase));
  return phases;
}

describe('guests', () => {
  it(
    'rebalance across members that open later, without interruption',
    inTabs(async (tabs) => {
      const loads = watchLoads(tabs);
      const { cluster } = await tabs.open();
      const link = await cluster.invite({ presence: ['people'] });
      const all = await Promise.all(Array.from({ length: 45 }, () => visit(tabs, link)));
      const phases = all.map(({ guest }) => phasesOf(guest));
      await Promise.all(all.map(({ guest }) => guest.presence('people').set(1)));
      expect(await loads()).toEqual([45]);
      await tabs.gather('bc');
      await tabs.sleep(11_000);
      const counts = await loads();
      expect(counts.map((count) => count >= 7)).toEqual([true, true, true]);
      expect(counts.reduce((sum, count) => sum + count)).toBe(45);
      expect(new Set(phases.map(String))).toEqual(new Set(['joining,ready']));
      expect(await cluster.entries({ prefix: 'people/' })).toHaveLength(45);
    }),
  );

  it.each([
    ['closes', 500],
    ['is unloaded', 500],
    ['crashes', 8000],
    ['loses its worker', 500],
  ])('move when their member %s, and a watch misses nothing', (fault, withinMs) =>
    inTabs(async (tabs) => {
      const [a, , c] = await tabs.openThree();
      const { guest } = await visit(
        tabs,
        await a.cluster.invite({ read: ['n'] }),
        tabs.openTab(c.tab.browser),
      );
      const watch = guest.watch({ key: 'n' });
      await watch.next();
      await tabs.sleep(11_000);
      expect(guest.status.path).toBe('local');
      if (fault === 'closes') void c.cluster.close();
      else if (fault === 'is unloaded') c.tab.dispatch('departing');
      else if (fault === 'crashes') c.tab.close();
      else c.tab.worker?.crash();
      const start = tabs.time.now;
      for (const value of [1, 2, 3]) await a.cluster.put('n', String(value));
      for (const value of [1, 2, 3]) expect((await watch.next()).value).toMatchObject({ value });
      expect(tabs.time.now - start).toBeLessThan(withinMs);
    })(),
  );

  it(
    'leave an isolated member, and report why they are waiting',
    inTabs(async (tabs) => {
      const [a, b, c] = await tabs.openThree();
      const link = await a.cluster.invite({ read: [''] });
      const { guest, tab } = await visit(tabs, link);
      for (const other of [a, b]) tab.browser.blocked.add(other.tab.browser);
      await guest.ready();
      const phases = phasesOf(guest);
      for (const other of [a, b]) c.tab.browser.blocked.add(other.tab.browser);
      await tabs.sleep(40_000);
      expect(phases).toEqual(['ready', 'joining', 'no-quorum']);
      tab.browser.blocked.add(c.tab.browser);
      await tabs.until(() => guest.status.message === 'No host is responding. Waiting for one.');
      tabs.links.paths.isServerDown = true;
      await tabs.until(() => guest.status.code === 'offline');
      await expect(guest.ready({ signal: AbortSignal.abort('enough') })).rejects.toBe('enough');
      tabs.links.paths.isServerDown = false;
      tab.browser.blocked.delete(a.tab.browser);
      expect(await guest.get('n', { timeoutMs: 30_000 })).toBeNull();
      tab.browser.blocked.clear();

      const direct = await visit(tabs, link, undefined, { relay: false });
      tabs.links.paths.blockDirect(direct.tab.browser);
      c.tab.close();
      await tabs.until(() => direct.guest.status.code === 'no-path');
    }),
  );
});

it(
  'a channel value arrives at most once while guests switch members',
  inTabs(
    async (tabs) => {
      const { cluster } = await tabs.open();
      const link = await cluster.invite({ channels: ['c'] });
      const all = await Promise.all(Array.from({ length: 6 }, () => visit(tabs, link)));
      await Promise.all(all.map(({ guest }) => guest.ready()));
      const heard = all.map(({ guest }) => {
        const values: unknown[] = [];
        guest.channel('c').subscribe(({ value }) => values.push(value));
        return values;
      });
      const senders = [cluster, (await tabs.open()).cluster, (await tabs.open()).cluster, all[0]?.guest];
      const channels = senders.map((sender) => sender?.channel('c'));
      for (let count = 0; count < 300; count += 1) {
        for (const [at, channel] of channels.entries()) channel?.send(`${at}/${count}`);
        await tabs.sleep(40);
      }
      for (const values of heard) {
        expect(values.length).toBeGreaterThan(800);
        expect(values).toHaveLength(new Set(values).size);
      }
      expect(heard[1]?.filter((value) => String(value).startsWith('3/')).length).toBeGreaterThan(250);
    },
    { networkMs: [5, 150] },
  ),
);

it(
  'a connected guest is notified of its revocation without the signaling server',
  inTabs(async (tabs) => {
    const { cluster } = await tabs.open();
    const link = await cluster.invite({ channels: ['c'] });
    const { guest } = await visit(tabs, link);
    await tabs.until(() => guest.status.path === 'direct');
    const phases = phasesOf(guest);
    tabs.links.paths.isServerDown = true;
    await cluster.revoke(link);
    await tabs.sleep(500);
    expect(phases).toEqual(['ready', 'revoked']);
    expect(() => guest.channel('c').send(1)).toThrow('no longer valid');
  }),
);

it(
  'an invitation that has expired for a guest stays expired if the clock is set back',
  inTabs(async (tabs) => {
    const { cluster, tab } = await tabs.open();
    const expiresAt = cluster.now() + 5000;
    const link = await cluster.invite({ expiresAt });
    const early = await visit(tabs, link);
    await early.guest.ready();
    await tabs.until(() => early.guest.status.phase === 'revoked');
    tab.crash();
    tab.browser.epochMs -= 3_600_000;
    const again = await tabs.open(tab);
    const { guest } = await visit(tabs, link);
    await expect(guest.ready()).rejects.toMatchObject({ code: 'forbidden' });
    expect(again.cluster.now()).toBeLessThan(expiresAt);
  }),
);

it(
  'a guest that switches members over a slow link keeps its presence, and then leaves the old member',
  inTabs(
    async (tabs) => {
      const loads = watchLoads(tabs);
      const { cluster } = await tabs.open();
      const link = await cluster.invite({ presence: ['people'], timeoutMs: 60_000 });
      const all = await Promise.all(Array.from({ length: 12 }, () => visit(tabs, link)));
      for (const { tab } of all) {
        tab.browser.extraDelayMs = 700;
        tab.browser.linkDelaysMs.set('server', 1050);
      }
      await Promise.all(all.map(({ guest }) => guest.presence('people').set(1)));
      const counts = new Set<number>();
      cluster.live({ prefix: 'people/' }).subscribe(({ loaded, entries }) => {
        if (loaded) counts.add(entries.length);
      });
      await tabs.gather('b');
      await tabs.sleep(60_000);
      const served = await loads();
      expect([served.length, served.reduce((sum, count) => sum + count)]).toEqual([2, 12]);
      expect([...counts]).toEqual([12]);
    },
    { networkMs: [100, 200] },
  ),
);

it.each([1350, 1400, 1450, 1500, 1750, 2900])(
  'a guest with %i ms of latency connects and stays connected',
  (oneWayMs) =>
    inTabs(
      async (tabs) => {
        const { cluster } = await tabs.open();
        const { guest } = await visit(tabs, await cluster.invite({}));
        await guest.ready();
        const phases = phasesOf(guest);
        await tabs.sleep(90_000);
        expect(phases).toEqual(['ready']);
      },
      // At about 1,400 ms, WebRTC opens just as the member gives it up. Beyond 1,700 ms, a socket takes over ten seconds.
      { networkMs: [oneWayMs, oneWayMs] },
    )(),
);

it.each([
  { writes: 5, misses: 0, values: [1, 2, 3, 4, 5] },
  { writes: 20, misses: 1, values: [20] },
])(
  'a guest evicted by a full member during $writes writes calls onMissed only if the history lacks them',
  ({ writes, misses, values }) =>
    inTabs(
      async (tabs) => {
        const { cluster } = await tabs.open();
        await cluster.put('n', '0');
        const link = await cluster.invite({ read: ['n'] });
        const otherLink = await cluster.invite({});
        const watchAsGuest = async () => {
          const { guest } = await visit(tabs, link);
          const onMissed = vi.fn();
          const watch = guest.watch({ key: 'n' }, { onMissed });
          await watch.next();
          return { guest, watch, onMissed };
        };
        const all = [await watchAsGuest(), await watchAsGuest()];
        const newcomer = await visit(tabs, otherLink);
        await newcomer.guest.ready();
        await tabs.sleep(200);
        const dropped = all.find(({ guest }) => guest.status.phase !== 'ready') ?? expect.unreachable();
        for (let value = 1; value <= writes; value += 1) await cluster.put('n', String(value));
        await newcomer.guest.close();
        for (const value of values) expect((await dropped.watch.next()).value).toMatchObject({ value });
        for (const each of all) expect(each.onMissed).toHaveBeenCalledTimes(each === dropped ? misses : 0);
      },
      { limits: { guestTabs: 2, historyChanges: 13 } },
    )(),
);
