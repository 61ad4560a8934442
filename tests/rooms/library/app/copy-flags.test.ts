import { describe, expect, it } from 'vitest';
import { inTabs, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';

const NO_LINK = { app: 'test', signaling: '/signaling' };

/** Checks that the warning and the diagnosis agree. */
async function reportsLoss({ tab, cluster }: OpenTab): Promise<boolean> {
  const { wasLost } = (await cluster.diagnose()).storage;
  expect(tab.notices.splice(0).filter((text) => text.includes('has lost its copy'))).toHaveLength(+wasLost);
  return wasLost;
}

/** Like Chromium, it deletes the databases and leaves `localStorage`. */
async function evict({ tab, cluster }: OpenTab): Promise<void> {
  await cluster.close();
  const { browser } = tab;
  browser.restore({ ...browser.backUp(), disks: new Map(), selfIds: new Map(), catalogs: new Map() });
}

const inNewTab = (tabs: SimTabs, { tab }: OpenTab): Promise<OpenTab> => tabs.open(tabs.openTab(tab.browser));

describe('a member whose browser has lost its databases', () => {
  it(
    'reports the loss once if it recovers the data',
    inTabs(async (tabs) => {
      const [, , member] = await tabs.openThree();
      await evict(member);
      const next = await inNewTab(tabs, member);
      await next.cluster.ready();
      expect(await reportsLoss(next)).toBe(true);
      await next.cluster.close();
      expect(await reportsLoss(await inNewTab(tabs, member))).toBe(false);
    }),
  );

  it(
    'reports the loss in each tab while it has no data',
    inTabs(async (tabs) => {
      const [only] = await tabs.gather('K');
      await evict(only);
      const next = await inNewTab(tabs, only);
      expect(await reportsLoss(next)).toBe(true);
      await tabs.sleep(5000);
      await next.cluster.close();
      expect(await reportsLoss(await inNewTab(tabs, only))).toBe(true);
    }),
  );

  it(
    'reports the loss if it creates a new room in place of its last one',
    inTabs(async (tabs) => {
      const [only] = await tabs.gather('a');
      await evict(only);
      const tab = tabs.openTab(only.tab.browser);
      const cluster = await tab.openCluster(NO_LINK);
      expect(cluster.roomId).not.toBe(only.cluster.roomId);
      expect(await reportsLoss({ tab, cluster })).toBe(true);
    }),
  );

  it(
    'does not report the loss to the next user after a sign-out',
    inTabs(async (tabs) => {
      const [only] = await tabs.gather('a');
      await evict(only);
      const tab = tabs.openTab(only.tab.browser);
      await tab.deleteAllClusters({ app: NO_LINK.app });
      expect(await reportsLoss({ tab, cluster: await tab.openCluster(NO_LINK) })).toBe(false);
    }),
  );
});

describe('a member reports no loss', () => {
  it(
    'in a new browser, a second tab or a reopened one',
    inTabs(async (tabs) => {
      const [founder, member] = await tabs.gather('ab');
      const second = await inNewTab(tabs, member);
      await founder.cluster.close();
      for (const each of [founder, member, second, await inNewTab(tabs, founder)])
        expect(await reportsLoss(each)).toBe(false);
    }),
  );

  it.each(
    ['left', 'deleted'].flatMap((way) => [
      [way, 'link'],
      [way, 'no link'],
    ]),
  )('for a room that it has %s, with %s', (way, link) =>
    inTabs(async (tabs) => {
      const [, , member] = await tabs.openThree();
      const tab = tabs.openTab(member.tab.browser);
      if (way === 'left') await member.cluster.leave();
      else {
        await member.cluster.close();
        await tab.deleteCluster({ app: NO_LINK.app, invitation: member.cluster.invitation });
      }
      const next = link === 'link' ? await tabs.open(tab) : { tab, cluster: await tab.openCluster(NO_LINK) };
      expect(await reportsLoss(next)).toBe(false);
    })(),
  );
});
