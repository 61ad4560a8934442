import { join } from 'node:path';
import type * as Library from '../../../src/library/index.ts';
import { gather, test } from '../support/app-site.ts';
import { expect } from '../support/fixtures.ts';
import { buildReleaseLibrary, hasReleases } from '../support/release-builds.ts';

test('a fork with a successor room created by 0.6.0 is resolved, and its rollback backup is restored', async ({
  otherBrowser,
  site,
}) => {
  test.skip(!hasReleases(), 'It needs the git history.');
  await buildReleaseLibrary('0.6.0', join(site.folder, 'old'));
  const pages = [await (await otherBrowser()).newPage(), await (await otherBrowser()).newPage()] as const;
  for (const page of pages) await page.goto(site.url);
  const [ada, bob] = await gather(pages, (at) => (at === 0 ? {} : { library: '/old/index.js' }));
  const invitation = await ada.page.evaluate(() => appCluster.invitation);
  await ada.page.reload();
  await expect.poll(async () => (await bob.status()).outage?.needed).toBe(1);
  await bob.call('startAnew');
  await ada.open({ invitation });
  await ada.page.evaluate(() => appCluster.put('seat', 'Ada'));

  await test.step('while the old tab is open, the only side with writes is not made to discard them', async () => {
    await ada.until({ advice: 'join-other-side' });
    await expect(ada.page.evaluate(() => appCluster.joinOtherSide())).rejects.toThrow('has writes');
    await ada.until({ advice: 'follow-message' });
    await bob.until({ isForked: true, advice: 'wait' });
  });

  await test.step('after its update, the unused successor room is advised to join the other side, until it has a write', async () => {
    await bob.page.reload();
    await bob.open({ invitation });
    await bob.until({ advice: 'join-other-side' });
    await ada.until({ advice: 'wait' });
    await bob.page.evaluate(() => appCluster.put('seat', 'Bob'));
    await ada.until({ advice: 'drop-writes' });
  });

  await ada.page.evaluate(() => appCluster.joinOtherSide({ dropWrites: true }));
  await ada.page.reload();
  await ada.open({ invitation });
  for (const tab of [ada, bob]) await tab.until({ phase: 'ready', isForked: false });
  const seen = await ada.page.evaluate(async (library) => {
    const { createCluster, deleteCluster } = (await import(library)) as typeof Library;
    const [newest, ...older] = await appCluster.rollbacks();
    if (newest === undefined) throw new Error('There is no rollback.');
    const { app } = JSON.parse((await newest.backup.text()).split('\n')[0] ?? '') as { app: string };
    const restored = await createCluster({ app, from: newest.backup });
    const seats = [(await appCluster.get('seat'))?.value, (await restored.get('seat'))?.value];
    await deleteCluster({ app, invitation: appCluster.invitation });
    return { seats, older, afterDeletion: await appCluster.rollbacks() };
  }, '/lib/index.js');
  expect(seen).toEqual({ seats: ['Bob', 'Ada'], older: [], afterDeletion: [] });
});

test('a rollback that 0.7.0 has stored in IndexedDB is restored', async ({ otherBrowser, site }) => {
  test.skip(!hasReleases(), 'It needs the git history.');
  await buildReleaseLibrary('0.7.0', join(site.folder, 'old'));
  const library = '/old/index.js';
  const pages = [await (await otherBrowser()).newPage(), await (await otherBrowser()).newPage()] as const;
  for (const page of pages) await page.goto(site.url);
  const [ada, bob] = await gather(pages, (at) => (at === 0 ? { library } : {}));
  const invitation = await ada.page.evaluate(() => appCluster.invitation);
  await ada.page.reload();
  await expect.poll(async () => (await bob.status()).outage?.needed).toBe(1);
  await bob.call('startAnew');
  await bob.page.evaluate(() => appCluster.put('seat', 'Bob'));
  await ada.open({ invitation, library });
  await ada.page.evaluate(() => appCluster.put('seat', 'Ada'));
  await ada.until({ advice: 'join-other-side' });
  await ada.page.evaluate(() => appCluster.joinOtherSide({ dropWrites: true }));

  await ada.page.reload();
  await ada.open({ invitation });
  const seat = await ada.page.evaluate(async (current) => {
    const { createCluster } = (await import(current)) as typeof Library;
    const [rollback] = await appCluster.rollbacks();
    if (rollback === undefined) throw new Error('There is no rollback.');
    const restored = await createCluster({ app: 'test', from: rollback.backup });
    return restored.get('seat');
  }, '/lib/index.js');
  expect(seat).toMatchObject({ value: 'Ada' });
});
