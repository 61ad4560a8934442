import { afterEach, describe, expect, it, vi } from 'vitest';
import { Executor } from '../../../../src/rooms/library/actions/executor/executor.ts';
import { withActions } from '../../../../src/rooms/library/actions/index.ts';
import { GuestServer } from '../../../../src/rooms/library/guests/server/guest-server.ts';
import { add, openWith, threeWith, type Tx } from '../../../support/sim-actions.ts';
import { visitWith } from '../../../support/sim-guests.ts';
import { inTabs, type SimTabs } from '../../../support/sim-tabs.ts';

const actions = {
  add,
  later(tx: Tx, afterMs: number): number {
    tx.schedule(`secret ${afterMs}`, { at: tx.now + afterMs, action: 'add', args: ['fired'] });
    return tx.now + afterMs;
  },
};
const OLD = { version: 1, actions };
const NEW = { version: 2, actions };
const RIGHTS = { actions: ['add'] };
const RELOAD = { phase: 'ready', message: expect.stringMatching(/older version.*Reload/) as string };
const REFUSED = { code: 'older-tabs', outcome: 'failed' };

/** The laptop leads with the old version. The phone executes with the new one. */
async function deploy(tabs: SimTabs) {
  const laptop = await openWith(tabs, OLD);
  const link = await laptop.cluster.invite(RIGHTS);
  const phone = await openWith(tabs, NEW);
  await phone.run('add', 'n');
  return { laptop, phone, link, ...(await visitWith(tabs, link, NEW)) };
}

afterEach(() => vi.restoreAllMocks());

describe('a member with outdated actions', () => {
  it(
    'asks for a reload, and its guests get `older-tabs` until it has the new version',
    inTabs(async (tabs) => {
      const { laptop, phone, link, guest, run } = await deploy(tabs);
      await tabs.sleep(20_000);
      expect(laptop.cluster.status).toMatchObject(RELOAD);
      expect([phone.cluster.status.message, guest.status.message]).toEqual([null, null]);

      phone.tab.closeWithGoodbye();
      const closedAt = tabs.time.now;
      await expect(run('add', 'other')).rejects.toMatchObject({ code: 'older-tabs', outcome: 'unknown' });
      expect(tabs.time.now - closedAt).toBeLessThan(10_000);
      await tabs.sleep(1000);
      expect(guest.status).toMatchObject({ phase: 'ready', code: 'older-tabs' });
      await expect(run('add', 'n')).rejects.toMatchObject(REFUSED);
      await expect((await visitWith(tabs, link, NEW)).run('add', 'n')).rejects.toMatchObject(REFUSED);
      await expect((await visitWith(tabs, link, OLD)).run('add', 'n')).rejects.toMatchObject({
        code: 'outdated',
      });

      // On the next day, the browser has the old page in its cache.
      laptop.tab.closeWithGoodbye();
      laptop.tab.browser.epochMs += 24 * 3_600_000;
      const cached = await openWith(tabs, OLD, laptop.tab);
      await tabs.sleep(10_000);
      expect(cached.cluster.status.message).toMatch(/older version.*A reload has not helped/);
      await expect(run('add', 'n')).rejects.toMatchObject(REFUSED);

      laptop.tab.closeWithGoodbye();
      await tabs.until(() => guest.status.phase === 'waiting');
      const waiting = run('add', 'n');
      const { cluster } = await openWith(tabs, NEW, laptop.tab);
      expect(await waiting).toBe(2);
      await tabs.sleep(1000);
      expect([cluster.status.message, guest.status.message]).toEqual([null, null]);
    }),
  );

  it(
    'stops rejecting calls once an up-to-date member joins, and recovers after a hot reload',
    inTabs(async (tabs) => {
      const { laptop, phone, guest, run } = await deploy(tabs);
      phone.tab.closeWithGoodbye();
      await tabs.until(() => guest.status.code === 'older-tabs');
      await (await openWith(tabs, NEW, phone.tab)).cluster.ready();
      await tabs.sleep(300);
      expect(await run('add', 'n')).toBe(2);

      phone.tab.closeWithGoodbye();
      await tabs.until(() => guest.status.code === 'older-tabs');
      withActions(laptop.cluster, NEW);
      await tabs.sleep(1500);
      expect([laptop.cluster.status.message, await run('add', 'n')]).toEqual([null, 3]);
    }),
  );

  it(
    'does not report `older-tabs` to guests while an idle follower can take over',
    inTabs(async (tabs) => {
      const [leader, follower] = await threeWith(tabs, () => OLD);
      const phone = await openWith(tabs, NEW);
      await phone.run('add', 'n');
      await tabs.sleep(500);
      expect(follower.cluster.status).toMatchObject({ ...RELOAD, role: 'follower' });
      withActions(follower.cluster, NEW);
      const link = await phone.cluster.invite(RIGHTS);
      const { guest } = await visitWith(tabs, link, NEW, tabs.openTab(leader.tab.browser));
      const codes: unknown[] = [];
      guest.addEventListener('change', ({ status }) => codes.push(status.code));
      phone.tab.closeWithGoodbye();
      await tabs.sleep(20_000);
      expect(codes).not.toContain('older-tabs');
      const executor = { name: follower.cluster.status.name, isReachable: true };
      expect(await leader.cluster.diagnose()).toMatchObject({ actions: { executor } });
    }),
  );

  it(
    'rejects calls from guests that get no problem reports (on 0.4.0, or via a member without actions)',
    inTabs(async (tabs) => {
      vi.spyOn(GuestServer.prototype, 'setProblems').mockReturnValue();
      const { laptop, phone, link } = await deploy(tabs);
      const projector = await tabs.open();
      await tabs.sleep(5000);
      phone.tab.closeWithGoodbye();
      for (const { tab } of [laptop, projector]) {
        const { run } = await visitWith(tabs, link, NEW, tabs.openTab(tab.browser));
        await tabs.sleep(15_000);
        await expect(run('add', 'n')).rejects.toMatchObject({ code: 'older-tabs', outcome: 'unknown' });
      }
    }),
  );

  it(
    'asks for a reload after restoring a backup from the new version',
    inTabs(async (tabs) => {
      const from = await (await deploy(tabs)).phone.cluster.export();
      const options = { app: 'test', signaling: '/signaling', codec: 'json', from } as const;
      const cluster = await tabs.openTab().createCluster<unknown>(options);
      const link = await cluster.invite(RIGHTS);
      withActions(cluster, OLD);
      const { run } = await visitWith(tabs, link, NEW);
      await expect(run('add', 'n')).rejects.toMatchObject(REFUSED);
      expect(await cluster.diagnose()).toMatchObject({ ...RELOAD, actions: { executor: null } });
    }),
  );
});

describe('`diagnose()`', () => {
  it(
    'reports the executor, versions, timers and guests, but no secrets',
    inTabs(async (tabs) => {
      const { laptop, phone, link, guest } = await deploy(tabs);
      await phone.run('later', 100_000);
      await phone.run('later', 200_000);
      const firstAt = await phone.run('later', 5000);
      await tabs.sleep(1000);
      const guests = { invitations: 1, connected: [{ id: guest.self.id, tabs: 1 }] };
      expect(await phone.cluster.diagnose()).toMatchObject({
        actions: { version: 2, executor: { name: 'B', isReachable: true }, timers: { count: 3, due: 0 } },
        guests,
      });
      const { links } = await laptop.cluster.diagnose();

      phone.tab.closeWithGoodbye();
      await tabs.sleep(10_000);
      const diagnosis = await laptop.cluster.diagnose();
      expect(diagnosis.actions).toEqual({
        version: 1,
        highestVersion: 2,
        executor: { peer: links[0]?.peer, name: null, isReachable: false },
        timers: { count: 3, due: 1, firstAt },
      });
      expect(diagnosis.guests).toEqual({ ...guests, servedTabs: 1 });
      for (const secret of ['secret', link.slice(-20)])
        expect(JSON.stringify(diagnosis)).not.toContain(secret);
      await laptop.cluster.close();
      expect(await laptop.cluster.diagnose()).toMatchObject({ guests: { servedTabs: 0 } });
    }),
  );
});

it(
  'a newer guest sends its version to the executor once, and again after rejected calls, which never run',
  inTabs(async (tabs) => {
    const host = await openWith(tabs, OLD);
    await host.run('add', 'n');
    const link = await host.cluster.invite(RIGHTS);
    const onRequest = vi.spyOn(Executor.prototype, 'onRequest');
    const requests = () => onRequest.mock.calls.map(([request]) => request);
    const announcement = { version: 2, calls: [], wantsResponse: false };
    await visitWith(tabs, link, OLD);
    const { run } = await visitWith(tabs, link, NEW);
    await tabs.sleep(20_000);
    expect(requests()).toMatchObject([announcement]);

    for (let count = 0; count < 10; count += 1) await expect(run('add', 'n')).rejects.toMatchObject(REFUSED);
    await tabs.sleep(20_000);
    expect(requests()).toMatchObject([announcement, announcement]);

    await openWith(tabs, NEW);
    await tabs.sleep(10_000);
    expect(await run('add', 'n')).toBe(2);
  }),
);
