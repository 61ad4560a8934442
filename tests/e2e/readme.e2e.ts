import type { BrowserContext, Page } from '@playwright/test';
import { codeBlocksOf } from '../../scripts/testing/code-blocks.mjs';
import { test } from './support/app-site.ts';
import { expect } from './support/fixtures.ts';

declare global {
  var buy: (seat: string, buyer: string) => Promise<boolean>;
}

/** The functions that the example leaves to its reader. */
const READERS_CODE = `
  const write = (tag, text) => (document.querySelector(tag).textContent = text);
  document.body.innerHTML = '<a></a><output></output>';
  const showLink = (link) => write('a', link);
  const show = (entries) => write('output', entries.map(({ key, value }) => key + ': ' + value).join());
  globalThis.buy = buy;`;

/** Opens an address, and runs the README's example in that page. */
async function runExample(device: BrowserContext, url: string): Promise<Page> {
  const examples = (await codeBlocksOf('README.md')).filter(({ language }) => language === 'js');
  expect(examples).toHaveLength(1);
  const page = await device.newPage();
  await page.goto(url);
  await page.addScriptTag({ type: 'module', content: `${READERS_CODE}\n${examples[0]?.code}` });
  await expect(page.locator('a')).toContainText('http');
  return page;
}

test('the README’s example sells no seat twice on two devices, of which one opens the link that the other shows', async ({
  otherBrowser,
  site,
}) => {
  const first = await runExample(await otherBrowser(), site.url);
  const second = await runExample(await otherBrowser(), await first.locator('a').innerText());
  const devices = [first, second];

  const sales: string[] = [];
  for (const seat of ['seat/1', 'seat/2', 'seat/3']) {
    const results = await Promise.all(
      devices.map((page, at) =>
        page.evaluate((order) => buy(order.seat, order.buyer), { seat, buyer: `buyer ${at}` }),
      ),
    );
    expect(results.toSorted()).toEqual([false, true]);
    sales.push(`${seat}: buyer ${results.indexOf(true)}`);
  }
  for (const page of devices) await expect(page.locator('output')).toHaveText(sales.join());
});
