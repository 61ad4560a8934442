import { expect, it, onTestFinished, vi } from 'vitest';
import { TAKEN_LINK_KEY } from '../../../../src/rooms/library/api/taken-link.ts';
import type { Cluster, ClusterOptions } from '../../../../src/rooms/library/index.ts';
import type { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';
import { OPERATIONS } from '../../../support/interrupted/operations.ts';
import { Scene } from '../../../support/interrupted/scene.ts';
import { inTabs, type SimTabs } from '../../../support/sim-tabs.ts';

const OPTIONS = { app: 'test', signaling: '/signaling' };

interface Fork {
  readonly tab: SimTab;
  readonly cluster: Cluster;
  /** The room in the browser's second tab, which keeps the old room's majority. */
  readonly sibling: Cluster;
  readonly old: Pick<Cluster, 'invitation' | 'roomId'>;
  readonly host: SimTab;
  readonly successor: Cluster;
}

/** Stores a link as `takeLink` does. */
function take(tab: SimTab, link: string): void {
  tab.sessionStorage.set(TAKEN_LINK_KEY, JSON.stringify({ link }));
  // A taken link looks for its room in the real storage, of which Node warns.
  vi.stubGlobal('localStorage', undefined);
  onTestFinished(() => void vi.unstubAllGlobals());
}

async function roomAfterReload(tab: SimTab, options: Partial<ClusterOptions> = {}): Promise<string> {
  tab.closeWithGoodbye();
  return (await tab.openCluster({ ...OPTIONS, ...options })).roomId;
}

const hasSecret = (tab: SimTab, { invitation }: Cluster): boolean =>
  [...tab.sessionStorage.values()].some((value) => value.length > 20 && invitation.endsWith(value));

/** Another browser starts anew while this one sleeps. Both of this browser's tabs are then advised to join it. */
async function fork(tabs: SimTabs, { takesLink = false } = {}): Promise<Fork> {
  const [{ tab: first, cluster: sibling }, { tab: host, cluster: successor }] = await tabs.gather('AB');
  const tab = tabs.openTab(first.browser);
  if (takesLink) take(tab, tabs.invitation);
  const { cluster } = await tabs.open(tab);
  await tabs.sleep(2000);
  tab.browser.sleep();
  await tabs.until(() => successor.status.advice === 'start-anew');
  await successor.startAnew();
  await successor.put('seat', 'taken');
  tab.browser.wake();
  await tabs.until(() => [cluster, sibling].every(({ status }) => status.advice === 'join-other-side'));
  await tabs.until(() => cluster.status.hasQuorum);
  return {
    tab,
    cluster,
    sibling,
    host,
    successor,
    old: { invitation: cluster.invitation, roomId: cluster.roomId },
  };
}

it.each(['stays in the old room', 'moves at the same time'])(
  'a reload keeps a tab in the room that it has joined while another tab %s',
  (other) =>
    inTabs(async (tabs) => {
      const { tab, cluster, sibling, old, successor } = await fork(tabs);
      await Promise.all([
        cluster.joinOtherSide(),
        other !== 'stays in the old room' && sibling.joinOtherSide(),
      ]);
      expect(hasSecret(tab, successor)).toBe(false);
      // A reload may load a later release, which must find the record under this key.
      expect(tab.sessionStorage.get(`tabraft/moved/test/${old.roomId}`)).toBe(successor.roomId);
      for (const options of [{ invitation: old.invitation }, { roomId: old.roomId }, {}])
        expect(await roomAfterReload(tab, options)).toBe(successor.roomId);
    })(),
);

it(
  'a page can still open the room that its tab has left, and a reload then stays there',
  inTabs(async (tabs) => {
    const { tab, cluster, old, successor } = await fork(tabs);
    await cluster.joinOtherSide();
    const { invitation } = old;
    expect(await roomAfterReload(tab)).toBe(successor.roomId);
    expect(await roomAfterReload(tab, { invitation })).toBe(successor.roomId);
    expect((await tab.openCluster({ ...OPTIONS, invitation })).roomId).toBe(old.roomId);
    expect(await roomAfterReload(tab, { invitation })).toBe(old.roomId);
  }),
);

it(
  'a takeLink() link opens the successor, unless the app names the old room or the user reopens the link',
  inTabs(async (tabs) => {
    const { tab, cluster, old, successor } = await fork(tabs, { takesLink: true });
    await cluster.joinOtherSide();
    await cluster.close();
    const { invitation } = old;
    expect((await tab.openCluster({ ...OPTIONS, invitation })).roomId).toBe(successor.roomId);
    const stored = new Map(tab.sessionStorage);
    expect((await tab.openCluster({ ...OPTIONS, ...old })).roomId).toBe(old.roomId);
    for (const [key, value] of stored) tab.sessionStorage.set(key, value);
    take(tab, invitation);
    expect(await roomAfterReload(tab, { invitation })).toBe(old.roomId);
  }),
);

it(
  'leaving the joined room after a reload clears the old link and its redirect',
  inTabs(async (tabs) => {
    const { tab, cluster, old } = await fork(tabs, { takesLink: true });
    await cluster.joinOtherSide();
    tab.closeWithGoodbye();
    const reloaded = await tab.openCluster({ ...OPTIONS, invitation: old.invitation });
    await reloaded.ready();
    await reloaded.leave();
    expect(tab.sessionStorage.has(TAKEN_LINK_KEY)).toBe(false);
    expect(await roomAfterReload(tab, { invitation: old.invitation })).toBe(old.roomId);
  }),
);

it(
  'moving to a successor does not replace a room that the page opened later',
  inTabs(async (tabs) => {
    const { tab, cluster, old, successor } = await fork(tabs);
    const later = await tab.createCluster(OPTIONS);
    await cluster.joinOtherSide();
    expect(await roomAfterReload(tab)).toBe(later.roomId);
    expect((await tab.openCluster({ ...OPTIONS, roomId: old.roomId })).roomId).toBe(successor.roomId);
  }),
);

it(
  'an old link redirects through several successors, even if the browser forgot the intermediate room',
  inTabs(async (tabs) => {
    const { tab, cluster, sibling, old, host } = await fork(tabs);
    await cluster.joinOtherSide();
    await sibling.close();
    const between = cluster.invitation;
    host.close();
    await tabs.until(() => cluster.status.advice === 'start-anew');
    await cluster.startAnew();
    expect([old.invitation, between]).not.toContain(cluster.invitation);
    const { browser } = tab;
    browser.setCatalog(
      'test',
      browser.catalogOf('test').filter(({ secret }) => !between.endsWith(secret)),
    );
    expect(await roomAfterReload(tab, { invitation: old.invitation })).toBe(cluster.roomId);
  }),
);

/** The tab starts anew, and its disk fills up just before the catalog would list the successor. */
function afterUnlistedMove(check: (scene: Scene, successor: Cluster) => Promise<void>): Promise<void> {
  const scene = new Scene(false);
  async function run(): Promise<void> {
    await OPERATIONS['startAnew()'].prepare(scene);
    scene.steps.onStep = ({ name }) => void (scene.steps.isFull ||= name === 'remember a room');
    await scene.roomOf(scene.tab).startAnew();
    scene.steps.onStep = () => undefined;
    expect(await scene.listedLinks()).toEqual([scene.link]);
    await check(scene, scene.roomOf(scene.tab));
  }
  return scene.tabs.time.run(run());
}

it('a tab keeps the successor room’s secret only until the catalog has space for it', () =>
  afterUnlistedMove(async ({ tab, tabs, steps }, successor) => {
    await tab.deleteCluster({ ...OPTIONS, invitation: `#c=${'A'.repeat(22)}` });
    expect(await roomAfterReload(tab)).toBe(successor.roomId);
    expect(hasSecret(tab, successor)).toBe(true);
    steps.isFull = false;
    expect(await roomAfterReload(tab)).toBe(successor.roomId);
    await tabs.sleep(2000);
    expect(await roomAfterReload(tab)).toBe(successor.roomId);
    expect(hasSecret(tab, successor)).toBe(false);
  }));

it.each(['this tab', 'another tab'])('a tab forgets an unlisted successor that %s deletes', (deleter) =>
  afterUnlistedMove(async ({ tab, tabs, browser }, successor) => {
    tab.closeWithGoodbye();
    const { invitation } = successor;
    await (deleter === 'this tab' ? tab : tabs.openTab(browser)).deleteCluster({ ...OPTIONS, invitation });
    expect(hasSecret(tab, successor)).toBe(deleter === 'another tab');
    expect(await roomAfterReload(tab)).not.toBe(successor.roomId);
    expect(hasSecret(tab, successor)).toBe(false);
  }),
);
