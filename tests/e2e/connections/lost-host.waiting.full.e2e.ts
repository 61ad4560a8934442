import { changeConfig } from '../support/changed-config.ts';
import { expect, openCluster, Tab, test, openMembers } from '../support/fixtures.ts';

test('a tab of another browser can leave permanently, or force recovery once its host is permanently lost', async ({
  server,
  otherBrowser,
}) => {
  const browser = await otherBrowser();
  await changeConfig(browser, server.url, 'timing', { removeLearnerMs: 5000 });
  const [home] = await openCluster(browser, server.url, 1);
  if (home === undefined) throw new Error('one tab');
  const guests = await otherBrowser();
  const [guest] = await openCluster(guests, await home.link(), 1);
  if (guest === undefined) throw new Error('one tab');
  for (const { page } of [home, guest]) {
    await openMembers(page);
    const other = page.getByRole('group', { name: /^Member / }).filter({ hasNotText: 'this tab' });
    await expect(other).toHaveText(/Chrom\w+ on /);
    await expect(other).not.toContainText('this browser');
  }

  const { memberId, clusterId } = await guest.status();
  await guest.page.close();
  expect(await home.put('key', 'value')).toMatchObject({ outcome: 'ok' });
  await expect.poll(async () => (await home.status()).members).toHaveLength(1);

  const again = await Tab.open(guests, await home.link());
  expect((await again.ready()).memberId).not.toBe(memberId);
  expect(await again.get('key')).toEqual({ outcome: 'ok', value: 'value' });
  await expect(again.page.evaluate(() => window.tabraft.startAnew())).rejects.toThrow('reaches a majority');
  await browser.close();
  await again.page.getByRole('button', { name: 'Start anew…' }).click();
  await again.page.getByRole('button', { name: 'Yes, start anew' }).click();
  await expect(again.page.getByText('This tab has started a new cluster with its data.')).toBeVisible();
  expect(await again.ready()).toMatchObject({ role: 'leader' });
  expect((await again.status()).clusterId).not.toBe(clusterId);
  expect(await again.get('key')).toEqual({ outcome: 'ok', value: 'value' });
  expect(await again.put('key', 'new')).toMatchObject({ outcome: 'ok' });
});
