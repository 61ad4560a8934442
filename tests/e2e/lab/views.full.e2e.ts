import type { Page } from '@playwright/test';
import { expect, goTo, Tab, test } from '../support/fixtures.ts';
import { kept } from '../support/offline.ts';

test.use({ serviceWorkers: 'allow' });

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const place = (page: Page, name: string) => page.locator(`tabraft-app:not([hidden]) tabraft-${name}`);
const loadedAt = (page: Page) => page.evaluate(() => performance.timeOrigin);

test('Back and Forward switch views without a reload, and a view’s URL opens offline', async ({
  context,
  server,
}) => {
  const tab = await Tab.open(context, `${server.url}?heartbeatMs=120`);
  const { page } = tab;
  await tab.ready();
  await kept(tab);
  const link = page.url();
  const loaded = await loadedAt(page);
  await goTo(page, 'Faults');
  const address = link.replace('#', '&view=faults#');
  await expect(page).toHaveURL(address);

  await goTo(page, 'Invite');
  await expect(page.getByRole('textbox', { name: 'Member link' })).toHaveValue(await tab.link());
  await button(page, 'QR code').click();
  await expect(page.getByRole('dialog')).toBeVisible();
  await page.goBack();
  await button(page, 'Menu').click();
  await button(page, 'Present').click();
  await expect(page.getByRole('dialog')).toBeVisible();
  await page.goBack();
  await button(page, 'Simulated').click();
  await expect(page).toHaveURL(/view=simulated-lessons#/);
  await page.goBack();
  await expect(place(page, 'faults')).toBeVisible();
  await page.goForward();
  await expect(button(page, 'Real tabs')).toBeVisible();
  for (const name of ['faults', 'start']) {
    await page.goBack();
    await expect(place(page, name)).toBeVisible();
  }
  await expect(page).toHaveURL(link);
  expect(await loadedAt(page)).toBe(loaded);
  expect(await tab.put('key', 'value')).toMatchObject({ outcome: 'ok' });

  await server.stop();
  await page.goForward();
  await tab.reload();
  await expect(place(page, 'faults')).toBeVisible();
  const copy = await Tab.open(context, address);
  await expect(place(copy.page, 'faults')).toBeVisible();
});

test('the Back button keeps the tab in its new cluster, but a pasted link switches clusters', async ({
  context,
  server,
}) => {
  const tab = await Tab.open(context, server.url);
  const { page } = tab;
  await tab.ready();
  const oldLink = page.url();
  const loaded = await loadedAt(page);
  await goTo(page, 'Invite');
  await button(page, 'New cluster').click();
  await button(page, 'Yes, leave').click();
  await expect(page.getByText('This tab is now in a new cluster.')).toBeVisible();
  await expect(page).toHaveURL(({ hash }) => hash !== new URL(oldLink).hash);
  const newLink = server.url + new URL(page.url()).hash;
  await page.goBack();
  await expect(place(page, 'start')).toBeVisible();
  await expect(page).toHaveURL(newLink);
  expect(await loadedAt(page)).toBe(loaded);

  await page.goto(`${server.url}#story=opening`);
  await expect(page.getByRole('dialog')).toBeVisible();
  await page.keyboard.press('Escape');
  await expect(page).toHaveURL(`${server.url}?view=simulated-rules`);
  await page.goBack();
  await expect(place(page, 'start')).toBeVisible();
  await expect(page).toHaveURL(newLink);
});
