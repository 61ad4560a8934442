import type { Page } from '@playwright/test';
import { leap, setDeviceClock } from '../support/device-clock.ts';
import { connectedTo, expect, openCluster, Tab, test, goTo } from '../support/fixtures.ts';
import { show } from '../support/window.ts';

const HOUR_MS = 3_600_000;

/** The page draws what moves, and shows the timeline. */
async function look(page: Page): Promise<void> {
  await show(page);
  await page.emulateMedia({ reducedMotion: 'no-preference' });
  await page.setViewportSize({ width: 1280, height: 2400 });
  await goTo(page, 'Inspect', 'Timeline');
  await page.getByRole('checkbox', { name: 'Heartbeats' }).check();
}

/** How long ago the newest event in words happened, by the clock of this page. */
async function newestAgeMs(page: Page, member: string): Promise<number> {
  const rows = page
    .locator('tabraft-event-log .row')
    .filter({ has: page.getByText(member, { exact: true }) });
  const time = await rows.last().locator('time').getAttribute('datetime');
  return (await page.evaluate(() => Date.now())) - Date.parse(time ?? '');
}

/** The ring draws messages, and the timeline has new events of each member at the page's own time. */
async function expectLively(page: Page, members: readonly string[]): Promise<void> {
  for (const member of members)
    await expect
      .poll(async () => Math.abs(await newestAgeMs(page, member)), { message: `events of ${member}` })
      .toBeLessThan(5000);
  await expect(page.locator('tabraft-timeline-section .flights')).toHaveText(/: [1-9]\d* messages? shown/);
  await expect(page.locator('tabraft-timeline .counts')).toHaveText(/ [1-9]\d* messages? shown/);
}

test('diagrams and traces keep updating after the machine has slept for an hour', async ({
  context,
  server,
}) => {
  await setDeviceClock(context);
  const tabs = await openCluster(context, server.url, 3);
  const [first] = tabs;
  if (first === undefined) throw new Error('no tabs');
  const { page } = first;
  await look(page);
  await expectLively(page, ['A', 'B', 'C']);
  await leap(page, HOUR_MS);
  await expectLively(page, ['A', 'B', 'C']);

  const now = await page.evaluate(() => Date.now());
  await first.put('after', 'the sleep');
  await expectLively(page, ['A', 'B', 'C']);
  const text = await page.evaluate(
    (from) => window.tabraft.trace.export('text', 'cluster', { from, to: from + 10_000 }),
    now,
  );
  const times = text
    .trimEnd()
    .split('\n')
    .map((line) => Date.parse(`${line.slice(0, 23)}Z`))
    .filter((time) => !Number.isNaN(time));
  expect(times.length).toBeGreaterThan(10);
  expect(Math.min(...times)).toBeGreaterThanOrEqual(now - 1);

  // Set back to what it was: the pictures neither stop nor show the past again.
  await leap(page, -HOUR_MS);
  await expectLively(page, ['A', 'B', 'C']);
});

test('devices with different clocks, one of them in the wrong year, appear in one diagram', async ({
  context,
  otherBrowser,
  server,
}) => {
  const tabs = await openCluster(context, server.url, 2);
  const [first] = tabs;
  if (first === undefined) throw new Error('no tabs');
  const phone = await otherBrowser();
  await setDeviceClock(phone, 400 * 24 * HOUR_MS);
  const other = await Tab.open(phone, await first.link());
  const { name } = await other.ready();
  await connectedTo(first, 2);
  for (const { page } of [first, other]) {
    await look(page);
    await expectLively(page, ['A', 'B', name ?? 'C']);
  }
});
