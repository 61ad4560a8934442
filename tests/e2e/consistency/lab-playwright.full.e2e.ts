import { writeFile } from 'node:fs/promises';
import { buildKitScripts } from '../../../scripts/package/build-kits.mjs';
import { playwrightTestOf } from '../../../src/lab/inspect/tests/scripts.ts';
import { Pages } from '../../../src/rooms/test-kits/playwright/pages.ts';
import { expect, ROOT, test } from '../support/fixtures.ts';
import { runAsUser } from '../support/user-command.ts';

test('the example Playwright test from the lab and the manual passes', async ({
  server,
  launchOptions,
}, info) => {
  const config = info.outputPath('playwright.config.js');
  const options = { testDir: '.', outputDir: 'results', use: { launchOptions } };
  await writeFile(config, `export default ${JSON.stringify(options)};`);
  await writeFile(info.outputPath('lab.spec.ts'), playwrightTestOf(server.url));
  const { code, output } = await runAsUser(ROOT, 'npx', 'playwright', 'test', '--config', config);
  expect([code, output]).toEqual([0, expect.stringContaining('1 passed')]);
});

test('openPeople rejects the lab’s page, and explains a timeout on a page that opens no cluster', async ({
  server,
  browser,
  profile,
}) => {
  const tabraft = new Pages(browser, await buildKitScripts(profile), 1);
  await expect(tabraft.openPeople(3, server.url)).rejects.toThrow(/is the lab, .* with plain Playwright/);
  tabraft.openPeople(3, 'about:blank').catch(() => undefined);
  await expect(() => {
    expect(() => tabraft.explainTimeout()).toThrow(/about:blank has opened no cluster.*use openPerson/);
  }).toPass();
  await tabraft.close();
});
