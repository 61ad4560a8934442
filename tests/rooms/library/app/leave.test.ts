import { expect, it } from 'vitest';
import { APP_DEFAULTS } from '../../../../src/shared/config/node-config.ts';
import type { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';
import { Scene } from '../../../support/interrupted/scene.ts';

function inScene(hasSecondTab: boolean, test: (scene: Scene) => Promise<void>): Promise<void> {
  const scene = new Scene(hasSecondTab);
  return scene.tabs.time.run(test(scene));
}

it.each(['delete a replica', 'forget a room'])(
  'the room stays listed if another tab joins while leave() is about to %s',
  (step) =>
    inScene(false, async (scene) => {
      await scene.create(scene.host);
      await scene.join(scene.tab);
      const late = scene.tabs.openTab(scene.browser);
      const joins: Promise<void>[] = [];
      scene.steps.onStep = ({ name }) => {
        if (name !== step) return undefined;
        // The joining tab waits if `leave()` holds the room's deletion lock.
        joins.push(scene.join(late));
        return Promise.race([...joins, scene.tabs.sleep(4000)]);
      };
      await scene.roomOf(scene.tab).leave();
      expect(await Promise.all(joins)).toHaveLength(1);
      await scene.roomOf(late).put('late', '1');
      expect(await scene.listedLinks()).toEqual([scene.link]);
    }),
);

it('the browser forgets a room that all of its tabs leave at once', () =>
  inScene(true, async (scene) => {
    await scene.create(scene.host);
    await scene.join(...scene.ownTabs);
    await Promise.all(scene.ownRooms.map((room) => room.leave()));
    expect([scene.browser.storage.members, await scene.listedLinks()]).toEqual([[], []]);
  }));

it('leave() right after a rejoin also deletes the removed replica', () =>
  inScene(false, async (scene) => {
    const { tabs, tab, host } = scene;
    tabs.options.config = { ...APP_DEFAULTS, timing: { ...APP_DEFAULTS.timing, removeLearnerMs: 5000 } };
    await scene.create(host);
    await scene.join(tab);
    scene.close(tab);
    await tabs.until(() => scene.roomOf(host).status.members.length === 1);
    const room = await scene.open(tab);
    await room.ready();
    await room.leave();
    expect([scene.browser.storage.members, await scene.listedLinks()]).toEqual([[], []]);
  }));

it('a tab that was frozen while its browser left lists the room again when it rejoins', () =>
  inScene(true, async (scene) => {
    await scene.create(scene.host);
    await scene.join(...scene.ownTabs);
    const [leaving, frozen] = scene.ownTabs as [SimTab, SimTab];
    const resume = frozen.freeze();
    await scene.tabs.until(() => scene.browser.storage.members.length === 1);
    await scene.roomOf(leaving).leave();
    expect(await scene.listedLinks()).toEqual([]);
    resume();
    await scene.roomOf(frozen).put('late', '1', { timeoutMs: 30_000 });
    expect(await scene.listedLinks()).toEqual([scene.link]);
  }));
