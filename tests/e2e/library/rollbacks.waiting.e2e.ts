import type * as Library from '../../../src/rooms/library/index.ts';
import { gather, test } from '../support/app-site.ts';
import { expect } from '../support/fixtures.ts';

test('a fork is resolved, and its rollback backup is restored', async ({ otherBrowser, site }) => {
  const pages = [await (await otherBrowser()).newPage(), await (await otherBrowser()).newPage()] as const;
  for (const page of pages) await page.goto(site.url);
  const [ada, bob] = await gather(pages);
  const invitation = await ada.page.evaluate(() => appCluster.invitation);
  await ada.page.reload();
  await expect.poll(async () => (await bob.status()).outage?.needed).toBe(1);
  await bob.call('startAnew');
  await ada.open({ invitation });
  await ada.page.evaluate(() => appCluster.put('seat', 'Ada'));

  await test.step('the unused successor room is advised to join the other side, until it has a write', async () => {
    await bob.until({ advice: 'join-other-side' });
    await ada.until({ advice: 'wait' });
    await bob.page.evaluate(() => appCluster.put('seat', 'Bob'));
    await ada.until({ advice: 'join-other-side' });
    const code = await ada.page.evaluate(() =>
      appCluster.joinOtherSide().catch((error: unknown) => (error as Library.ClusterError).code),
    );
    expect(code).toBe('newer-copy');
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
