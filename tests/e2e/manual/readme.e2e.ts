import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { BrowserContext, Page } from '@playwright/test';
import { codeBlocksOf } from '../../../scripts/testing/code-blocks.mjs';
import { IMPORT_MAP, test } from '../support/app-site.ts';
import { expect } from '../support/fixtures.ts';

declare global {
  var buy: (seat: string, buyer: string) => Promise<boolean>;
}

/** The functions that the example leaves to its reader. */
const READERS_CODE = `
  const write = (tag, text) => (document.querySelector(tag).textContent = text);
  const showLink = (link) => write('a', link);
  const show = (entries) => write('output', entries.map(({ key, value }) => key + ': ' + value).join());
  globalThis.buy = buy;`;

test.beforeAll(async ({ site }) => {
  const examples = (await codeBlocksOf('README.md')).filter(({ language }) => language === 'js');
  expect(examples).toHaveLength(1);
  const script = `<script type="module">${READERS_CODE}\n${examples[0]?.code}</script>`;
  await writeFile(
    join(site.folder, 'readme.html'),
    `<!doctype html>${IMPORT_MAP}<a></a><output></output>${script}`,
  );
});

async function open(device: BrowserContext, url: string): Promise<Page> {
  const page = await device.newPage();
  await page.goto(url);
  await expect(page.locator('a')).toContainText('http');
  return page;
}

test('the README’s example sells no seat twice on the devices that open its link, in a new tab or in an open one', async ({
  otherBrowser,
  site,
}) => {
  const first = await open(await otherBrowser(), `${site.url}readme.html`);
  const link = await first.locator('a').innerText();
  const second = await open(await otherBrowser(), link);
  const third = await open(await otherBrowser(), `${site.url}readme.html`);
  await third.goto(link);
  await expect(third.locator('a')).toHaveText(link);
  const devices = [first, second, third];

  const sales: string[] = [];
  for (const seat of ['seat/1', 'seat/2', 'seat/3']) {
    const results = await Promise.all(
      devices.map((page, at) =>
        page.evaluate((order) => buy(order.seat, order.buyer), { seat, buyer: `buyer ${at}` }),
      ),
    );
    expect(results.toSorted()).toEqual([false, false, true]);
    sales.push(`${seat}: buyer ${results.indexOf(true)}`);
  }
  for (const page of devices) await expect(page.locator('output')).toHaveText(sales.join());
});
