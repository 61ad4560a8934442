import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { build, preview } from 'vite';
import { installPackage } from '../../scripts/install-package.mjs';
import { placeExample } from './support/example-builds.ts';
import { expect } from './support/fixtures.ts';
import { test } from './support/kit.ts';

// The example in examples/auction, as a project that has the package from its tarball.

const NAMES = ['Ada', 'Bob', 'Cleo', 'Dan', '<b>Eve</b>'];

let installation: string;

test.beforeAll(async () => {
  test.setTimeout(600_000); // npm and two builds, on a machine that may be busy
  installation = (await installPackage()).fromTarball;
});

/**
 * Clicks one of the three buttons once the countdown shows at most `seconds`, and resolves with the answer. It runs in the
 * page, so that a busy test process cannot miss the moment.
 */
function bid(page: Page, button: number, seconds = Infinity): Promise<string> {
  return page.evaluate(
    async ([at, most]) => {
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
      document.querySelectorAll<HTMLElement>('[aria-label=Bid] button')[at]?.click();
      await new Promise((resolve) => setTimeout(resolve));
      await until(() => /^(You have bid|Somebody was faster|Too late)/.test(textOf('status')));
      return textOf('status');
    },
    [button, seconds] as const,
  );
}

/** Kills the page when its countdown shows the last second. The dialog stops the page until the kill has arrived. */
async function killInLastSecond(page: Page): Promise<void> {
  const devTools = await page.context().newCDPSession(page);
  const stopped = page.waitForEvent('dialog', { timeout: 60_000 });
  await page.getByRole('timer').evaluate((timer) => {
    const check = () => parseFloat(timer.textContent) < 1 && alert(timer.textContent);
    new MutationObserver(check).observe(timer, { subtree: true, characterData: true });
  });
  expect((await stopped).message()).toMatch(/^0\.\d s$/);
  const crashed = page.waitForEvent('crash');
  devTools.send('Page.crash').catch(() => undefined); // A page that has crashed does not respond.
  await crashed;
  await page.close();
}

test('five browsers agree on one sale over 200 ms, although the host is killed in the last second', async ({
  tabraft,
}) => {
  const config = {
    root: await placeExample(installation, 'auction'),
    logLevel: 'error',
    preview: { port: 0 },
  } as const;
  const sources = ['auction.ts', 'main.tsx', 'room.tsx'].map((file) =>
    readFileSync(join(config.root, file), 'utf8'),
  );
  expect(sources.join('').trimEnd().split('\n').length).toBeLessThanOrEqual(150);
  await build(config);
  const server = await preview(config);
  const people = await tabraft.openPeople(5, server.resolvedUrls?.local[0] ?? '');
  const errors: string[] = [];
  for (const [at, page] of people.entries()) {
    page.on('console', (message) => message.type() === 'error' && errors.push(message.text()));
    page.on('pageerror', ({ message }) => errors.push(message));
    await page.getByLabel('Your name').fill(NAMES[at] ?? '');
  }
  const [host, bob, cleo] = people;
  const guests = people.slice(1);
  expect(await tabraft.leader()).toBe(host);
  await tabraft.delay(100);

  const acknowledged: { name: string | undefined; price: number }[] = [];
  const play = async (page: Page, button: number, seconds?: number) => {
    const [, price] = /^You have bid \$(\d+) for lot 1/.exec(await bid(page, button, seconds)) ?? [];
    if (price !== undefined) acknowledged.push({ name: NAMES[people.indexOf(page)], price: Number(price) });
  };
  const playRounds = async (page: Page, at: number) => {
    for (const round of [0, 1, 2]) await play(page, (at + round) % 3);
  };
  await Promise.all(people.map(playRounds));
  // Bob's bid goes to the dead host. The next executor either takes it in time, or has closed the lot.
  await Promise.all([killInLastSecond(host), play(bob, 0, 0.5)]);

  acknowledged.sort((a, b) => b.price - a.price);
  const [winner] = acknowledged;
  const sale = `Sold to ${winner?.name} for $${winner?.price}`;
  expect(acknowledged.length).toBeGreaterThanOrEqual(3);
  for (const page of guests) await expect(page.getByText(/^Sold to/)).toHaveText([sale]);
  // A second close would have sold the next lot before this bid.
  expect(await bid(cleo, 0)).toBe('You have bid $10 for lot 2.');
  const bids = ['Cleo $10', ...acknowledged.map(({ name, price }) => `${name} $${price}`)];
  await Promise.all(
    guests.map(async (page) => {
      await expect(page.getByLabel('Bids').getByRole('listitem')).toHaveText(bids);
      await expect(page.getByText(/^Sold to/)).toHaveText([sale]);
    }),
  );
  expect(errors).toEqual([]);
  await server.close();
});
