import type { Page } from '@playwright/test';
import type { TimelineSection } from '../../../src/lab/inspect/timeline/section.ts';
import { agreedLeader, expect, goTo, searchEvents, test } from '../support/fixtures.ts';
import { shareRealCluster } from '../support/shared-cluster.ts';

// Playwright's own launch makes every tab look visible.
const cluster = shareRealCluster();

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const headline = (page: Page) => page.locator('tabraft-stage .say');
const isHidden = (page: Page) => page.evaluate(() => document.hidden);

test('a tab that was hidden during an election shows the current state, and marks the gap', async () => {
  const tabs = await cluster.tabs();
  const [a, b, { page }] = tabs;
  expect(await agreedLeader(tabs)).toBe(a);
  await goTo(page, 'Inspect', 'Timeline');
  await expect(headline(page)).toContainText('All three replicas agree');
  await page.getByRole('button', { name: /^A:/ }).click();
  await button(page, 'Isolate').click();
  await expect(headline(page)).toContainText('A is cut off');

  await b.page.bringToFront();
  await expect.poll(() => isHidden(page)).toBe(true);
  await expect(headline(b.page)).toContainText(/[BC] is the leader/);
  await button(b.page, 'Heal all').click();
  await button(b.page, 'Put').click();
  await expect(b.page.getByText('3 of 5 done')).toBeVisible();
  await b.reload();
  await expect(b.page.getByText('4 of 5 done')).toBeVisible();
  const missedAt = Date.now();
  const { name } = await (await agreedLeader(tabs)).status();

  await page.bringToFront();
  await expect(headline(page)).toContainText(`${name ?? ''} is the leader. All three replicas agree.`);
  const timeline = page.locator('tabraft-timeline-section');
  await button(page, 'All').click();
  await expect(timeline).toContainText('This tab missed events');
  await timeline.evaluate((section: TimelineSection, at) => section.playback?.seek(at), missedAt);
  await expect(headline(page)).toContainText('This tab did not observe that moment.');
  await expect(page.getByRole('button', { name: /^A: Unknown/ })).toBeVisible();
  await goTo(page, 'Inspect', 'Logs');
  await expect(page.getByText('The logs at that moment are unknown.')).toBeVisible();
  await button(page, 'Live').click();
  await goTo(page, 'Inspect', 'Invariants');
  await expect(page.locator('tabraft-promises')).toContainText('holds');
  await expect(page.locator('tabraft-promises')).not.toContainText('violated');
  await expect(await searchEvents(page, 'healed')).toContainText(
    'Fault healed: isolate (drop everything from A;',
  );
  await goTo(page, 'Start');
  await expect(page.getByText('4 of 5 done')).toBeVisible();

  await button(page, 'Run the test').click();
  await b.page.bringToFront();
  await expect(b.page.getByText('5 of 5 done')).toBeVisible({ timeout: 90_000 });
  await page.bringToFront();
  await expect(page.getByText('5 of 5 done')).toBeVisible();

  // A was hidden through all of these faults, and now checks them in the stored traces.
  await a.page.bringToFront();
  await goTo(a.page, 'Inspect', 'Invariants');
  const completeness = a.page.getByRole('listitem').filter({ hasText: 'leader completeness' });
  await expect(completeness).toContainText('holds');
  await expect(a.page.locator('tabraft-promises')).not.toContainText('violated');
});

test('a class sees new writes while the teacher’s tab is hidden', async () => {
  const [a, , { page }] = await cluster.tabs();
  await page.bringToFront();
  await goTo(page, 'Invite');
  await button(page, 'Open a class').click();
  const viewer = await cluster.browser.newPage(await page.getByText('#class=').first().innerText());
  await expect.poll(() => isHidden(page)).toBe(true);
  expect(await a.put('x', 'later')).toMatchObject({ outcome: 'ok' });
  await expect(viewer.locator('.card .value')).toHaveText(['x = later', 'x = later', 'x = later']);
});
