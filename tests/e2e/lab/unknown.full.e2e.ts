import { agreedLeader, expect, goTo, openCluster, test } from '../support/fixtures.ts';

test('an isolated tab’s write ends as unknown, and the page explains why and shows the final outcome', async ({
  context,
  server,
}) => {
  const tabs = await openCluster(context, server.url, 3);
  const tab = await agreedLeader(tabs);
  // The registers move to the new voters through log entries, and the page cannot tell those from the write.
  await expect.poll(async () => (await tab.status()).registers.ready.length).toBe(3);
  const { name } = await tab.status();
  const { page } = tab;
  await tab.show();
  await goTo(page, 'Use');
  await page.locator('tabraft-data').getByLabel('Key', { exact: true }).fill('seat');
  await page.locator('tabraft-data').getByLabel('Value', { exact: true }).fill('Ada');
  await page.getByRole('button', { name: 'Write while cut off' }).click();
  const outcome = page.getByRole('status', { name: 'Latest outcome' }).first();
  await expect(outcome).toContainText('unknown');
  expect(await page.evaluate(() => window.tabraft.faults.list())).toEqual([]);
  // The page must show that it is busy for as long as it waits.
  let load = (): void => undefined;
  const loaded = new Promise<void>((resolve) => (load = resolve));
  await page.route('**/explain-*.js', (route) => loaded.then(() => route.continue()));
  await page.getByRole('button', { name: /^Why\?/ }).press('Enter');
  const busy = page.getByRole('status').filter({ hasText: 'Collecting traces…' });
  await expect(busy).toBeVisible();
  load();
  await expect(busy).toBeHidden();
  await expect(page.getByRole('button', { name: 'Check again' })).toBeFocused();
  const story = page.locator('tabraft-operation-history .story');
  await expect(story).toContainText(`${name} was the leader in term`);
  await expect(story).toContainText(`The fault “isolate ${name}” affected its messages until`);
  await expect(story).toContainText(`Only ${name} stored it, as entry`);
  // Connected again, either it is committed after all, or another leader has replaced it.
  await agreedLeader(tabs);
  const read = await tab.get('seat');
  const fate = read.outcome === 'ok' && read.value === 'Ada' ? 'eventually committed' : 'it is lost';
  await expect(async () => {
    await page.getByRole('button', { name: 'Check again' }).click();
    await expect(story).toContainText(fate, { timeout: 1000 });
  }).toPass({ timeout: 60_000 });
  await page.getByRole('button', { name: 'Show in timeline' }).click();
  await expect(page.locator('tabraft-timeline-section')).toBeVisible();
  await expect(page.locator('tabraft-event-log [aria-selected="true"]')).toContainText('unknown');
});
