import { expect, it, onTestFinished, vi } from 'vitest';
import { TabRoom } from '../../../../src/rooms/library/app/tab-room.ts';
import { TAKEN_LINK_KEY } from '../../../../src/rooms/library/api/taken-link.ts';
import type { ClusterOptions, ClusterError } from '../../../../src/rooms/library/index.ts';
import { createSecret, deriveKeys } from '../../../../src/tab/net/secret.ts';
import type { RoomPlatform } from '../../../../src/rooms/library/platform.ts';
import type { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';
import { roomIdOf } from '../../../../src/rooms/keeper/links.ts';
import { inTabs } from '../../../support/sim-tabs.ts';

const OPTIONS = { app: 'test', signaling: '/signaling' };
const UNKNOWN = { code: 'bad-invitation', message: expect.stringContaining('the room’s link') as string };

const storageOf = (tab: SimTab) => (tab.hook().simulated?.platform ?? expect.unreachable()).tabStorage;

function take(tab: SimTab, link: string): void {
  storageOf(tab).setItem(TAKEN_LINK_KEY, JSON.stringify({ link }));
  // A taken link looks for its room in the real storage, of which Node warns.
  vi.stubGlobal('localStorage', undefined);
  onTestFinished(() => void vi.unstubAllGlobals());
}

const hasLink = (tab: SimTab) => storageOf(tab).getItem(TAKEN_LINK_KEY) !== null;

/** The id of the room that the tab opens after a reload. */
async function roomAfterReload(tab: SimTab, options: Partial<ClusterOptions> = {}): Promise<string> {
  tab.closeWithGoodbye();
  return (await tab.openCluster({ ...OPTIONS, ...options })).roomId;
}

it('the library and the keeper give a room the same id', async () => {
  for (const secret of [...Array.from({ length: 50 }, createSecret), 'A'.repeat(22)])
    expect((await deriveKeys(secret, 'app')).roomId).toBe(roomIdOf(secret));
});

it(
  'a reloaded tab returns to its own room, and a new tab opens the last one',
  inTabs(async (tabs) => {
    const first = tabs.openTab();
    const work = await first.createCluster(OPTIONS);
    const home = await tabs.openTab(first.browser).createCluster(OPTIONS);
    expect(await first.listClusters(OPTIONS)).toMatchObject([
      { roomId: home.roomId },
      { roomId: work.roomId },
    ]);
    expect((await tabs.openTab(first.browser).openCluster(OPTIONS)).roomId).toBe(home.roomId);
    await first.deleteCluster({ ...OPTIONS, invitation: `#c=${'A'.repeat(22)}` });
    expect(await roomAfterReload(first)).toBe(work.roomId);
    expect(await roomAfterReload(first, { app: 'other' })).not.toBe(work.roomId);
    expect(await roomAfterReload(first, { roomId: null })).toBe(work.roomId);
    await first.deleteCluster({ ...OPTIONS, invitation: work.invitation });
    expect(await roomAfterReload(first, { roomId: '' })).toBe(home.roomId);
  }),
);

it(
  'a room id opens the room in a browser that stores it, and other browsers need the link',
  inTabs(async (tabs) => {
    const { roomId, invitation } = await tabs.openTab().createCluster(OPTIONS);
    const device = tabs.openTab();
    await expect(device.openCluster({ ...OPTIONS, roomId })).rejects.toMatchObject(UNKNOWN);
    await expect(device.openCluster({ ...OPTIONS, roomId, invitation: '#c=damaged' })).rejects.toMatchObject(
      UNKNOWN,
    );
    await expect(device.openCluster({ ...OPTIONS, roomId: 7 as never })).rejects.toThrow(
      'roomId: expected a string',
    );
    expect(await device.listClusters(OPTIONS)).toEqual([]);

    await (await device.openCluster({ ...OPTIONS, invitation })).ready();
    const later = tabs.openTab(device.browser);
    await later.createCluster(OPTIONS);
    expect(await roomAfterReload(later, { roomId })).toBe(roomId);
  }),
);

it(
  'a takeLink() link overrides roomId on first use, and later applies only to its own room',
  inTabs(async (tabs) => {
    const founder = tabs.openTab();
    const { roomId, invitation } = await founder.createCluster(OPTIONS);
    founder.closeWithGoodbye();
    const tab = tabs.openTab();
    const own = await tab.createCluster(OPTIONS);
    take(tab, invitation);
    expect(await roomAfterReload(tab, { invitation, roomId: own.roomId })).toBe(roomId);
    // The tab has reached no member, so its browser does not know the room yet.
    expect(await roomAfterReload(tab, { invitation, roomId })).toBe(roomId);
    await roomAfterReload(tab, { invitation: own.invitation });
    expect(await roomAfterReload(tab, { invitation, roomId: own.roomId })).toBe(own.roomId);
    await expect(roomAfterReload(tab, { invitation, roomId: '00000000' })).rejects.toMatchObject(UNKNOWN);
    const mixed = { ...OPTIONS, invitation, roomId: own.roomId };
    await expect(tab.deleteCluster(mixed)).rejects.toThrow('name different clusters');
  }),
);

it(
  'a room id opens the room’s successor, and self.id is stable without localStorage',
  inTabs(async (tabs) => {
    const [first, { tab, cluster }] = await tabs.gather('AB');
    const { roomId, self } = cluster;
    first.tab.close();
    await tabs.sleep(20_000);
    await cluster.startAnew();
    const successor = cluster.roomId;
    expect(successor).not.toBe(roomId);
    tab.closeWithGoodbye();
    tab.browser.localStorage.clear();
    expect(await tab.openCluster({ ...OPTIONS, roomId })).toMatchObject({ roomId: successor, self });
  }),
);

it(
  'self.id changes once the room is deleted from the browser',
  inTabs(async (tabs) => {
    const [, { tab, cluster }] = await tabs.gather('AB');
    await tab.deleteCluster({ ...OPTIONS, invitation: cluster.invitation });
    await tabs.until(() => cluster.status.phase === 'closed');
    await tabs.sleep(1000);
    expect((await tabs.open(tab)).cluster.self.id).not.toBe(cluster.self.id);
  }),
);

it(
  'a tab forgets its link when it creates a room, or when its room is left or deleted',
  inTabs(async (tabs) => {
    const [, creator, leaver, deleter, sibling] = await tabs.gather('ABCDD');
    const closed = tabs.openTab(deleter.tab.browser);
    const all = [creator.tab, leaver.tab, sibling.tab, closed];
    for (const tab of all) take(tab, tabs.invitation);
    const kept = () => all.map(hasLink);
    await closed.deleteCluster({ ...OPTIONS, invitation: `#c=${'A'.repeat(22)}` });
    expect(kept()).toEqual([true, true, true, true]);
    await creator.tab.createCluster(OPTIONS);
    await leaver.cluster.leave();
    await closed.deleteCluster({ ...OPTIONS, invitation: tabs.invitation });
    expect(kept()).toEqual([false, false, false, false]);
  }),
);

it(
  'a tab keeps its link when it leaves or deletes another room, and another app ignores it',
  inTabs(async (tabs) => {
    const { invitation } = await tabs.openTab().createCluster(OPTIONS);
    const tab = tabs.openTab();
    const left = await tab.createCluster(OPTIONS);
    const deleted = await tab.createCluster(OPTIONS);
    take(tab, invitation);
    await tab.openCluster({ ...OPTIONS, invitation });
    await left.leave();
    await tab.deleteCluster({ ...OPTIONS, invitation: deleted.invitation });
    const { roomId } = await tab.createCluster({ ...OPTIONS, app: 'other' });
    expect(await roomAfterReload(tab, { app: 'other', invitation })).toBe(roomId);
    expect(hasLink(tab)).toBe(true);
  }),
);

it(
  'leaving a room forgets the link to its predecessor',
  inTabs(async (tabs) => {
    const [first, { tab, cluster }] = await tabs.gather('AB');
    take(tab, cluster.invitation);
    first.tab.close();
    await tabs.sleep(20_000);
    await cluster.startAnew();
    tab.closeWithGoodbye();
    const successor = await tab.openCluster({ ...OPTIONS, roomId: cluster.roomId });
    await successor.ready();
    expect(hasLink(tab)).toBe(true);
    await successor.leave();
    expect(hasLink(tab)).toBe(false);
  }),
);

it(
  'a member’s page in a guest’s tab opens the browser’s own room, and never creates one',
  inTabs(async (tabs) => {
    const host = await tabs.openTab().createCluster(OPTIONS);
    const options = { ...OPTIONS, invitation: await host.invite({ read: [''] }) };
    const tab = tabs.openTab();
    take(tab, options.invitation);
    await tab.openGuest(options);
    await expect(tab.openGuest({ ...options, app: 'other' })).rejects.toThrow('another app');
    await expect(tab.openCluster(options)).rejects.toThrow('Open your link again');
    expect(await tab.listClusters(OPTIONS)).toEqual([]);
    const { roomId } = await tabs.openTab(tab.browser).createCluster(OPTIONS);
    expect(await roomAfterReload(tab, options)).toBe(roomId);
  }),
);

it.each([
  ['opens a page without a link', 'bad-invitation'],
  ['passes create: true', 'opened'],
  ['has signed out', 'opened'],
  ['opens another app', 'opened'],
  ['opens a member link', 'opened'],
  ['has its own room', 'opened'],
  ['calls createCluster', 'opened'],
] as const)('a guest browser that %s gets the result %s', (situation, expected) =>
  inTabs(async (tabs) => {
    const { browser } = tabs.openTab();
    const host = await tabs.openTab().createCluster(OPTIONS);
    const invitation = await host.invite({ read: [''] });
    const guest = await tabs.openTab(browser).openGuest({ ...OPTIONS, invitation });
    if (situation === 'has signed out') await guest.forget();
    if (situation === 'has its own room') await tabs.openTab(browser).createCluster(OPTIONS);

    const options = {
      ...OPTIONS,
      ...(situation === 'opens another app' && { app: 'other' }),
      ...(situation === 'opens a member link' && { invitation: host.invitation }),
      ...(situation === 'passes create: true' && { create: true }),
    };
    const tab = tabs.openTab(browser);
    const opening =
      situation === 'calls createCluster' ? tab.createCluster(options) : tab.openCluster(options);
    expect(
      await opening.then(
        () => 'opened',
        (error: unknown) => (error as ClusterError).code,
      ),
    ).toBe(expected);
    if (expected !== 'opened') expect(browser.storage.members).toEqual([]);
  })(),
);

it.each(['close', 'leave', 'delete'] as const)(
  'a tab returns to its first room after a later one ends by %s',
  (end) =>
    inTabs(async (tabs) => {
      const tab = tabs.openTab();
      const first = await tab.createCluster(OPTIONS);
      await tab.createCluster({ ...OPTIONS, app: 'other' });
      const second = await tab.createCluster(OPTIONS);
      const third = await tab.createCluster(OPTIONS);
      await second.close();
      await (end === 'delete'
        ? tab.deleteCluster({ ...OPTIONS, invitation: third.invitation })
        : third[end]());
      expect((await tab.listClusters(OPTIONS))[0]?.roomId).toBe(first.roomId);
      expect(await roomAfterReload(tab)).toBe(first.roomId);
    })(),
);

it(
  'a tab does not return to a room that it has closed, or that an earlier page opened',
  inTabs(async (tabs) => {
    const tab = tabs.openTab();
    await tab.createCluster(OPTIONS);
    tab.closeWithGoodbye();
    const first = await tab.createCluster(OPTIONS);
    const second = await tab.createCluster(OPTIONS);
    await first.close();
    await second.close();
    expect(await roomAfterReload(tab)).toBe(second.roomId);
  }),
);

it('an id shared by two rooms opens neither', async () => {
  const platform = {
    browserStorage: { getItem: () => null },
    tabStorage: { getItem: () => null },
    openCatalog: () => ({ list: () => Promise.resolve([{ secret: 'forged' }, { secret: 'real' }]) }),
    roomIdOf: () => Promise.resolve('00000000'),
  } as unknown as RoomPlatform;
  const chosen = new TabRoom(platform, 'test').choose({ secret: null, roomId: '00000000' });
  await expect(chosen).rejects.toMatchObject(UNKNOWN);
});

it(
  'create: false stores nothing for an uninvited visitor, and admits invited and returning members',
  inTabs(async (tabs) => {
    const tab = tabs.openTab();
    const { localStorage, selfIds } = tab.browser;
    const create = false;
    for (const invitation of ['', '#/route'])
      await expect(roomAfterReload(tab, { create, invitation })).rejects.toMatchObject({
        code: 'bad-invitation',
      });
    expect([await tab.listClusters(OPTIONS), localStorage.size, selfIds.size]).toEqual([[], 0, 0]);
    for (const create of ['no', null] as never[])
      await expect(roomAfterReload(tab, { create })).rejects.toThrow('create: expected true');

    const { invitation, roomId } = await tabs.openTab().openCluster(OPTIONS);
    await (await tab.openCluster({ ...OPTIONS, create, invitation })).put('key', 'value');
    expect(await roomAfterReload(tab, { create })).toBe(roomId);
    expect(await roomAfterReload(tabs.openTab(tab.browser), { create })).toBe(roomId);
  }),
);
