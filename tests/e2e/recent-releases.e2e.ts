import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { addActions, expectChannelAmong, run } from './support/app-rules.ts';
import { gather, test as appTest } from './support/app-site.ts';
import { expect, openCluster, ROOT, Tab, test, TestServer } from './support/fixtures.ts';
import { buildReleaseLibrary, buildReleasePage, hasReleases } from './support/release-builds.ts';

// guests.e2e.ts has the guests of these releases.

const OLD = '/old';
/** `diagram` is the element in which the lab of that release draws the members. */
const RELEASES = [
  { release: '0.3.0', diagram: 'tabraft-ring' },
  { release: '0.4.0', diagram: 'tabraft-stage' },
  { release: '0.5.0', diagram: 'tabraft-stage' },
] as const;

test.skip(!hasReleases(), 'this copy of the repository has no history');

for (const { release, diagram } of RELEASES) {
  appTest(
    `tabs of ${release} share actions with this release, which opens their storage as each is reloaded`,
    async ({ otherBrowser, site }) => {
      await buildReleaseLibrary(release, join(site.folder, OLD));
      const pages = [];
      for (let count = 0; count < 3; count += 1) {
        const page = await (await otherBrowser()).newPage();
        await page.goto(site.url);
        pages.push(page);
      }
      const storageOf = (at: number) => (at === 1 ? 'opfs' : 'indexeddb');
      const tabs = await gather(pages, (at) => ({ library: `${OLD}/index.js`, storage: storageOf(at) }));
      await addActions(tabs, OLD);
      let count = 0;
      const addInEach = async (): Promise<void> => {
        for (const tab of tabs) {
          count += 1;
          expect(await run(tab, 'add')).toBe(count);
        }
      };
      await addInEach();
      for (const [at, reloaded] of tabs.entries()) {
        const { name } = await reloaded.status();
        await reloaded.page.reload();
        await reloaded.open({ storage: storageOf(at) });
        await reloaded.until({ phase: 'ready', name });
        await addActions([reloaded]);
        await addInEach();
        await expectChannelAmong(tabs);
      }
      for (const { page } of tabs)
        expect(await page.evaluate(() => appCluster.get('before'))).toMatchObject({ value: 'yes' });
    },
  );

  test(`the labs of ${release} and of this release show each other’s members, and obey each other’s faults`, async ({
    context,
    profile,
  }) => {
    const distDir = join(profile, 'dist');
    await buildReleasePage(release, distDir);
    const server = new TestServer(undefined, distDir);
    await server.start();
    try {
      const [old] = await openCluster(context, server.url, 1);
      if (old === undefined) throw new Error('one tab');
      await cp(join(ROOT, 'dist'), distDir, { recursive: true });
      const current = await Tab.openBehind(context, server.url);
      await current.ready();
      for (const [tab, other] of [
        [old, current],
        [current, old],
      ] as const) {
        const { name } = await other.status();
        const key = `seen in ${name}`;
        expect(await tab.put(key, 'yes')).toMatchObject({ outcome: 'ok' });
        const states = () => other.page.evaluate(async () => (await window.tabraft.raft.states()).states);
        await expect.poll(states).toMatchObject({ [key]: 'yes' });

        await tab.show();
        const member = (state: string) =>
          tab.page.getByRole('button', { name: new RegExp(`^${name}: ${state}`) });
        await expect(member('(?:Leader|Follower|Learner)')).toBeVisible();
        await tab.page.evaluate((target) => window.tabraft.node.crash(target), name ?? '');
        await expect.poll(async () => (await other.status()).role).toBe('stopped');
        await expect(member('(?:Stopped|Crashed)')).toBeVisible();
        await tab.page.evaluate((target) => window.tabraft.node.restart(target), name ?? '');
        await other.ready();
      }
      await expect(old.page.locator(diagram)).toHaveCount(1);
      await expect(current.page.locator('tabraft-stage')).toHaveCount(1);
    } finally {
      await server.stop();
    }
  });
}

appTest(
  'a fork between tabs of 0.5.0 and of this release is reported to all, and ends from either',
  async ({ otherBrowser, site }) => {
    await buildReleaseLibrary('0.5.0', join(site.folder, OLD));
    const library = `${OLD}/index.js`;
    const openPage = async () => {
      const page = await (await otherBrowser()).newPage();
      await page.goto(site.url);
      return page;
    };
    const pages = [await openPage(), await openPage(), await openPage()] as const;
    const [ada, bob, cleo] = await gather(pages, (at) => (at === 0 ? {} : { library }));
    const invitation = await ada.page.evaluate(() => appCluster.invitation);

    // Cleo founds the successor with 0.5.0. Ada and Bob bring the old cluster back.
    for (const { page } of [ada, bob]) await page.reload();
    await cleo.until({ phase: 'no-quorum' });
    await expect.poll(async () => (await cleo.status()).outage?.needed).toBe(1);
    await cleo.call('startAnew');
    await ada.open({ invitation });
    await bob.open({ invitation, library });
    for (const tab of [ada, bob, cleo]) await tab.until({ isForked: true });
    await ada.until({ advice: 'join-other-side', fork: { kind: 'started-anew', isOtherSideOpen: true } });

    // Ada is the last tab, and has no quorum left.
    await bob.call('startAnew');
    await ada.until({ hasQuorum: false, advice: 'join-other-side' });
    await ada.page.evaluate(() => appCluster.joinOtherSide());
    for (const tab of [ada, bob, cleo]) {
      await tab.until({ phase: 'ready', isForked: false, message: null });
      await tab.expectToWrite();
    }
  },
);
