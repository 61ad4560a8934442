import { expect, it } from 'vitest';
import { TabFaults } from '../../../src/rooms/devtools/faults/tab-faults.ts';
import { targetOf } from '../../../src/rooms/devtools/room/target.ts';
import { visit } from '../../support/sim-guests.ts';
import { inTabs, type SimTabs } from '../../support/sim-tabs.ts';

function faultsOf(room: unknown): TabFaults {
  const target = targetOf(room);
  return new TabFaults(target, target.seam.clock, () => undefined);
}

async function virtualMs({ time: { scheduler } }: SimTabs, call: Promise<unknown>): Promise<number> {
  const startedAt = scheduler.now;
  await call;
  return scheduler.now - startedAt;
}

it.each(['ABC', 'AAA'] as const)(
  'an offline leader among %s stays cut off across a node restart, and catches up once online',
  (letters) =>
    inTabs(async (tabs) => {
      const [a, b] = await tabs.gather(letters);
      const heard: unknown[] = [];
      const channels = [a, b].map(({ cluster }) => cluster.channel('chat'));
      for (const channel of channels) channel.subscribe(({ value }) => heard.push(value));
      const faults = faultsOf(a.cluster);
      faults.set({ isOffline: true });
      await tabs.until(() => faults.isConfirmed && a.cluster.status.phase === 'no-quorum');
      for (const channel of channels) channel.send('offline');
      await b.cluster.put('key', 'new', { timeoutMs: 30_000 });
      const { seam } = targetOf(a.cluster);
      const page = seam.page();
      const resume = a.tab.freeze();
      await tabs.sleep(1000);
      resume();
      await tabs.sleep(10_000);
      expect([page, null]).not.toContain(seam.page());
      expect(await a.cluster.get('key', { consistency: 'local' })).toBeNull();

      faults.heal();
      await a.cluster.ready();
      expect(await a.cluster.get('key')).toMatchObject({ value: 'new' });
      for (const channel of channels) channel.send('online');
      await tabs.until(() => heard.length >= 2);
      expect(heard).toEqual(['online', 'online']);
    })(),
);

it(
  'a delay applies in both directions, and loss drops some messages but no write',
  inTabs(async (tabs) => {
    const [a, b] = await tabs.gather('AB');
    const faults = faultsOf(b.cluster);
    faults.set({ delayMs: 500 });
    await tabs.until(() => faults.isConfirmed);
    expect(await virtualMs(tabs, b.cluster.get('key'))).toBeGreaterThanOrEqual(1000);

    faults.set({ delayMs: 0, loss: 0.2 });
    let heard = 0;
    a.cluster.channel('chat').subscribe(() => (heard += 1));
    for (let count = 0; count < 40; count += 1) {
      b.cluster.channel('chat').send(count);
      await b.cluster.put('key', 'value', { timeoutMs: 60_000 });
    }
    expect(heard).toBeGreaterThan(20);
    expect(heard).toBeLessThan(40);
    faults.heal();
    await b.cluster.ready();
    expect(await b.cluster.get('key')).toMatchObject({ version: 40 });
    expect(await virtualMs(tabs, b.cluster.get('key'))).toBeLessThan(200);
  }),
);

it(
  'removing a delay delivers the node’s delayed messages, so a call needs no retry',
  inTabs(async (tabs) => {
    const [, { cluster }] = await tabs.gather('AB');
    const roundTripMs = await virtualMs(tabs, cluster.get('key'));
    const faults = faultsOf(cluster);
    faults.set({ delayMs: 5000 });
    await tabs.until(() => faults.isConfirmed);
    const reading = cluster.get('key');
    await tabs.sleep(20);
    faults.heal();
    expect(await virtualMs(tabs, reading)).toBeLessThan(roundTripMs + 50);
  }),
);

it.each(['guest', 'member'])('faults set on the %s affect the connection between guest and member', (side) =>
  inTabs(async (tabs) => {
    const [{ cluster }] = await tabs.gather('A');
    const link = await cluster.invite({ read: [''] });
    const { guest } = await visit(tabs, link);
    const view = guest.live({ key: 'key' });
    await guest.ready();
    const faults = faultsOf(side === 'guest' ? guest : cluster);
    faults.set({ isOffline: true });
    await cluster.put('key', '1');
    await tabs.sleep(60_000);
    expect([guest.status.hasQuorum, view.getSnapshot().entries]).toEqual([false, []]);

    faults.set({ isOffline: false, delayMs: 500, loss: 0.2 });
    await tabs.until(() => view.getSnapshot().entries.length === 1);
    expect(await virtualMs(tabs, guest.get('key'))).toBeGreaterThanOrEqual(1000);
    await cluster.revoke(link);
    await tabs.until(() => guest.status.phase === 'revoked');
  })(),
);

it.each(['guest', 'member', 'follower'])('lowering a delay on the %s takes effect at once', (side) =>
  inTabs(async (tabs) => {
    const [{ cluster }, follower] = await tabs.gather('AB');
    const { guest } = await visit(tabs, await cluster.invite({ read: [''] }));
    await guest.ready();
    const rooms = { guest: [guest], member: [cluster, follower.cluster], follower: [follower.cluster] };
    const faults = rooms[side as keyof typeof rooms].map(faultsOf);
    for (const one of faults) one.set({ delayMs: 30_000 });
    await tabs.until(() => faults.every(({ isConfirmed }) => isConfirmed));
    const reading = side === 'follower' ? follower.cluster.get('key') : guest.get('key');
    await tabs.sleep(100);
    for (const one of faults) one.set({ delayMs: 10 });
    expect(await virtualMs(tabs, reading)).toBeLessThan(500);
  })(),
);
