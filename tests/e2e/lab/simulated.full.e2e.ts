import type { Page } from '@playwright/test';
import { runCommand } from '../support/command.ts';
import { firefoxPath, test } from '../support/firefox.ts';
import { expect, goTo, showDetails, Tab } from '../support/fixtures.ts';
import { goOn, next, sentence } from '../support/lesson-reader.ts';
import { kept } from '../support/offline.ts';

const button = (page: Page, name: string | RegExp) => page.getByRole('button', { name, exact: true });
const hash = (page: Page) => page.locator('tabraft-free-play .hash');
const notice = (page: Page) => page.locator('tabraft-time-bar .notice');

test.describe('offline', () => {
  test.use({ serviceWorkers: 'allow', viewport: { width: 390, height: 800 } });

  test('one tab on a phone runs a lesson to its end, and returns to its real node', async ({
    context,
    server,
  }) => {
    const tab = await Tab.open(context, server.url);
    const { page } = tab;
    await tab.ready();
    await kept(tab);
    await server.stop();
    await tab.reload();
    await goTo(page, 'Learn');
    await button(page, 'Simulate: The leader dies').click();
    await expect(page.getByRole('status', { name: 'Cluster state' })).toHaveText(/Simulated: your node is A/);
    await expect(next(page)).toBeFocused();
    await expect(sentence(page)).toBeInViewport({ ratio: 1 });
    await goOn(page);
    await button(page, 'Menu').click();
    await button(page, 'Real tabs').click();
    await expect(page.getByText('A is the only member.')).toBeVisible();
    expect(await tab.put('key', 'value')).toMatchObject({ outcome: 'ok' });
  });
});

test('the simulator loads on demand, and a link opens the same moment in Chromium and Firefox', async ({
  context,
  server,
  firefox,
}) => {
  test.skip(firefoxPath === undefined, 'No Firefox is installed.');
  const { page } = await Tab.open(context, server.url);
  await goTo(page, 'Learn');
  await expect(button(page, /^Simulate: /).first()).toBeVisible();
  expect(await page.evaluate(() => customElements.get('tabraft-time-bar') === undefined)).toBe(true);
  await button(page, 'Simulated').click();
  await button(page, 'Play').click();
  await showDetails(page);
  await page.getByLabel('Nodes').selectOption('5');
  await page.getByLabel('Client load').selectOption('Raft');
  await button(page, 'Next commit').click();
  await button(page, 'Messages').click();
  await button(page, 'Drop').click();
  await button(page, /^Trigger an election timeout on/)
    .first()
    .click();
  // By keyboard, and back in time.
  const time = page.locator('tabraft-time-bar .time');
  for (const [control, key] of [
    [button(page, 'Next commit'), 'Enter'],
    [page.getByLabel('Moment', { exact: true }), 'ArrowLeft'],
  ] as const) {
    const before = await time.innerText();
    await control.press(key);
    await expect(time).not.toHaveText(before);
  }
  const link = await page.getByLabel('Link to this moment').inputValue();
  const expected = await hash(page).innerText();
  expect(link.length).toBeLessThan(160);

  const other = await context.newPage();
  await other.goto(link);
  await expect(hash(other)).toHaveText(expected);
  await expect(other.locator('tabraft-time-bar .time')).toHaveText(await time.innerText());

  const fox = await firefox.newPage();
  await fox.goto(link);
  const shown = () =>
    document.querySelectorAll('tabraft-app')[1]?.shadowRoot?.querySelector('tabraft-free-play')?.view
      ?.simulated?.hash;
  await expect.poll(() => fox.evaluate(shown)).toBe(expected);

  await other.goto(link.slice(0, -4));
  await expect(notice(other)).toContainText('This link is invalid.');
});

test('a failing seed’s link opens its violation, with the same hash as on the command line', async ({
  page,
  server,
}) => {
  const args = ['--from', '3', '--seeds', '1', '--mutant', 'forgets-vote'];
  const { out } = await runCommand('sim', args);
  const [, fragment = ''] = /open http:\S+(#s=\S+)/.exec(out) ?? [];
  const [, printed = 'none'] = /trace hash is ([0-9a-f]{16})/.exec(out) ?? [];
  await page.goto(server.url + fragment);
  await expect(notice(page)).toContainText('The invariant “one vote a term” is violated');
  await expect(hash(page)).toHaveText(printed);
  await expect(page.locator('tabraft-stage:visible .say .bad')).toHaveText(
    /^The invariant “one vote a term” is violated: \w/,
  );
  await showDetails(page);
  for (const name of ['Run', 'Next commit']) await expect(button(page, name)).toBeDisabled();
});

test('a reload preserves a challenge, including the steps taken after opening its link', async ({
  context,
  server,
}) => {
  const tab = await Tab.open(context, server.url);
  const { page } = tab;
  const panel = page.locator('tabraft-challenges');
  await tab.ready();
  for (const name of ['Simulated', 'Play', 'Challenges']) await button(page, name).click();
  await panel.getByRole('combobox').selectOption('two-at-once');
  for (const name of ['Elect: A', 'Next commit', 'Isolate: A'])
    await panel.getByRole('button', { name, exact: true }).click();
  await expect(panel.getByRole('button', { name: 'Heal: A' })).toBeVisible();

  await tab.reload();
  await expect(panel.getByRole('button', { name: 'Heal: A' })).toBeVisible();
  expect(await tab.put('key', 'value')).toMatchObject({ outcome: 'ok' });
  for (const name of ['Elect: B', 'Run']) await panel.getByRole('button', { name, exact: true }).click();
  const link = await panel.getByLabel('Link to this moment').inputValue();
  await button(page, 'Real tabs').click();
  await tab.reload();
  expect(new URL(page.url()).search).toBe('');
  await expect(page.getByText('A is the only member.')).toBeVisible();

  const teacher = await context.newPage();
  const graded = teacher.locator('tabraft-challenges');
  await teacher.setViewportSize({ width: 390, height: 844 });
  await teacher.goto(link);
  await expect(teacher.getByText(/^Solved/)).toBeInViewport({ ratio: 0.95 });
  await graded.getByRole('button', { name: 'Crash: C' }).click();
  await expect(graded.getByRole('button', { name: 'Restart: C' })).toBeVisible();
  await teacher.reload();
  await expect(graded.getByRole('button', { name: 'Restart: C' })).toBeVisible();
});
