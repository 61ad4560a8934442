import { expect, it, vi } from 'vitest';
import { Rollbacks } from '../../../../src/rooms/library/rollbacks/rollbacks.ts';
import { APP, backupWith, Scene } from '../../../support/interrupted/scene.ts';

function inScene(body: (scene: Scene) => Promise<void>): () => Promise<void> {
  return () => {
    const scene = new Scene(true);
    return scene.tabs.time.run(body(scene), 600_000);
  };
}

/** The tab crashes after it has stored a restored room, and before the catalog lists it. */
async function interruptRestore(scene: Scene): Promise<void> {
  await new Promise<void>((resolve) => {
    scene.steps.onStep = ({ name }) =>
      name === 'remember a room' ? new Promise(() => resolve()) : undefined;
    void scene.tab.createCluster({ ...APP, from: backupWith('private') });
  });
  scene.crash(scene.tab);
  scene.steps.onStep = () => undefined;
}

const deleteRoom = ({ tab }: Scene, invitation: string): Promise<void> =>
  tab.deleteCluster({ app: APP.app, invitation });

it(
  'deleting the last listed room also deletes a room whose creation was interrupted',
  inScene(async (scene) => {
    await interruptRestore(scene);
    const first = await scene.tab.createCluster(APP);
    const second = await scene.tab.createCluster(APP);
    expect(await scene.listedLinks()).toHaveLength(2);
    await deleteRoom(scene, first.invitation);
    expect(scene.browser.storage.members).toHaveLength(2);
    await deleteRoom(scene, second.invitation);
    expect(scene.browser.storage.members).toEqual([]);
    expect([...scene.browser.localStorage.keys()]).toEqual([]);
  }),
);

it(
  'a room that another tab is joining is not deleted with the last listed one',
  inScene(async (scene) => {
    await scene.create(scene.host);
    scene.close(scene.host);
    const joining = await scene.open(scene.tabs.openTab(scene.browser));
    await deleteRoom(scene, (await scene.tab.createCluster(APP)).invitation);
    expect(scene.browser.storage.members).toHaveLength(1);
    await scene.open(scene.host);
    expect(await joining.get('first')).not.toBeNull();
  }),
);

it(
  'a joined room that waits for its catalog entry is not deleted with another room',
  inScene(async (scene) => {
    await scene.create(scene.host);
    const own = await scene.tab.createCluster(APP);
    scene.steps.onStep = ({ name }) =>
      name === 'remember a room' ? new Promise(() => undefined) : undefined;
    await scene.join(scene.tab);
    scene.close(scene.tab);
    scene.steps.onStep = () => undefined;
    await deleteRoom(scene, own.invitation);
    expect([await scene.listedLinks(), scene.browser.storage.members.length]).toEqual([[scene.link], 1]);
  }),
);

it(
  'signing out deletes a predecessor whose successor the browser has left',
  inScene(async (scene) => {
    await scene.create(scene.host);
    await scene.join(scene.tab, scene.other);
    await scene.tabs.until(() => scene.roomOf(scene.tab).status.role === 'follower');
    scene.crash(scene.host, scene.other);
    const room = scene.roomOf(scene.tab);
    await scene.tabs.until(() => room.status.advice === 'start-anew');
    await room.startAnew();
    await (await scene.open(scene.tabs.openTab(), room.invitation)).ready();
    await room.leave();
    expect([await scene.listedLinks(), scene.browser.storage.members.length]).toEqual([[], 1]);
    await deleteRoom(scene, (await scene.tab.createCluster(APP)).invitation);
    expect([scene.browser.catalogOf(APP.app), scene.browser.storage.members]).toEqual([[], []]);
  }),
);

it(
  'a room that gets listed during the deletion of hidden rooms is kept',
  inScene(async (scene) => {
    await scene.create(scene.host);
    scene.close(scene.host);
    await interruptRestore(scene);
    const other = scene.tabs.openTab(scene.browser);
    const joining = await scene.open(other);
    const own = await scene.tab.createCluster(APP);
    await own.close();

    // The other tab joins, writes and closes while the second room, the interrupted restore, is being erased.
    const erase = vi.spyOn(Rollbacks.prototype, 'erase');
    erase.mockResolvedValueOnce().mockImplementationOnce(async () => {
      await scene.open(scene.host);
      await joining.put('seat', 'taken');
      await joining.close();
    });
    await deleteRoom(scene, own.invitation).finally(() => erase.mockRestore());
    expect([await scene.listedLinks(), scene.browser.storage.members.length]).toEqual([[scene.link], 1]);
  }),
);

it(
  'a tab does not store the secret of a room that it has yet to join',
  inScene(async (scene) => {
    await scene.create(scene.host);
    scene.close(scene.host);
    await scene.open(scene.tab);
    await scene.tabs.sleep(10_000);
    expect([...scene.tab.sessionStorage.values()].join()).not.toContain(scene.link.slice('#c='.length));
  }),
);
