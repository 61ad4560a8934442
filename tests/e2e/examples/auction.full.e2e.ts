import { copyFile, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { build, preview } from 'vite';
import { installPackage } from '../../../scripts/testing/install-package.mjs';
import type * as GuestModule from '../../../src/rooms/library/guest.ts';
import { placeExample } from '../support/example-builds.ts';
import { expect } from '../support/fixtures.ts';
import { test } from '../support/kit.ts';

// The example in examples/auction, as a project that has the package from its tarball.

let installation: string;

test.beforeAll(async () => {
  test.setTimeout(600_000); // npm and two builds, on a machine that may be busy
  installation = (await installPackage()).fromTarball;
});

/**
 * Seals a bid once the countdown shows at most `seconds`, and resolves with the answer. It runs in the page, so that a busy
 * test process cannot miss the moment.
 */
async function bid(page: Page, price: number, seconds = Infinity): Promise<string> {
  await page.getByLabel('Your bid').fill(String(price));
  return page.evaluate(async (most) => {
    const textOf = (role: string) => document.querySelector(`[role=${role}]`)?.textContent ?? '';
    const until = (isDone: () => boolean) =>
      new Promise<void>((resolve) => {
        const check = () => isDone() && resolve();
        new MutationObserver(check).observe(document, {
          subtree: true,
          childList: true,
          characterData: true,
        });
        check();
      });
    await until(() => parseFloat(textOf('timer')) <= most);
    document.querySelector('form')?.requestSubmit();
    await new Promise((resolve) => setTimeout(resolve));
    await until(() => textOf('status') !== 'Bidding…');
    return textOf('status');
  }, seconds);
}

/** Opens the page's link with the package's own file, which no bundler has touched, and tries to read the bids. */
function pry(page: Page): Promise<unknown[]> {
  return page.evaluate(async (file) => {
    const { openGuest } = (await import(file)) as typeof GuestModule;
    const guest = await openGuest({ app: 'auction', signaling: '/signaling', invitation: location.hash });
    // The guest does not know its rights yet, so the member has to refuse.
    const reads = [guest.entries({ prefix: 'sealed/' }), guest.entries(), guest.get('sale')];
    const results = await Promise.allSettled(reads);
    await guest.close();
    return results.map((each) =>
      each.status === 'fulfilled' ? 'ok' : (each.reason as GuestModule.ClusterError).code,
    );
  }, '/guest.js');
}

async function serveAuction() {
  const root = await placeExample(installation, 'auction');
  await mkdir(join(root, 'public'));
  await copyFile(join(root, 'node_modules/tabraft/lib/guest.js'), join(root, 'public/guest.js'));
  const config = { root, logLevel: 'error', preview: { port: 0 } } as const;
  await build(config);
  return preview(config);
}

/** Whether the page has loaded the code that starts a node. */
function hasLibrary(page: Page): Promise<boolean> {
  return page.evaluate(async () => {
    const scripts = performance.getEntriesByType('resource').filter(({ name }) => name.endsWith('.js'));
    const texts = await Promise.all(scripts.map(async ({ name }) => (await fetch(name)).text()));
    return texts.some((text) => text.includes('new Worker('));
  });
}

/**
 * Kills the page when its countdown shows the last second. Until the kill has arrived, a dialog stops the page, and a loop
 * its worker. Beside a worker that still responded, the others would take the page for blocked by an action.
 */
async function killInLastSecond(page: Page): Promise<void> {
  const devTools = await page.context().newCDPSession(page);
  for (const worker of page.workers())
    await worker.evaluate(() => {
      new BroadcastChannel('stop').onmessage = () => {
        for (const end = Date.now() + 60_000; Date.now() < end;);
      };
    });
  const stopped = page.waitForEvent('dialog', { timeout: 60_000 });
  await page.getByRole('timer').evaluate((timer) => {
    const workers = new BroadcastChannel('stop');
    const check = () => {
      if (!(parseFloat(timer.textContent) < 1)) return;
      workers.postMessage(null);
      alert(timer.textContent);
    };
    new MutationObserver(check).observe(timer, { subtree: true, characterData: true });
  });
  expect((await stopped).message()).toMatch(/^0\.\d s$/);
  const crashed = page.waitForEvent('crash');
  devTools.send('Page.crash').catch(() => undefined); // A page that has crashed does not respond.
  await crashed;
  await page.close();
}

test('five browsers finish a sealed-bid auction on 200 ms links, although the host is killed in the last second', async ({
  tabraft,
}) => {
  const server = await serveAuction();
  const errors: string[] = [];
  const arrive = async (name: string, url: string) => {
    const page = await tabraft.openPerson(url, { name });
    page.on('console', (message) => message.type() === 'error' && errors.push(message.text()));
    page.on('pageerror', ({ message }) => errors.push(message));
    return page;
  };
  const host = await arrive('host', server.resolvedUrls?.local[0] ?? '');
  const invited = async (name: string, as: string) =>
    arrive(name, await host.getByLabel(`${as} link`).inputValue());
  for (const name of ['Bidders', 'Projector'])
    await host.getByRole('region', { name }).getByRole('button').click();
  const coHost = await invited('co-host', 'Co-host');
  await tabraft.ready();
  const [bob, eve, projector] = await Promise.all([
    invited('Bob', 'Bidders'),
    invited('Eve', 'Bidders'),
    invited('projector', 'Projector'),
  ]);
  await bob.getByLabel('Your name').fill('<b>Bob</b>');
  await eve.getByLabel('Your name').fill('Eve');
  const guestsAt = async (page: Page) =>
    (await page.getByLabel('Guests').locator('bdi').allTextContents()).sort();
  for (const page of [host, coHost])
    await expect.poll(() => guestsAt(page)).toEqual(['<b>Bob</b>', 'Eve', 'Projector']);
  expect(await Promise.all([host, bob, projector].map(hasLibrary))).toEqual([true, false, false]);
  expect([bob.workers(), projector.workers()]).toEqual([[], []]);
  expect(await pry(eve)).toEqual(['forbidden', 'forbidden', 'ok']);
  const bookmark = host.url();
  expect([bookmark, coHost.url()]).toEqual([server.resolvedUrls?.local[0], bookmark]);
  await expect(host.getByLabel('Co-host link')).toBeHidden();
  const reopened = await tabraft.openTab(host, 'about:blank');
  const morning = await tabraft.openTab(host, 'about:blank');
  await tabraft.delay(100);

  await coHost.getByRole('button', { name: 'Open lot 1' }).click();
  const killed = killInLastSecond(host).then(() => reopened.goto(bookmark));
  expect(await Promise.all([bid(bob, 120), bid(eve, 900)])).toEqual([
    'You have bid $120 for lot 1.',
    'You have bid $900 for lot 1.',
  ]);
  await expect(projector.getByText('2 sealed bids')).toBeVisible();
  for (const page of [bob, projector]) await expect(page.getByRole('main')).not.toContainText('900');
  coHost.once('dialog', (dialog) => void dialog.accept());
  await coHost.getByRole('button', { name: 'Remove Eve' }).click();
  // Bob's last bid waits for the host, who has the only vote. If the host returns too soon for an extension,
  // the bid may find the lot closed.
  const lastBid = bid(bob, 150, 0.5);
  await expect(eve.getByRole('alert')).toHaveText('A host has removed you from this room.');
  await eve.reload();
  await expect(eve.getByRole('alert')).toHaveText('A host has removed you from this room.');
  const [answer] = await Promise.all([lastBid, killed]);
  // The page shows no bid once the next lot is up.
  const tooLate = 'Your bid of $150 for lot 1 was not placed. This lot is not open.';
  expect(['You have bid $150 for lot 1.', '', tooLate]).toContain(answer);
  const price = answer === tooLate ? 120 : 150;
  // A second close would have ended the next lot.
  const results = [`Sold to <b>Bob</b> for $${price}`];
  for (const page of [reopened, coHost, bob, projector])
    await expect(page.getByLabel('Lots').locator('b')).toHaveText(results);

  await tabraft.heal();
  await Promise.all([coHost.close(), reopened.close()]);
  await expect(projector.getByRole('alert')).toContainText('No host');
  // The guests' caches need no host. Eve's went with her right.
  await projector.reload();
  await expect(projector.getByLabel('Lots').locator('b')).toHaveText(results);
  await expect(projector.locator('.stage')).toHaveAttribute('data-stale', 'true');
  expect(await eve.evaluate(() => Object.keys(localStorage).join())).not.toContain('guest-cache');
  await Promise.all([bob, eve, projector].map((page) => page.close()));
  await morning.goto(bookmark);
  await expect(morning.getByLabel('Lots').locator('b')).toHaveText(results);
  await expect(morning.getByLabel('Bids')).toHaveText(`<b>Bob</b> $${price}`);
  await morning.getByRole('button', { name: 'Open lot 2' }).click();
  await expect(morning.getByLabel('Lots').locator('b')).toHaveText([...results, 'Open']);
  expect(errors).toEqual([]);
  await server.close();
});
