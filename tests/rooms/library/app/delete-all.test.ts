import { expect, it } from 'vitest';
import type { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';
import { APP, backupWith, Scene } from '../../../support/interrupted/scene.ts';
import { expectSignedOut, signOut } from '../../../support/interrupted/sign-out.ts';

const CLOSED = { code: 'closed', outcome: 'failed' };

/** `second` is another tab of the browser that signs out. */
function inScene(body: (scene: Scene, second: SimTab) => Promise<void>): () => Promise<void> {
  return () => {
    const scene = new Scene(false);
    return scene.tabs.time.run(body(scene, scene.tabs.openTab(scene.browser)), 600_000);
  };
}

/** Delays the first step of this name by a second, and signs out meanwhile. Returns the names of all steps. */
function signOutAt(scene: Scene, step: string): string[] {
  const names: string[] = [];
  scene.steps.onStep = ({ name }) => {
    const isFirst = name === step && !names.includes(step);
    names.push(name);
    if (!isFirst) return undefined;
    scene.signingOut = signOut(scene.tab);
    return scene.tabs.sleep(1000);
  };
  return names;
}

async function expectNothingStored({ tabs, browser, links, signingOut }: Scene): Promise<void> {
  await signingOut;
  await tabs.sleep(10_000);
  expectSignedOut(browser, links);
  expect([browser.storage.members, [...browser.localStorage.keys()]]).toEqual([[], []]);
}

it(
  'signing out closes a room that another tab is still joining',
  inScene(async (scene, second) => {
    await scene.create(scene.host);
    scene.close(scene.host);
    await scene.restore(scene.tab, 'own');
    const joining = await scene.open(second);
    await signOut(scene.tab);
    expect(joining.status.phase).toBe('closed');
    await scene.open(scene.host);
    await expectNothingStored(scene);
  }),
);

it.each(['create a replica', 'write a batch', 'remember a room'])(
  'signing out aborts another tab’s restore that is slow to %s',
  (step) =>
    inScene(async (scene, second) => {
      signOutAt(scene, step);
      const restoring = second.createCluster({ ...APP, from: backupWith('private') }).then(() => 'opened');
      await expect(restoring).rejects.toMatchObject(CLOSED);
      await expectNothingStored(scene);
    })(),
);

it(
  'signing out aborts a call that has not started its node yet',
  inScene(async (scene, second) => {
    await scene.create(scene.host);
    const steps = signOutAt(scene, 'reorder the rooms');
    const opening = scene.open(second).then(() => 'opened');
    await expect(opening).rejects.toMatchObject(CLOSED);
    await expectNothingStored(scene);
    expect(steps).not.toContain('create a replica');
    expect(second.listeners).toBe(0);
  }),
);

it(
  'deleteCluster aborts a call that has not started its node yet',
  inScene(async (scene, second) => {
    await scene.create(scene.host);
    scene.steps.onStep = ({ name }) => {
      if (name !== 'reorder the rooms' || scene.signingOut !== null) return undefined;
      scene.signingOut = scene.tab.deleteCluster({ app: APP.app, invitation: scene.link });
      return scene.tabs.sleep(1000);
    };
    await expect(scene.open(second).then(() => 'opened')).rejects.toMatchObject(CLOSED);
    await expectNothingStored(scene);
  }),
);

it(
  'signing out deletes a closed room that the catalog had no space for',
  inScene(async (scene, second) => {
    await scene.create(scene.host);
    scene.steps.onStep = ({ name }) =>
      name === 'remember a room' ? Promise.reject(new Error('The disk is full.')) : undefined;
    await scene.join(second);
    scene.close(second);
    await signOut(scene.tab);
    await expectNothingStored(scene);
  }),
);

it(
  'signing out hands over the member’s vote in each open room',
  inScene(async (scene, second) => {
    const rooms = [await scene.restore(scene.tab, 'one'), await scene.restore(second, 'two')];
    const others = await Promise.all(rooms.map(({ invitation }) => scene.open(scene.host, invitation)));
    for (const room of others) await room.ready();
    await signOut(scene.tab);
    await expectNothingStored(scene);
    for (const room of others) await room.put('after', '1');
    expect(others.map(({ status }) => status.members.length)).toEqual([1, 1]);
  }),
);

it(
  'signing out affects neither another app nor a later call',
  inScene(async (scene, second) => {
    const other = { ...APP, app: 'other' };
    const open = await second.createCluster(other);
    signOutAt(scene, 'reorder the rooms');
    const opening = await second.createCluster(other);
    await signOut(scene.tab);
    const later = await scene.tab.createCluster(APP);
    for (const room of [open, opening, later]) await room.put('key', '1');
    expect(await second.listClusters(other)).toHaveLength(2);
  }),
);

it(
  'signing out without a majority does not wait for a handover',
  inScene(async (scene) => {
    await scene.create(scene.host);
    await scene.join(scene.tab);
    scene.close(scene.host);
    await scene.tabs.sleep(6000);
    const startedAt = scene.tab.page.now();
    await signOut(scene.tab);
    expect(scene.tab.page.now() - startedAt).toBeLessThan(1000);
  }),
);

it(
  'a slow, aborted open call does not delete a room that was reopened after the sign-out',
  inScene(async (scene, second) => {
    await scene.create(scene.host);
    signOutAt(scene, 'reorder the rooms');
    const refused = expect(scene.open(second)).rejects.toMatchObject(CLOSED);
    await scene.tabs.until(() => scene.signingOut !== null);
    await scene.signingOut;
    const later = await scene.open(scene.tab);
    await refused;
    await scene.tabs.sleep(10_000);
    expect(scene.browser.storage.members).toHaveLength(1);
    expect(await scene.listedLinks()).toEqual([scene.link]);
    await later.put('after', '1');
  }),
);

it(
  'a call that has just started does not delete a room reopened right after the sign-out',
  inScene(async (scene, second) => {
    await scene.create(scene.host);
    const refused = expect(scene.open(second)).rejects.toMatchObject(CLOSED);
    await signOut(scene.tab);
    const later = await scene.open(scene.tab);
    await refused;
    await scene.tabs.sleep(10_000);
    expect(scene.browser.storage.members).toHaveLength(1);
    await later.put('after', '1');
  }),
);

it(
  'signing out erases the id in a room that the browser has left',
  inScene(async (scene) => {
    await scene.create(scene.host);
    await scene.join(scene.tab);
    await scene.roomOf(scene.tab).leave();
    await signOut(scene.tab);
    await expectNothingStored(scene);
    expect(scene.browser.selfIds.size).toBe(0);
  }),
);

it(
  'a call that begins during a sign-out waits for it, and keeps its room',
  inScene(async (scene, second) => {
    await scene.create(scene.tab);
    const signingOut = signOut(scene.tab);
    const later = await second.openCluster(APP);
    await later.put('after', '1');
    await signingOut;
    expect(await later.get('first')).toBeNull();
    expect(await scene.listedLinks()).toEqual([later.invitation]);
  }),
);

it(
  'a call fails with advice while a signing-out tab stays frozen, and works once that tab is closed',
  inScene(async (scene, second) => {
    await scene.create(scene.tab);
    void signOut(scene.tab);
    scene.tab.freeze();
    await expect(second.createCluster(APP)).rejects.toMatchObject({
      code: 'not-running',
      message: expect.stringContaining('Switch to that tab, or close it.') as string,
    });
    scene.crash(scene.tab);
    await (await second.createCluster(APP)).put('after', '1');
  }),
);

it.each([
  ['deleteAllClusters', false],
  ['deleteAllClusters', true],
  ['deleteCluster', false],
  ['deleteCluster', true],
] as const)(
  'another tab finishes %s if the deleting page navigates away (another browser has the room: %s)',
  (call, isShared) =>
    inScene(async (scene, second) => {
      await scene.create(isShared ? scene.host : scene.tab);
      if (isShared) await scene.join(scene.tab);
      await scene.join(second);
      // The page unloads before it has erased anything.
      const { tab, link: invitation } = scene;
      const stopListening = tab.hook().simulated?.platform.onDeletion(() => {
        stopListening?.();
        tab.page.after(1, () => tab.closeWithGoodbye());
      });
      void (call === 'deleteCluster' ? tab.deleteCluster({ app: APP.app, invitation }) : signOut(tab));
      await expectNothingStored(scene);
    })(),
);

it.each([0, 2, 10, 30])(
  'a sign-out that returns from the back/forward cache spares what was written since (left after %i ms)',
  (leftAfterMs) =>
    inScene(async (scene, second) => {
      const { tab, tabs } = scene;
      await scene.create(scene.host);
      await scene.join(tab);
      // WebKit releases the Web Locks of a page that it caches, and resumes the page without them.
      const { locks } = scene.browser;
      const share = locks.share.bind(locks);
      const releases: (() => void)[] = [];
      locks.share = (thread, name) => {
        const release = share(thread, name);
        if (thread === tab.page) releases.push(release);
        return release;
      };
      const signingOut = signOut(tab).catch((error: unknown) => error);
      await tabs.sleep(leftAfterMs);
      tab.freeze();
      for (const release of releases) release();

      const rooms = [await second.createCluster(APP), await scene.open(second)];
      for (const room of rooms) await room.put('essay', 'finished');
      for (const room of rooms) await room.close();
      const replicas = scene.browser.storage.members;
      tab.page.thaw();
      tab.dispatch('restored');
      expect(await signingOut).toMatchObject({ code: 'not-running' });
      await tabs.sleep(10_000);
      expect(scene.browser.storage.members).toEqual(replicas);
      expect(await scene.listedLinks()).toHaveLength(2);
    })(),
);
