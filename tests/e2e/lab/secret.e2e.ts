import type { BrowserContext, Page } from '@playwright/test';
import { untilLoaded } from '../../../src/cli/drive/browser.ts';
import { expect, goTo, Tab, test } from '../support/fixtures.ts';

const PUBLIC = /\/(\?[^#]*)?#cluster=[\da-f]{8}$/;
const secretIn = (link: string): string => new URL(link).hash.slice('#c='.length);
const loadedAt = (page: Page) => page.evaluate(() => performance.timeOrigin);

/** Records every address that the context's tabs show. */
function addressesIn(context: BrowserContext): string[] {
  const addresses: string[] = [];
  context.on('page', (page) => {
    addresses.push(page.url());
    page.on('framenavigated', (frame) => addresses.push(frame.url()));
  });
  return addresses;
}

async function press(page: Page, ...names: string[]): Promise<void> {
  for (const name of names) await page.getByRole('button', { name, exact: true }).click();
}

async function reloadedBy({ page }: Tab, act: () => Promise<unknown>): Promise<void> {
  await Promise.all([page.waitForEvent('load'), act()]);
  await untilLoaded(page);
}

const paste = ({ page }: Tab, link: string): Promise<void> =>
  page.evaluate((href) => void setTimeout(() => location.assign(href)), link);

test('no address shows the secret of a cluster that the browser creates, nor does Present', async ({
  context,
  server,
}) => {
  const addresses = addressesIn(context);
  const first = await Tab.open(context, `${server.url}?heartbeatMs=120`);
  await first.ready();
  const link = await first.link();
  expect(link).toMatch(/\/\?heartbeatMs=120#c=[\w-]{22}$/);
  await goTo(first.page, 'Invite');
  await expect(first.page.getByRole('textbox', { name: 'Member link' })).toHaveValue(link);
  const [page] = await Promise.all([context.waitForEvent('page'), press(first.page, 'Open another tab')]);
  await untilLoaded(page);
  expect(await new Tab(page).link()).toBe(link);
  await page.close();

  await first.show();
  await press(first.page, 'Menu', 'Present');
  const presented = first.page.getByRole('dialog');
  await expect(presented).toBeVisible();
  expect(await presented.ariaSnapshot()).not.toContain(secretIn(link));
  await first.page.keyboard.press('Escape');

  await reloadedBy(first, () => press(first.page, 'Menu', 'Start over', 'Yes, start over'));
  expect(await first.ready()).toMatchObject({ role: 'leader' });
  expect(await first.link()).not.toBe(link);
  expect(first.page.url()).toMatch(PUBLIC);
  expect(addresses.filter((address) => address.includes('#c='))).toEqual([]);
});

test('a tab keeps its cluster through a reload and Back, although the browser has not stored it', async ({
  context,
  server,
}) => {
  const tab = await Tab.open(context, server.url);
  await tab.ready();
  const own = await tab.link();
  const ownAddress = tab.page.url();
  // No tab runs this cluster, so it is never joined, and never gets into the catalog.
  const stray = `${server.url}#c=${'A'.repeat(22)}`;
  await reloadedBy(tab, () => paste(tab, `${stray}&from=chat`));
  await expect(tab.page).toHaveURL(PUBLIC);
  await goTo(tab.page, 'Invite');
  const loaded = await loadedAt(tab.page);
  await tab.page.goBack();
  await paste(tab, stray);
  await expect.poll(() => tab.page.evaluate(() => location.hash)).toMatch(/^#cluster=/);
  expect(await loadedAt(tab.page), 'the tab’s own link needs no reload').toBe(loaded);

  await tab.page.evaluate(() => [localStorage, sessionStorage].forEach((storage) => storage.clear()));
  await tab.reload();
  expect(await tab.link()).toBe(stray);
  await reloadedBy(tab, () => tab.page.evaluate(() => void setTimeout(() => history.go(-2))));
  expect([await tab.link(), tab.page.url()]).toEqual([own, ownAddress]);
  await reloadedBy(tab, () => tab.page.evaluate(() => void setTimeout(() => history.forward())));
  expect(await tab.link()).toBe(stray);

  await goTo(tab.page, 'Invite');
  const [page] = await Promise.all([context.waitForEvent('page'), press(tab.page, 'Open another tab')]);
  await untilLoaded(page);
  expect(await new Tab(page).link()).toBe(stray);
});

test('a copied address opens its cluster in the same browser, and says why it cannot in another', async ({
  context,
  otherBrowser,
  server,
}) => {
  const tab = await Tab.open(context, server.url);
  await tab.ready();
  const link = await tab.link();
  const address = tab.page.url();
  await goTo(tab.page, 'Invite');
  await press(tab.page, 'New cluster', 'Yes, leave');
  await expect(tab.page.getByText('This tab is now in a new cluster.')).toBeVisible();
  const newLink = await tab.link();

  const copy = await Tab.open(context, address);
  expect(await copy.link()).toBe(link);
  await tab.reload();
  expect(await tab.link()).toBe(newLink);
  await expect(Tab.open(await otherBrowser(), address)).rejects.toThrow('does not know this cluster');
  await expect(Tab.open(context, `${address}#c=short`)).rejects.toThrow('The link is damaged');
});
