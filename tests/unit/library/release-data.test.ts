import { beforeAll, describe, expect, it } from 'vitest';
import type { SimBrowser } from '../../../src/sim/platform/device/browser.ts';
import { hasReleases } from '../../support/release-sources.ts';
import { loadRelease, ReleaseTab, type ReleaseCode } from '../../support/release-tabs.ts';
import { inTabs, keepersIn, votersIn, type OpenTab, type SimTabs } from '../../support/sim-tabs.ts';

const APP = { app: 'test', signaling: '/signaling' };

let earlier: ReleaseCode;

async function openEarlier(tabs: SimTabs, browser?: SimBrowser, isKeeper = false): Promise<OpenTab> {
  const opened = await tabs.open(new ReleaseTab(earlier, tabs, browser), isKeeper);
  await opened.cluster.ready();
  await tabs.sleep(1000);
  return opened;
}

/** The tabs store their commit index first. */
async function close(tabs: SimTabs, ...open: Pick<OpenTab, 'tab'>[]): Promise<void> {
  await tabs.sleep(1000);
  for (const { tab } of open) tab.closeWithGoodbye();
}

/** Bob starts anew while Ada is away. Both then write, and see the fork. */
async function fork(tabs: SimTabs): Promise<{ ada: OpenTab; bob: OpenTab }> {
  const creator = await openEarlier(tabs);
  const bob = await openEarlier(tabs);
  await close(tabs, creator);
  await tabs.until(() => bob.cluster.status.advice === 'start-anew');
  await bob.cluster.startAnew();
  await bob.cluster.put('bob', 'x');
  const ada = await openEarlier(tabs, creator.tab.browser);
  await ada.cluster.put('ada', 'x');
  await tabs.until(() => ada.cluster.status.isForked && bob.cluster.status.isForked);
  await tabs.sleep(5000);
  return { ada, bob };
}

function upgrade(tabs: SimTabs, { tab, cluster }: OpenTab): Promise<OpenTab> {
  tabs.invitation = cluster.invitation;
  return tabs.open(tabs.openTab(tab.browser));
}

describe.runIf(hasReleases()).each(['0.5.0', '0.6.0', '0.7.0', '0.8.0', '0.9.0', '1.0.0'] as const)(
  'with data stored by release %s',
  (release) => {
    beforeAll(async () => {
      earlier = await loadRelease(release);
    }, 60_000);

    it(
      'a backup with invitations is restored, and its link keeps its permissions',
      inTabs(async (tabs) => {
        const host = await openEarlier(tabs);
        await host.cluster.put('dish', 'soup');
        const invitation = await host.cluster.invite({ name: 'friends', read: ['dish'] });
        const from = await host.cluster.export({ invitations: true });
        expect(await tabs.time.holdFor(from.text())).toContain('"version":2');
        await close(tabs, host);

        const restored = await tabs.openTab().createCluster({ ...APP, from });
        await restored.ready();
        expect(await restored.invitations()).toMatchObject([{ name: 'friends' }]);
        const guest = await tabs.openTab().openGuest({ ...APP, invitation });
        expect(await guest.get('dish')).toMatchObject({ value: 'soup' });
        await expect(guest.get('bill')).rejects.toMatchObject({ code: 'forbidden' });
      }),
    );

    it(
      'a guest keeps its id, and shows its cache while no member is open',
      inTabs(async (tabs) => {
        const host = await openEarlier(tabs);
        await host.cluster.put('dish', 'soup');
        const options = { ...APP, invitation: await host.cluster.invite({ read: ['dish'] }), cache: true };
        const tab: OpenTab['tab'] = new ReleaseTab(earlier, tabs);
        const before = await tab.openGuest(options);
        const view = before.live({ key: 'dish' });
        await tabs.until(() => view.getSnapshot().loaded);
        await close(tabs, host, { tab });

        const after = await tabs.openTab(tab.browser).openGuest(options);
        expect(after.self.id).toBe(before.self.id);
        expect(after.live({ key: 'dish' }).getSnapshot()).toMatchObject({
          stale: true,
          entries: [{ value: 'soup' }],
        });
      }),
    );

    it(
      'an absent keeper is reported, and is still the voter when it returns',
      inTabs(async (tabs) => {
        const person = await openEarlier(tabs);
        const keeper = await openEarlier(tabs, undefined, true);
        await tabs.until(() => votersIn(person) === 'B');
        await close(tabs, person, keeper);

        const reloaded = await tabs.open(tabs.openTab(person.tab.browser));
        await tabs.until(() => reloaded.cluster.status.outage?.cause === 'keeper-away');
        await tabs.open(tabs.openTab(keeper.tab.browser), true);
        await reloaded.cluster.put('dish', 'soup');
        expect([votersIn(reloaded), keepersIn(reloaded)]).toEqual(['B', 'B']);
      }),
    );

    it.each([
      ['an older replica catches up', [], { isForked: false, phase: 'ready' }, '0,1'],
      ['diverged histories are reported as a fork', ['2'], { isForked: true }, '0,2'],
    ])('history marks are compared, so %s', (_, ownKeys, status, keys) =>
      inTabs(async (tabs) => {
        const ada = await openEarlier(tabs);
        const bob = await openEarlier(tabs);
        const { browser } = ada.tab;
        await bob.cluster.put('0', 'x');
        await close(tabs, ada);
        const profile = browser.backUp();
        const returned = await openEarlier(tabs, browser);
        await bob.cluster.put('1', 'x');
        await close(tabs, returned, bob);
        browser.restore(profile);
        const restored = await openEarlier(tabs, browser);
        for (const key of ownKeys) await restored.cluster.put(key, 'x');
        await close(tabs, restored);

        const { cluster } = await tabs.open(tabs.openTab(browser));
        await tabs.open(tabs.openTab(bob.tab.browser));
        await tabs.sleep(10_000);
        expect(cluster.status).toMatchObject(status);
        const entries = await cluster.entries({}, { consistency: 'local' });
        expect(entries.map(({ key }) => key).join()).toBe(keys);
      })(),
    );
  },
);

describe.runIf(hasReleases())('a fork that release 0.6.0 has recorded', () => {
  beforeAll(async () => {
    earlier = await loadRelease('0.6.0');
  }, 60_000);

  it.each(['ada', 'bob'] as const)('is still reported to %s while the other side is closed', (name) =>
    inTabs(async (tabs) => {
      const sides = await fork(tabs);
      await close(tabs, sides.ada, sides.bob);

      const { cluster } = await upgrade(tabs, sides[name]);
      await tabs.sleep(10_000);
      expect(cluster.status.fork).toMatchObject({ kind: 'started-anew', isOtherSideOpen: false });
      expect(await cluster.entries()).toMatchObject([{ key: name }]);
    })(),
  );

  it(
    'is found after its records have expired, and no longer depends on Web Storage',
    inTabs(async (tabs) => {
      const { ada, bob } = await fork(tabs);
      await close(tabs, ada, bob);
      for (const { tab } of [ada, bob]) tab.browser.epochMs += 30 * 24 * 3_600_000;
      const upgraded = await upgrade(tabs, bob);
      await tabs.sleep(2000);
      await close(tabs, upgraded);
      for (const { tab } of [ada, bob]) tab.browser.localStorage.clear();
      const both = [await upgrade(tabs, ada), await upgrade(tabs, bob)];
      await tabs.sleep(5000);
      expect(both.map(({ cluster }) => cluster.status.advice)).toEqual(['join-other-side', 'wait']);
    }),
  );
});

describe.runIf(hasReleases()).each(['0.7.0', '1.0.0'] as const)('a rollback of release %s', (release) => {
  it('is restored', async () => {
    earlier = await loadRelease(release);
    await inTabs(async (tabs) => {
      const { ada } = await fork(tabs);
      await ada.cluster.joinOtherSide({ dropWrites: true });
      await close(tabs, ada);
      const { cluster } = await upgrade(tabs, ada);
      const [rollback = expect.fail('There is no rollback.')] = await cluster.rollbacks();
      const restored = await tabs.openTab().createCluster({ ...APP, from: rollback.backup });
      expect(await restored.entries()).toMatchObject([{ key: 'ada' }]);
    })();
  });
});
