import { join } from 'node:path';
import { addActions, expectChannelAmong, run } from './app-rules.ts';
import { gather, type test } from './app-site.ts';
import { expect } from './fixtures.ts';
import { buildReleaseLibrary } from './release-builds.ts';

const OLD = '/old';

type Fixtures = Parameters<Parameters<typeof test>[2]>[0];

/** Three tabs of an earlier release reload into this one in turn. They keep their storage, and share actions and a channel. */
export async function expectRollingUpgrade(
  release: Parameters<typeof buildReleaseLibrary>[0],
  { otherBrowser, site }: Pick<Fixtures, 'otherBrowser' | 'site'>,
): Promise<void> {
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
}
