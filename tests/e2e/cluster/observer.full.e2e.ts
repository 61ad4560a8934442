import { expect, goTo, openCluster, Tab, test } from '../support/fixtures.ts';
import { limitMembers } from '../support/member-limit.ts';

test('a tab beyond the member limit becomes an observer, and can use Raft and the registers', async ({
  context,
  server,
}) => {
  await limitMembers(context, 3);
  await openCluster(context, server.url, 3);
  const tab = await Tab.open(context, server.url);
  const { page } = tab;
  expect(await tab.ready()).toMatchObject({ role: 'observer', name: null });
  await expect(page.getByRole('button', { name: 'This tab is an observer' })).toBeVisible();
  const diagram = page.locator('tabraft-stage');
  await expect(diagram.getByText('1 observer (non-voting, receiving committed entries)')).toBeVisible();

  expect(await tab.put('key', 'log')).toMatchObject({ outcome: 'ok' });
  expect(await tab.get('key')).toEqual({ outcome: 'ok', value: 'log' });
  await expect(diagram.locator('.member', { hasText: 'observer' })).toContainText('key=log');
  expect(await page.evaluate(() => window.tabraft.abd.put('key', 'register'))).toMatchObject({
    outcome: 'ok',
  });
  expect(await page.evaluate(() => window.tabraft.abd.get('key'))).toEqual({
    outcome: 'ok',
    value: 'register',
  });

  // Page translation replaces text nodes. Only here does a test run Lit's production build with that.
  const state = page.getByRole('status', { name: 'Cluster state' });
  await state.evaluate((element) => {
    for (const node of [...element.childNodes].filter((child) => child instanceof Text))
      node.replaceWith(Object.assign(document.createElement('span'), { textContent: node.data }));
  });
  await page.evaluate(() => window.tabraft.raft.transferLeadership('B'));
  await expect(state).toHaveText('Ready: B is the leader, this tab is an observer');

  // Fault rules name members, so none can cut this tab off.
  await goTo(page, 'Use');
  await page.locator('tabraft-key-value-form').getByLabel('Key', { exact: true }).fill('key');
  await page.getByRole('button', { name: 'Write while cut off' }).click();
  await expect(page.getByRole('region', { name: 'Recent operations' })).toContainText(
    /failed.*cannot be cut off because it is not a member/s,
    { timeout: 5000 },
  );

  // The timeline shows the long id of a node without a name in one line.
  await goTo(page, 'Inspect', 'Timeline');
  await page.getByRole('checkbox', { name: 'Heartbeats' }).check();
  const { memberId } = await tab.status();
  const log = page.locator('tabraft-event-log');
  // Heartbeats keep replacing the rows, so one call must both find and measure a row.
  const height = (): Promise<number | undefined> =>
    log.evaluate(({ shadowRoot }, id) => {
      const names = [...(shadowRoot?.querySelectorAll('.row strong') ?? [])];
      const name = names.findLast((one) => one.textContent.includes(id) && one.checkVisibility());
      return name?.getBoundingClientRect().height;
    }, memberId);
  await expect.poll(height).toBeLessThan(30);
});
