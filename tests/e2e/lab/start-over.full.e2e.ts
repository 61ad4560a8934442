import { agreedLeader, expect, openCluster, Tab, test } from '../support/fixtures.ts';

const faultsOf = ({ page }: Tab) => page.evaluate(() => window.tabraft.faults.list());

test('a fault survives a reload of all tabs, and Start over moves all of them to an empty cluster', async ({
  context,
  server,
}) => {
  const tabs = await openCluster(context, server.url, 3);
  const first = await agreedLeader(tabs);
  const { page } = first;
  const { clusterId } = await first.status();
  const calls = page.getByRole('log', { name: 'Recent requests' });
  await first.show();
  await expect(page.locator('.handle .path')).toHaveText(['WebRTC', 'WebRTC', 'WebRTC']);
  await page.getByRole('button', { name: 'Put', exact: true }).click();
  await expect(calls).toContainText('ok');
  await page.evaluate(() => window.tabraft.faults.preset('isolate', 'C'));

  // No page stays open to pass the rules on.
  const address = page.url();
  await Promise.all(tabs.map((tab) => tab.page.goto(`${server.url}favicon.svg`)));
  await Promise.all(tabs.map((tab) => tab.page.goto(address)));
  await first.show();
  await expect(page.locator('.say')).toHaveText(/^\s*C is cut off\. [AB] is the leader/);
  for (const tab of tabs) expect(await faultsOf(tab)).toHaveLength(2);

  await page.evaluate(() => window.tabraft.node.crash('B'));
  await page.getByRole('button', { name: 'Menu' }).press('Enter');
  await page.getByRole('button', { name: 'Start over' }).press('Enter');
  const reloads = tabs.map((tab) => tab.page.waitForEvent('load'));
  await page.getByRole('button', { name: 'Yes, start over' }).press('Enter');
  await Promise.all(reloads);
  await first.show();
  await expect(page.locator('.say')).toContainText('All three replicas agree.');
  await expect(calls).toContainText('Press Put to write');
  await expect(page.getByText('1 of 5 done')).toBeVisible();
  const { clusterId: newId } = await first.status();
  expect(newId).not.toBe(clusterId);
  for (const tab of [...tabs, await Tab.open(context, server.url)]) {
    expect((await tab.ready()).clusterId).toBe(newId);
    expect(await tab.get('x')).toMatchObject({ outcome: 'ok', value: null });
    expect(await faultsOf(tab)).toEqual([]);
  }
});

test('the stage identifies a browser without WebRTC, and Start over moves that browser too', async ({
  context,
  otherBrowser,
  server,
}) => {
  const first = await Tab.open(context, server.url);
  await first.ready();
  const other = await otherBrowser();
  await other.addInitScript(() => Reflect.deleteProperty(window, 'RTCPeerConnection'));
  const second = await Tab.open(other, await first.link());
  await first.show();
  await expect(first.page.locator('.remark')).toHaveText(
    'No WebRTC: disabled or unsupported in B’s browser.',
  );

  const reloads = [first, second].map(({ page }) => page.waitForEvent('load'));
  for (const name of ['Menu', 'Start over', 'Yes, start over'])
    await first.page.getByRole('button', { name, exact: true }).click();
  await Promise.all(reloads);
  await first.show();
  await expect(first.page.locator('.card')).toHaveCount(2);
});
