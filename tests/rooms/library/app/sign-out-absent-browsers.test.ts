import { beforeAll, describe, expect, it } from 'vitest';
import { ABSENT_KEY } from '../../../../src/rooms/library/contract/room-keys.ts';
import type { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';
import { APP_DEFAULTS } from '../../../../src/shared/config/node-config.ts';
import { hasReleases } from '../../../support/release-sources.ts';
import { loadRelease, ReleaseTab, type ReleaseCode } from '../../../support/release-tabs.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';

const APP = { app: 'test', signaling: '/signaling' };
const REMOVAL_MS = 20_000;
const SOON_REMOVED = {
  config: { ...APP_DEFAULTS, timing: { ...APP_DEFAULTS.timing, removeLearnerMs: REMOVAL_MS } },
};

async function expectKept(tab: SimTab): Promise<void> {
  await expect(tab.deleteAllClusters(APP)).rejects.toMatchObject({ code: 'not-handed-over' });
}

async function expectErased(tab: SimTab): Promise<void> {
  await tab.deleteAllClusters(APP);
  expect(tab.browser.storage.members).toEqual([]);
}

async function join(tabs: SimTabs, tab?: SimTab): Promise<OpenTab> {
  const opened = await tabs.open(tab);
  await opened.cluster.get('plan');
  await tabs.sleep(1000);
  return opened;
}

/** Opens the room in another browser, which then stays away until the room has removed its member. */
async function goAway(tabs: SimTabs, { cluster }: OpenTab, given?: SimTab): Promise<SimTab> {
  const { length } = cluster.status.members;
  const { tab } = await join(tabs, given);
  tab.closeWithGoodbye();
  await tabs.until(() => cluster.status.members.length === length);
  await cluster.put('plan', 'new');
  return tab;
}

describe('a sign-out keeps the room for a browser that was removed for its absence', () => {
  it(
    'after visitors have come and signed out',
    inTabs(async (tabs) => {
      const ada = await join(tabs);
      const cy = await goAway(tabs, ada);
      for (const { tab } of await tabs.gather('bcd')) await expectErased(tab);
      await expectKept(ada.tab);
      const back = await tabs.open(cy);
      await expectErased(ada.tab);
      expect((await back.cluster.get('plan'))?.value).toBe('new');
      await expectErased(cy);
    }, SOON_REMOVED),
  );

  it(
    'in the browser of a visitor who has never seen it',
    inTabs(async (tabs) => {
      const ada = await join(tabs);
      await goAway(tabs, ada);
      const bob = await join(tabs);
      await expectErased(ada.tab);
      await expectKept(bob.tab);
    }, SOON_REMOVED),
  );

  it(
    'although it was removed while others were present, who then sign out together',
    inTabs(async (tabs) => {
      const present = await tabs.gather('abc');
      await goAway(tabs, present[0]);
      const results = await Promise.allSettled(present.map(({ tab }) => tab.deleteAllClusters(APP)));
      expect(results.filter(({ status }) => status === 'rejected')).toMatchObject([
        { reason: { code: 'not-handed-over' } },
      ]);
    }, SOON_REMOVED),
  );

  it(
    'although another absent browser has returned and left',
    inTabs(async (tabs) => {
      const ada = await join(tabs);
      const cy = await goAway(tabs, ada);
      const di = await goAway(tabs, ada);
      await expectErased((await join(tabs, cy)).tab);
      await expectKept(ada.tab);
      await tabs.open(di);
      await expectErased(ada.tab);
    }, SOON_REMOVED),
  );

  it(
    'although it was removed at once, to admit a visitor to a full room',
    inTabs(
      async (tabs) => {
        const [ada, cy] = await tabs.gather('ac');
        cy.tab.closeWithGoodbye();
        await tabs.sleep(5000);
        await expectErased((await join(tabs)).tab);
        expect(ada.cluster.status.members).toHaveLength(1);
        await expectKept(ada.tab);
      },
      { limits: { maxMembers: 2 } },
    ),
  );

  it.each([0, 5, 10, 15, 50])('although the leader crashed %i ms after it began the removal', (afterMs) =>
    inTabs(async (tabs) => {
      const [ada, cy] = await tabs.gather('ac');
      cy.tab.closeWithGoodbye();
      const { raft } = ada.tab.worker?.replica ?? expect.unreachable();
      await tabs.sleep(REMOVAL_MS - 2000);
      while (raft.configurations.at(-1)?.configuration.members.length === 2) await tabs.sleep(1);
      await tabs.sleep(afterMs);
      ada.tab.crash();
      await expectKept(ada.tab);
    }, SOON_REMOVED)(),
  );

  it(
    'without keeping the room awake',
    inTabs(async (tabs) => {
      const ada = await join(tabs);
      await goAway(tabs, ada);
      await join(tabs);
      await tabs.sleep(20_000);
      const { raft } = ada.tab.worker?.replica ?? expect.unreachable();
      const { lastIndex } = raft.log;
      await tabs.sleep(120_000);
      expect(raft.log.lastIndex).toBe(lastIndex);
    }, SOON_REMOVED),
  );
});

describe('the last sign-out erases the room', () => {
  it.each(['open', 'crashed'])('that is %s, once the absent browser has come only to sign out', (state) =>
    inTabs(async (tabs) => {
      const ada = await join(tabs);
      await expectErased(await goAway(tabs, ada));
      await tabs.until(() => ada.tab.worker?.replica?.values.get(ABSENT_KEY) === null);
      if (state === 'crashed') ada.tab.crash();
      await expectErased(ada.tab);
    }, SOON_REMOVED)(),
  );

  it(
    'although a closed tab of its own browser still has a copy from the time of the absence',
    inTabs(async (tabs) => {
      const [ada, second] = await tabs.gather('aa');
      const cy = await goAway(tabs, ada);
      await second.cluster.close();
      await expectErased(cy);
      await ada.cluster.close();
      await expectErased(ada.tab);
    }, SOON_REMOVED),
  );

  it.each(['closed', 'suspended'])(
    'although a second tab of a browser that signed out was %s before',
    (state) =>
      inTabs(async (tabs) => {
        const [ada, bob, second] = await tabs.gather('abb');
        if (state === 'closed') second.tab.closeWithGoodbye();
        else second.tab.suspend(0);
        await tabs.until(() => ada.cluster.status.members.length === 2);
        second.tab.crash();
        await tabs.sleep(30_000);
        await expectErased(bob.tab);
        await expectErased(ada.tab);
      }, SOON_REMOVED)(),
  );

  it(
    'although a browser has left while its second tab was closed',
    inTabs(async (tabs) => {
      const [ada, bob, second] = await tabs.gather('abb');
      second.tab.closeWithGoodbye();
      await tabs.sleep(1000);
      await bob.cluster.leave();
      await tabs.sleep(20_000);
      await ada.cluster.close();
      await expectErased(ada.tab);
    }),
  );

  it(
    'that was started anew during an absence',
    inTabs(async (tabs) => {
      const [ada] = await tabs.gather('a');
      await goAway(tabs, ada);
      const bob = await join(tabs);
      ada.tab.closeWithGoodbye();
      await tabs.sleep(3000);
      await bob.cluster.startAnew();
      await expectErased(bob.tab);
    }, SOON_REMOVED),
  );

  it(
    'that was restored from a backup made during an absence',
    inTabs(async (tabs) => {
      const [ada] = await tabs.gather('a');
      await goAway(tabs, ada);
      const tab = tabs.openTab();
      const restored = await tab.createCluster({ ...APP, from: await ada.cluster.export() });
      expect((await restored.get('plan'))?.value).toBe('new');
      await expectErased(tab);
    }, SOON_REMOVED),
  );
});

describe.runIf(hasReleases())('with release 2.0.0', () => {
  let code: ReleaseCode;
  beforeAll(async () => {
    code = await loadRelease('2.0.0');
  }, 120_000);

  it(
    'a removal that it has recorded keeps the room, until that browser has returned and left',
    inTabs(async (tabs) => {
      const ada = await join(tabs, new ReleaseTab(code, tabs));
      const cy = await goAway(tabs, ada);
      await ada.cluster.close();
      const upgraded = tabs.openTab(ada.tab.browser);
      await expectKept(upgraded);
      await join(tabs, upgraded);
      await expectErased((await join(tabs, cy)).tab);
      await expectErased(upgraded);
    }, SOON_REMOVED),
  );

  it(
    'its tab counts as absent until it returns',
    inTabs(async (tabs) => {
      const ada = await join(tabs);
      const cy = await goAway(tabs, ada, new ReleaseTab(code, tabs));
      await expectKept(ada.tab);
      await join(tabs, ada.tab);
      await expectErased((await join(tabs, cy)).tab);
      await expectErased(ada.tab);
    }, SOON_REMOVED),
  );

  it(
    'its leader passes on the absences, and a browser can return meanwhile',
    inTabs(async (tabs) => {
      const ada = await join(tabs);
      const cy = await goAway(tabs, ada);
      const di = await goAway(tabs, ada);
      const bob = await join(tabs, new ReleaseTab(code, tabs));
      await expectErased(ada.tab);
      await join(tabs, cy);
      await expectErased(bob.tab);
      await expectKept(cy);
      await join(tabs, cy);
      await expectErased(di);
      await expectErased(cy);
    }, SOON_REMOVED),
  );
});
