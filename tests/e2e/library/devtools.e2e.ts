import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gather, test } from '../support/app-site.ts';
import { click, mount, plainPage } from '../support/devtools.ts';
import { expect } from '../support/fixtures.ts';

// tests/rooms/devtools tests the logic in simulated tabs.

const MARKUP = '<img src=x>';

test('the panel edits a key by keyboard, takes its tab offline until it is unmounted, and resets the room', async ({
  browser,
  context,
  site,
}) => {
  const other = await browser.newContext();
  const [host, tab] = await gather([await plainPage(context, site), await plainPage(other, site)]);
  const { page } = tab;
  const errors: Error[] = [];
  page.on('pageerror', (error) => errors.push(error));
  const stored = () => host.page.evaluate(async () => (await appCluster.entries()).map(({ value }) => value));
  const value = page.getByRole('textbox', { name: 'Value' });
  await mount(page);
  await page.getByRole('button', { name: 'tabraft' }).press('Enter');
  await host.page.evaluate((text) => appCluster.put(`${text}  a\n\u202eb `, text), MARKUP);
  const label = `${MARKUP}\\u{20} a\\u{a}\\u{202e}b\\u{20}`;
  await expect(page.getByRole('option')).toHaveText([`${label} ${MARKUP}`, 'before yes']);
  for (const key of ['Tab', 'Tab', 'Tab', 'Tab', 'Tab', 'ArrowDown', 'Enter']) await page.keyboard.press(key);
  await expect(value).toBeFocused();
  await value.fill('mine');
  await host.put('before');
  await expect(page.getByRole('button', { name: 'Save' })).toBeDisabled();
  await page.getByRole('button', { name: 'Overwrite' }).press('Enter');
  await expect(page.getByText('Saved.')).toBeVisible();
  expect(await stored()).toEqual([MARKUP, 'mine']);
  await page.keyboard.press('Escape');
  await expect(page.getByRole('option', { name: 'before' })).toBeFocused();

  await click(page, 'Peers', 'tab');
  await expect(page.getByRole('row', { name: 'A Leader' })).toContainText('WebRTC, direct');
  await click(page, 'Network', 'tab');
  await page.getByRole('switch').check();
  await tab.until({ phase: 'no-quorum' });
  await page.evaluate(() => appCluster.get('before', { timeoutMs: 50 }).catch(() => null));
  await click(page, /Errors/, 'tab');
  await expect(page.getByRole('row', { name: 'get("before")' })).toContainText('failed');
  await page.evaluate(() => unmountDevtools());
  await tab.until({ phase: 'ready' });

  await mount(page);
  await click(page, 'Reset', 'tab');
  await click(page, 'Reset room…');
  await expect(page.getByRole('button', { name: 'Cancel' })).toBeFocused();
  expect(await stored()).toHaveLength(2);
  await click(page, 'Delete everything');
  await expect(page.getByText('The room was reset.')).toBeVisible();
  expect(await stored()).toEqual([]);
  await tab.call('close');
  await expect(page.locator('tabraft-devtools')).toHaveCount(0);
  expect(errors).toEqual([]);
  await other.close();
});

test('on a server, the built module needs no package, defines no DOM globals and mounts nothing', ({
  site,
}) => {
  const input = `${readFileSync(join(site.folder, 'lib/devtools.js'), 'utf8')}
    mountDevtools(null)();
    console.log(typeof customElements, typeof HTMLElement, typeof CSSStyleSheet);`;
  const output = execFileSync(process.execPath, ['--input-type=module'], {
    input,
    cwd: site.folder,
    encoding: 'utf8',
  });
  expect(output.trim()).toBe('undefined undefined undefined');
});
