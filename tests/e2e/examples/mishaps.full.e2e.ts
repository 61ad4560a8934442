import type { Page } from '@playwright/test';
import { build, preview, type PreviewServer } from 'vite';
import { installPackage } from '../../../scripts/testing/install-package.mjs';
import { placeExample } from '../support/example-builds.ts';
import { expect } from '../support/fixtures.ts';
import { test } from '../support/kit.ts';
import { TodoTab } from '../support/todo-app.ts';

// Double clicks, reloads, outages and dialogs in the four example apps. Their unit tests cover the rest.

let installation: string;
let server: PreviewServer | undefined;

test.beforeAll(async () => {
  test.setTimeout(600_000); // npm and two builds, on a machine that may be busy
  installation = (await installPackage()).fromTarball;
});

test.afterEach(() => server?.close());

async function serve(name: string): Promise<string> {
  const root = await placeExample(installation, name);
  const config = { root, logLevel: 'error', preview: { port: 0 } } as const;
  await build(config);
  server = await preview(config);
  return server.resolvedUrls?.local[0] ?? '';
}

const button = (page: Page, name: string) => page.getByRole('button', { name });

/** Answers the page's next dialogs in order. Returns a list that collects their texts. */
function answer(page: Page, ...answers: boolean[]): string[] {
  const questions: string[] = [];
  page.removeAllListeners('dialog');
  page.on('dialog', (dialog) => {
    questions.push(dialog.message() || dialog.type());
    void (answers.shift() === true ? dialog.accept() : dialog.dismiss());
  });
  return questions;
}

/** Checks that the page asks before it closes, and then closes it. */
async function closeEssential(page: Page): Promise<void> {
  await page.getByText('This is tab A. Keep it open').click();
  const questions = answer(page, true);
  await Promise.all([page.waitForEvent('close'), page.close({ runBeforeUnload: true })]);
  expect(questions).toEqual(['beforeunload']);
}

async function startAnew(page: Page): Promise<void> {
  await expect(page.getByText('Tab A has left.').first()).toBeVisible();
  await expect(button(page, 'Start anew')).toBeVisible({ timeout: 60_000 });
  const questions = answer(page, true);
  await button(page, 'Start anew').press('Enter');
  await expect(page.getByText('Tab A has left.')).toHaveCount(0);
  expect(questions).toEqual([expect.stringContaining('may be lost')]);
}

test('the todo app acts once on a double click, and keeps a new todo through a recovery', async ({
  context,
  otherBrowser,
}) => {
  const ada = await TodoTab.open(context, await serve('todo'));
  await ada.add('milk', 'tea', 'eggs', 'rice');
  await ada.saved();
  const bob = await TodoTab.open(await otherBrowser(), await ada.link());
  await bob.item('milk').getByLabel('Delete').dblclick({ delay: 50 });
  await bob.follow('Active');
  await bob.item('tea').getByRole('checkbox').dblclick({ delay: 50 });
  await bob.saved();
  await ada.expectToShow('+tea', 'eggs', 'rice');

  await closeEssential(ada.page);
  await bob.add('bread');
  await expect(bob.page.getByLabel('Unsaved todos')).toContainText('bread');
  await startAnew(bob.page);
  await bob.saved();
  await bob.page.reload();
  await bob.expectToShow('eggs', 'rice', 'bread');

  // Cleo has no vote, so Bob's sign-out must ask before it erases the only one.
  const cleo = await TodoTab.open(await otherBrowser(), await bob.link());
  await cleo.expectToShow('+tea', 'eggs', 'rice', 'bread');
  await cleo.page.close();
  const questions = answer(bob.page, true, false);
  await button(bob.page, 'Sign out').click();
  await expect.poll(() => questions[1]).toContain('Erase it anyway?');
});

test('the seats app keeps its name, shows its result on a phone, and recovers', async ({
  page: ada,
  otherBrowser,
}) => {
  const url = await serve('seats');
  await ada.setViewportSize({ width: 390, height: 664 });
  await ada.goto(url);
  await expect(button(ada, 'seat 1 free')).toBeVisible();
  const name = await ada.getByLabel('Your name').inputValue();
  await ada.reload();
  await button(ada, 'seat 1 free').dblclick({ delay: 50 });
  await expect(button(ada, `seat 1 ${name}`)).toBeVisible();
  await expect(ada.getByRole('status')).toHaveText('You have seat 1.');
  await expect(ada.getByRole('status')).toBeInViewport({ ratio: 0.9 });
  await ada.getByLabel('Your name').fill(' ');
  await button(ada, 'seat 2 free').click();
  await expect(ada.getByRole('status')).toHaveText('Enter your name first.');
  await expect(ada.getByLabel('Your name')).toBeFocused();

  const bob = await (await otherBrowser()).newPage();
  await bob.goto(url + ((await ada.locator('#invitation').getAttribute('href')) ?? ''));
  await expect(button(bob, `seat 1 ${name}`)).toBeVisible();
  await closeEssential(ada);
  await expect(bob.getByText('Tab A has left.')).toBeVisible();
  await button(bob, 'seat 2 free').click();
  await expect(bob.getByRole('status')).not.toHaveText('Choose a seat.');
  await startAnew(bob);
  await expect(bob.getByRole('status')).toHaveText('Choose a seat.');
  await button(bob, 'seat 2 free').press('Enter');
  await expect(bob.getByRole('status')).toHaveText('You have seat 2.');
});

test('a newcomer with a damaged link can go on, and sees no free seat while the host is away', async ({
  page: ada,
  otherBrowser,
}) => {
  const url = await serve('seats');
  await ada.goto(url);
  await button(ada, 'seat 1 free').click();
  await expect(ada.getByRole('status')).toHaveText('You have seat 1.');
  const link = url + ((await ada.locator('#invitation').getAttribute('href')) ?? '');
  answer(ada, true);
  await ada.goto('about:blank');

  const bob = await (await otherBrowser()).newPage();
  await bob.setViewportSize({ width: 390, height: 664 });
  await bob.goto(link.slice(0, -5));
  await expect(bob.getByText('The link is damaged')).toBeInViewport({ ratio: 1 });
  await expect(bob.getByText('Choose a seat.')).toBeHidden();
  await bob.getByRole('link', { name: 'own hall' }).press('Enter');
  await expect(button(bob, 'seat 1 free')).toBeVisible();

  await bob.goto(link);
  await expect(bob.getByText('looking for other tabs')).toBeInViewport({ ratio: 1 });
  await expect(button(bob, 'unknown')).toHaveCount(24);
  await ada.goto(url);
  await expect(button(bob, 'free')).toHaveCount(23);
});

test('a player keeps their side while their page is away, and the game recovers without its host', async ({
  page: ada,
  otherBrowser,
}) => {
  await ada.goto(await serve('game'));
  await button(ada, 'New room').click();
  const bob = await (await otherBrowser()).newPage();
  await bob.goto(await ada.getByLabel('Invitation').inputValue());
  await bob.getByLabel('Your name').fill('Bob');
  await button(bob, 'Play Red').click();
  await expect(button(ada, 'Bob')).toBeVisible();
  const address = bob.url();
  await bob.goto('about:blank');
  await expect(button(ada, 'Red is away')).toBeDisabled();
  await bob.goto(address);
  await expect(bob.getByRole('status')).toHaveText('Your turn.');

  await closeEssential(ada);
  await startAnew(bob);
  await expect(bob.getByRole('status')).toHaveText('Your turn.');
  await button(bob, 'Column 4').press('Enter');
  await expect(bob.locator('.board[aria-busy=false] .Red')).toHaveCount(1);
});

test('an auction survives a declined question, and a co-host recovers it', async ({
  page: host,
  otherBrowser,
}) => {
  await host.goto(await serve('auction'));
  await host.getByRole('region', { name: 'Bidders' }).getByRole('button').click();
  const link = await host.getByLabel('Bidders link').inputValue();
  const questions = answer(host, false, false);
  await host.getByRole('link', { name: 'Start a new auction' }).press('Enter');
  await button(host, 'Replace the link').press('Enter');
  await expect.poll(() => questions).toHaveLength(2);

  const coHost = await (await otherBrowser()).newPage();
  await coHost.goto(await host.getByLabel('Co-host link').inputValue());
  await expect(coHost.getByLabel('Bidders link')).toHaveValue(link);
  await closeEssential(host);
  await startAnew(coHost);
  const bidder = await (await otherBrowser()).newPage();
  await bidder.goto(link);
  await bidder.getByLabel('Your name').fill('Eve');
  await expect(coHost.getByLabel('Guests')).toContainText('Eve');
});
