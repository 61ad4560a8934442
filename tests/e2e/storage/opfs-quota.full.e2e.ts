import type * as Library from '../../../src/rooms/library/index.ts';
import { AppTab, test } from '../support/app-site.ts';
import { expect } from '../support/fixtures.ts';

// A context is an incognito window. Without space, its `write` returns an error code as the count, instead of throwing.

test('a member in OPFS whose quota runs out keeps every write that it acknowledged', async ({
  context,
  site,
}) => {
  const page = await context.newPage();
  const tab = new AppTab(page);
  await page.goto(site.url);
  const { origin } = new URL(site.url);
  const session = await context.newCDPSession(page);
  const setQuota = (quotaSize: number) =>
    session.send('Storage.overrideQuotaForOrigin', { origin, quotaSize });
  await setQuota(100e6);
  await tab.open({ storage: 'opfs' });
  await tab.put('first');
  await setQuota((await session.send('Storage.getUsageAndQuota', { origin })).usage + 3000);

  const { acknowledged, code } = await page.evaluate(async () => {
    const keys = ['first'];
    try {
      while (keys.length < 1000) {
        const key = `note/${keys.length}`;
        await appCluster.put(key, crypto.randomUUID().repeat(10), { timeoutMs: 8000 });
        keys.push(key);
      }
      return { acknowledged: keys, code: null };
    } catch (error) {
      return { acknowledged: keys, code: (error as Library.ClusterError).code };
    }
  });
  expect(code).not.toBeNull();

  await setQuota(100e6);
  await page.reload();
  await tab.open({ storage: 'opfs' });
  const keys = await page.evaluate(async () => (await appCluster.entries({})).map(({ key }) => key));
  expect(keys).toEqual(expect.arrayContaining(acknowledged));
  // The room rejects new data until the member has refilled its reserve.
  const write = () =>
    page.evaluate(() =>
      appCluster.put('last', 'yes').then(
        () => 'ok',
        (error: unknown) => (error as Library.ClusterError).code,
      ),
    );
  await expect.poll(write, { timeout: 90_000 }).toBe('ok');
});
