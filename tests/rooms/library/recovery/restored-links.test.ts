import { describe, expect, it } from 'vitest';
import type { Cluster } from '../../../../src/rooms/library/index.ts';
import type { SimBrowser } from '../../../../src/rooms/simulated-browser/device/browser.ts';
import { inTabs, type SimTabs } from '../../../support/sim-tabs.ts';

const APP = { app: 'test', signaling: '/signaling' };
const GUEST = `guest-${'a'.repeat(22)}`;
const RESTRICTED = [{ name: 'shared', read: ['menu/'], removed: [GUEST] }];
const UNRESTRICTED = [{ name: 'leaked' }, { name: 'shared', read: [''], removed: [] }];

async function createRoom(tabs: SimTabs) {
  const [ada, bob] = await tabs.gather('ab');
  for (const name of ['leaked', 'shared']) await ada.cluster.invite({ name, read: [''] });
  const from = await ada.cluster.export({ invitations: true });
  await tabs.sleep(1000);
  return { ada, bob, from };
}

async function restrict(room: Cluster): Promise<void> {
  await room.revoke(await room.invite({ name: 'leaked', read: [''] }));
  await room.revoke(await room.invite({ name: 'shared', read: ['menu/'], update: true }), { guest: GUEST });
}

async function restore(tabs: SimTabs, from: Blob, browser?: SimBrowser) {
  const tab = tabs.openTab(browser);
  return { tab, cluster: await tab.createCluster({ ...APP, from }) };
}

async function join(tabs: SimTabs, { invitation }: Cluster, browser?: SimBrowser) {
  const tab = tabs.openTab(browser);
  const cluster = await tab.openCluster({ ...APP, invitation });
  await cluster.ready();
  await tabs.sleep(3000);
  return { tab, cluster };
}

type Room = Awaited<ReturnType<typeof createRoom>>;

/** Each function restricts the links, closes the room, and returns a browser that knows of that. */
describe.each<[string, (tabs: SimTabs, room: Room) => Promise<SimBrowser>]>([
  [
    'made them as a follower, and crashed at once',
    async (_, { ada, bob }) => {
      await restrict(bob.cluster);
      for (const { tab } of [ada, bob]) tab.crash();
      bob.tab.browser.localStorage.clear();
      return bob.tab.browser;
    },
  ],
  [
    'has them only in localStorage',
    async (_, { ada, bob }) => {
      await restrict(bob.cluster);
      for (const { tab } of [ada, bob]) tab.crash();
      bob.tab.browser.storage.records.clear();
      return bob.tab.browser;
    },
  ],
  [
    'was closed, and has caught up',
    async (tabs, { ada, bob }) => {
      bob.tab.closeWithGoodbye();
      await restrict(ada.cluster);
      const returned = await join(tabs, ada.cluster, bob.tab.browser);
      for (const { tab } of [ada, returned]) tab.crash();
      bob.tab.browser.localStorage.clear();
      return bob.tab.browser;
    },
  ],
  [
    'joined the room later',
    async (tabs, { ada, bob }) => {
      await restrict(ada.cluster);
      const cleo = await join(tabs, ada.cluster);
      for (const { tab } of [ada, bob, cleo]) tab.crash();
      return cleo.tab.browser;
    },
  ],
  [
    'was a member of an earlier restore that applied them',
    async (tabs, { ada, bob, from }) => {
      await restrict(ada.cluster);
      for (const { tab } of [ada, bob]) tab.crash();
      const restored = await restore(tabs, from, ada.tab.browser);
      const cleo = await join(tabs, restored.cluster);
      for (const { tab } of [restored, cleo]) tab.crash();
      return cleo.tab.browser;
    },
  ],
])('a restore keeps the restrictions that a browser knows because it %s', (_, learn) => {
  it(
    'if that browser restores',
    inTabs(async (tabs) => {
      const room = await createRoom(tabs);
      const { cluster } = await restore(tabs, room.from, await learn(tabs, room));
      expect(await cluster.invitations()).toMatchObject(RESTRICTED);
    }),
  );

  it(
    'if that browser joins the restored room',
    inTabs(
      async (tabs) => {
        const room = await createRoom(tabs);
        const browser = await learn(tabs, room);
        // Simulated devices' dates differ by up to an hour.
        await tabs.sleep(3_600_000);
        const { cluster } = await restore(tabs, room.from);
        expect(await cluster.invitations()).toMatchObject(UNRESTRICTED);
        await join(tabs, cluster, browser);
        expect(await cluster.invitations()).toMatchObject(RESTRICTED);
      },
      undefined,
      4_000_000,
    ),
  );
});

it.each(['created', 'restored'])('a trial’s revocations do not flow back to a room that was %s', (how) =>
  inTabs(async (tabs) => {
    const { ada, bob, from } = await createRoom(tabs);
    const { browser } = ada.tab;
    const original = how === 'created' ? ada : await restore(tabs, from, browser);
    await original.cluster.revoke(await original.cluster.invite({ name: 'other' }));
    for (const { tab } of [ada, bob, original]) tab.closeWithGoodbye();
    browser.epochMs -= 60_000;
    const trial = await restore(tabs, from, browser);
    await restrict(trial.cluster);
    trial.tab.closeWithGoodbye();
    const { cluster } = await join(tabs, original.cluster, browser);
    expect(await cluster.invitations()).toMatchObject(UNRESTRICTED);
  })(),
);

it(
  'a link whose updated expiry has passed stays deleted for a browser that saw neither event',
  inTabs(async (tabs) => {
    const { ada, bob, from } = await createRoom(tabs);
    bob.tab.closeWithGoodbye();
    await ada.cluster.invite({ name: 'leaked', update: true, expiresAt: ada.cluster.now() + 1000 });
    await tabs.sleep(2000);
    await ada.cluster.invite({ name: 'deletes expired links' });
    await join(tabs, ada.cluster, bob.tab.browser);
    const { cluster } = await restore(tabs, from, bob.tab.browser);
    expect(await cluster.invitations()).toMatchObject([{ name: 'shared' }]);
  }),
);

it(
  'revocations that 2.0.0 left in localStorage become durable when the room opens',
  inTabs(async (tabs) => {
    const { ada, bob, from } = await createRoom(tabs);
    const [leaked = expect.unreachable()] = await ada.cluster.invitations();
    for (const { tab } of [ada, bob]) tab.closeWithGoodbye();
    const { browser } = bob.tab;
    const selfKey = [...browser.localStorage.keys()].find((key) => key.endsWith('/self')) ?? '';
    browser.localStorage.set(selfKey.replace(/self$/, 'revocations'), leaked.id);
    const reopened = await tabs.open(bob.tab);
    await tabs.sleep(3000);
    reopened.tab.crash();
    browser.localStorage.clear();
    const { cluster } = await restore(tabs, from, browser);
    expect(await cluster.invitations()).toMatchObject([{ name: 'shared' }]);
  }),
);

it(
  'a revocation is durable when it resolves',
  inTabs(async (tabs) => {
    const { ada, from } = await createRoom(tabs);
    await ada.cluster.revoke(await ada.cluster.invite({ name: 'leaked', read: [''] }));
    ada.tab.crash();
    ada.tab.browser.onKilled(500);
    const { cluster } = await restore(tabs, from, ada.tab.browser);
    expect(await cluster.invitations()).toMatchObject([{ name: 'shared' }]);
  }),
);

it(
  'an update is durable when it resolves',
  inTabs(async (tabs) => {
    const { ada, from } = await createRoom(tabs);
    await ada.cluster.invite({ name: 'shared', read: ['menu/'], update: true });
    ada.tab.crash();
    ada.tab.browser.onKilled(500);
    const { cluster } = await restore(tabs, from, ada.tab.browser);
    expect(await cluster.invitations()).toMatchObject([{ name: 'leaked' }, { read: ['menu/'] }]);
  }),
);

it(
  'a trial’s revocations do not flow back through a browser that has only joined the trial',
  inTabs(async (tabs) => {
    const { ada, bob, from } = await createRoom(tabs);
    for (const { tab } of [ada, bob]) tab.closeWithGoodbye();
    bob.tab.browser.epochMs = ada.tab.browser.epochMs + 60_000;
    const original = await restore(tabs, from, ada.tab.browser);
    const trial = await restore(tabs, from, bob.tab.browser);
    const cleo = await join(tabs, trial.cluster);
    await restrict(cleo.cluster);
    await join(tabs, original.cluster, cleo.tab.browser);
    expect(await original.cluster.invitations()).toMatchObject(UNRESTRICTED);
  }),
);
