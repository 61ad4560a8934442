import type { Page } from '@playwright/test';
import type { PresentView } from '../../../src/lab/classroom/present.ts';
import { agreedLeader, expect, openCluster, test } from '../support/fixtures.ts';

/** The smallest text of the picture, as large as it is drawn, in CSS pixels. */
async function smallestLabel(page: Page): Promise<number> {
  return page.locator('tabraft-present tabraft-stage :is(.card, .head, .box.write)').evaluateAll((nodes) => {
    const labels = nodes.flatMap((node) => [node, ...node.querySelectorAll('*')]);
    const isText = (element: Element): boolean =>
      [...element.childNodes].some(
        ({ nodeType, textContent }) => nodeType === 3 && textContent?.trim() !== '',
      ) && !element.matches('.hidden-text');
    const sizes = labels.filter(isText).map((element) => {
      const { currentCSSZoom: zoom } = element as Element & { currentCSSZoom: number };
      return Number.parseFloat(getComputedStyle(element).fontSize) * zoom;
    });
    return Math.min(...sizes);
  });
}

test('Present mode shows the cluster, and its shortcuts write, kill the leader, split the vote and heal', async ({
  context,
  server,
}) => {
  const tabs = await openCluster(context, server.url, 3);
  const leading = await agreedLeader(tabs);
  const tab = tabs.find((other) => other !== leading);
  if (tab === undefined) throw new Error('three tabs');
  await tab.show();
  const { page } = tab;
  await page.setViewportSize({ width: 1920, height: 1080 });
  await page.getByRole('button', { name: 'Menu' }).click();
  await page.getByRole('button', { name: 'Present' }).click();
  const says = page.getByRole('status', { name: 'What happens' });
  await expect(says).toHaveText(`${(await leading.status()).name} is the leader. All writes go through it.`);
  await expect.poll(() => smallestLabel(page)).toBeGreaterThanOrEqual(28);

  await page.keyboard.press('c');
  await expect(says).toHaveText('The write is committed: a majority has stored it.');
  expect(await leading.get('presented')).toEqual({ outcome: 'ok', value: '1' });

  const { term } = await tab.status();
  await page.keyboard.press('a');
  await expect.poll(async () => (await tab.status()).term).toBeGreaterThan(term);
  await agreedLeader(tabs);
  const lines = await page.evaluate(() => window.tabraft.trace.export('jsonl', 'cluster'));
  const events = lines
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as { kind: string; role?: string; term?: number; node: string })
    .filter((event) => event.kind === 'role' && event.term === term + 1);
  const rivals = new Set(events.filter(({ role }) => role === 'candidate').map(({ node }) => node));
  expect(rivals.size).toBe(2);
  expect(events.filter(({ role }) => role === 'leader')).toEqual([]);

  const victim = await agreedLeader(tabs);
  if (victim === tab)
    await tab.page.evaluate(
      (name) => window.tabraft.raft.transferLeadership(name),
      (await leading.status()).name ?? '',
    );
  await expect.poll(async () => (await tab.status()).role).not.toBe('leader');
  const doomed = await agreedLeader(tabs);
  // The key kills the leader that the page shows.
  await expect
    .poll(() => page.locator('tabraft-present').evaluate((shown: PresentView) => shown.view?.status.leader))
    .toBe((await doomed.status()).name);
  await page.keyboard.press('c');
  await expect(says).toHaveText('The write is committed: a majority has stored it.');
  await page.keyboard.press('k');
  // Without the crash, the result would stay for eight seconds.
  await expect(says).not.toContainText('The write is committed', { timeout: 3000 });
  await expect.poll(async () => (await doomed.status()).role).toBe('stopped');
  await agreedLeader(tabs.filter((other) => other !== doomed));
  await page.keyboard.press('h');
  await doomed.ready();
  await agreedLeader(tabs);

  await page.keyboard.press('q');
  const code = page.getByRole('img', { name: /^QR code for the class/ });
  await expect(code).toBeVisible();
  expect((await code.boundingBox())?.height).toBeGreaterThan(800);
  await page.keyboard.press('Escape');
  await expect(says).toHaveCount(0);
});
