import { expect, it } from 'vitest';
import type { Cluster } from '../../../../src/rooms/library/index.ts';
import { APP, Scene } from '../../../support/interrupted/scene.ts';

const read = (room: Cluster) => room.get('first');

function loadView(room: Cluster): Promise<void> {
  const view = room.live({ prefix: '' });
  return new Promise((resolve) => {
    view.subscribe(() => {
      if (view.getSnapshot().entries.length > 0) resolve();
    });
  });
}

/** The tab joins, and navigates as soon as `show` resolves. Its catalog write is still in flight then. */
function afterNavigation(
  show: (room: Cluster) => Promise<unknown>,
  check: (scene: Scene, roomId: string) => Promise<void>,
): Promise<void> {
  const scene = new Scene(false);
  async function run(): Promise<void> {
    await scene.create(scene.host);
    scene.steps.onStep = ({ name }) =>
      name === 'remember a room' ? new Promise(() => undefined) : undefined;
    const room = await scene.open(scene.tab);
    await show(room);
    scene.close(scene.tab);
    scene.steps.onStep = () => undefined;
    expect(scene.browser.catalogOf(APP.app)).toEqual([]);
    await check(scene, room.roomId);
  }
  return scene.tabs.time.run(run());
}

it.each<[string, (room: Cluster) => Promise<unknown>]>([
  ['a read', read],
  ['ready()', (room) => room.ready()],
  ['a view loads', loadView],
])('a joined room opens by its id if the tab navigates right after %s', (_, show) =>
  afterNavigation(show, async ({ tab }, roomId) => {
    expect(await read(await tab.openCluster({ ...APP, roomId }))).not.toBeNull();
  }),
);

it('a joined room opens on a full disk, and is listed once there is space', () =>
  afterNavigation(read, async (scene) => {
    scene.steps.isFull = true;
    expect(await read(await scene.open(scene.tab))).not.toBeNull();
    scene.steps.isFull = false;
    expect(await scene.listedLinks()).toEqual([scene.link]);
  }));

it('deleting a room that is not listed yet leaves no secret', () =>
  afterNavigation(read, async (scene) => {
    await scene.tab.deleteCluster({ app: APP.app, invitation: scene.link });
    expect([...scene.browser.localStorage.keys()]).toEqual([]);
    expect(await scene.listedLinks()).toEqual([]);
  }));
