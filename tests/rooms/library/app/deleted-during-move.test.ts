import { expect, it } from 'vitest';
import { STORAGE_KEYS } from '../../../../src/shared/base/storage-keys.ts';
import { APP, Scene } from '../../../support/interrupted/scene.ts';

/** The browser lists both sides of a fork. Two of its tabs are in the old room, which has a majority. */
async function listBothSides(scene: Scene) {
  const { tabs, tab, browser, host } = scene;
  const sibling = tabs.openTab(browser);
  await scene.create(sibling);
  await scene.join(host, tab);
  await tabs.sleep(2000);
  const room = scene.roomOf(tab);
  const successor = scene.roomOf(host);
  browser.sleep();
  await tabs.until(() => successor.status.advice === 'start-anew');
  await successor.startAnew();
  await successor.put('seat', 'taken');
  browser.wake();
  await tabs.until(() => room.status.advice === 'join-other-side' && room.status.hasQuorum);
  const visit = await scene.open(tabs.openTab(browser), successor.invitation);
  await visit.ready();
  await visit.close();
  return { room, links: { old: scene.link, new: successor.invitation } };
}

it.each([
  ['old', 'new', 'remember a room'],
  ['old', 'new', 'open a replica'],
  ['new', 'old', 'open a replica'],
] as const)('deleting the %s room during joinOtherSide() keeps the %s one (%s)', (deleted, kept, step) => {
  const scene = new Scene(false);
  async function run(): Promise<void> {
    const { room, links } = await listBothSides(scene);
    const deleter = scene.tabs.openTab(scene.browser);
    const deletions: Promise<void>[] = [];
    scene.steps.onStep = ({ name }) => {
      const hasMoved = room.invitation === links.new;
      if (name !== step || hasMoved !== (step === 'open a replica')) return;
      scene.steps.onStep = () => undefined;
      // The host has abandoned the old room, so no member can take over its votes.
      const force = deleted === 'old';
      deletions.push(deleter.deleteCluster({ app: APP.app, invitation: links[deleted], force }));
      return scene.tabs.sleep(500);
    };
    await room.joinOtherSide().catch(() => undefined);
    expect(await Promise.all(deletions)).toHaveLength(1);
    await scene.tabs.sleep(10_000);
    expect(await scene.listedLinks()).toEqual([links[kept]]);
    const reopened = await deleter.openCluster({ ...APP, invitation: links[kept] });
    expect((await reopened.diagnose()).storage.wasLost).toBe(false);
    expect(await reopened.get('first', { consistency: 'local' })).not.toBeNull();
  }
  return scene.tabs.time.run(run(), 600_000);
});

it('a tab that reloads while it is leaving a deleted room does not reopen that room', () => {
  const scene = new Scene(false);
  const { tabs, tab, browser } = scene;
  async function run(): Promise<void> {
    await scene.create(scene.host);
    await scene.join(tab);
    const deleter = tabs.openTab(browser);
    const kept = await deleter.createCluster(APP);
    const leaving = new Promise<void>((resolve) => {
      scene.steps.onStep = ({ name }) =>
        name === 'delete a replica' ? new Promise(() => resolve()) : undefined;
    });
    const deleting = deleter.deleteCluster({ app: APP.app, invitation: scene.link });
    await leaving;
    scene.crash(tab);
    expect((await tab.openCluster(APP)).roomId).toBe(kept.roomId);
    await deleting;
  }
  return tabs.time.run(run(), 600_000);
});

it('deleting a room during startAnew() makes the tab forget the new room too', () => {
  const scene = new Scene(false);
  const { tabs, tab, browser } = scene;
  async function run(): Promise<void> {
    await scene.create(scene.host);
    await scene.join(tab);
    scene.close(scene.host);
    await tabs.sleep(6000);
    const deleter = tabs.openTab(browser);
    scene.steps.onStep = ({ name }) => {
      if (name !== 'create a replica') return undefined;
      scene.steps.onStep = () => undefined;
      void deleter.deleteCluster({ app: APP.app, invitation: scene.link });
      return tabs.sleep(500);
    };
    await expect(scene.roomOf(tab).startAnew()).rejects.toMatchObject({ code: 'closed' });
    await tabs.sleep(10_000);
    expect([browser.storage.members, [...browser.localStorage.keys()]]).toEqual([[], []]);
    expect(tab.sessionStorage.has(STORAGE_KEYS.tabRoom.key(APP.app))).toBe(false);
  }
  return tabs.time.run(run(), 600_000);
});
