import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Locator } from '@playwright/test';
import { expect, openCluster, Tab, test, TestServer, goTo } from '../support/fixtures.ts';
import { expectToWork, kept } from '../support/offline.ts';
import { buildVersion } from '../support/version-build.ts';

test.use({ serviceWorkers: 'allow' });

const versionOf = ({ page }: Tab): Locator => page.locator('tabraft-footer .version');
const offerTo = ({ page }: Tab): Locator => page.getByText('A new version is ready');

async function serveFirstVersion(profile: string): Promise<{ server: TestServer; distDir: string }> {
  const distDir = join(profile, 'dist');
  await buildVersion('1.0.1', distDir);
  const server = new TestServer(undefined, distDir);
  await server.start();
  return { server, distDir };
}

test('a tab detects a version that was deployed before it first connected to the server', async ({
  context,
  profile,
}) => {
  const { server, distDir } = await serveFirstVersion(profile);
  let letThrough = (): void => undefined;
  const replaced = new Promise<void>((resolve) => (letThrough = resolve));
  await context.routeWebSocket(/signaling/, async (socket) => {
    await replaced;
    socket.connectToServer();
  });
  try {
    const tab = await Tab.open(context, server.url);
    await kept(tab);
    await buildVersion('1.0.2', distDir);
    letThrough();
    await expect(offerTo(tab)).toBeVisible();
  } finally {
    await server.stop();
  }
});

test('a reloaded tab gets the new version, while another tab keeps working entirely on the old one', async ({
  context,
  profile,
}) => {
  const { server, distDir } = await serveFirstVersion(profile);
  try {
    const [old, reloaded] = await openCluster(context, server.url, 2);
    if (old === undefined || reloaded === undefined) throw new Error('two tabs');
    await kept(old);
    await old.show();
    await goTo(old.page, 'Use');
    await old.page.locator('tabraft-data').getByLabel('Key', { exact: true }).fill('typed');
    await reloaded.show();

    for (const version of ['1.0.2', '1.0.3']) {
      await server.stop();
      await buildVersion(version, distDir);
      await server.start();
      await expect(offerTo(reloaded)).toBeVisible();
      await reloaded.page
        .locator('tabraft-banner-list')
        .getByRole('button', { name: 'Reload this tab' })
        .click();
      await expect(versionOf(reloaded)).toHaveText(`tabraft ${version}`);
      await expect(offerTo(reloaded)).toHaveCount(0);
    }
    await kept(reloaded);

    // By now the server has only files of the newest version.
    await old.show();
    await expect(offerTo(old)).toBeVisible();
    await expect(versionOf(old)).toHaveText('tabraft 1.0.1');
    await old.page.evaluate(() => window.tabraft.node.restart());
    await goTo(old.page, 'Invite');
    await old.page.getByRole('button', { name: 'QR code' }).click();
    await expect(old.page.getByRole('img', { name: /^QR code/ })).toBeVisible();
    await old.page.getByRole('button', { name: 'Close', exact: true }).click();
    await expect(old.page.locator('tabraft-data').getByLabel('Key', { exact: true })).toHaveValue('typed');
    await expectToWork([old, reloaded]);

    // What nobody uses is deleted with the next version.
    const builds = await old.page.evaluate(async () => (await caches.keys()).length);
    expect(builds).toBeLessThanOrEqual(4);
  } finally {
    await server.stop();
  }
});

test('the page picks up a changed configuration once the server responds again', async ({
  context,
  profile,
}) => {
  const configFile = join(profile, 'config.json');
  const configure = async (servers: number): Promise<void> =>
    writeFile(
      configFile,
      JSON.stringify({ servers: Array.from({ length: servers }, (_, at) => ({ name: `N${at}` })) }),
    );
  await configure(3);
  const server = new TestServer(configFile);
  await server.start();
  try {
    const tab = await Tab.open(context, server.url);
    const expectServers = async (servers: number): Promise<void> =>
      expect(tab.page.getByRole('button', { name: 'Open a tab' })).toHaveCount(servers - 1);
    await goTo(tab.page, 'Use');
    await expectServers(3);
    await kept(tab);

    await server.stop();
    await configure(4);
    await tab.reload();
    await expectServers(3);
    await server.start();
    await tab.reload();
    await expectServers(4);

    // Without a reload, the page says so, and the browser keeps it for the time when the server is gone again.
    await server.stop();
    await configure(5);
    await expect(tab.page.getByRole('button', { name: 'Signaling server offline' })).toBeVisible();
    await server.start();
    await expect(tab.page.getByText('The configuration has changed')).toBeVisible();
    await server.stop();
    await tab.reload();
    await expectServers(5);

    await server.start();
    await writeFile(configFile, '{"servers":7}');
    await tab.page.reload();
    await expect(tab.page.getByRole('alert')).toContainText('config.json is not valid');
  } finally {
    await server.stop();
  }
});

test('the page’s reload button waits for an operation in flight, and preserves typed text', async ({
  context,
  profile,
}) => {
  const configFile = join(profile, 'config.json');
  await writeFile(configFile, '{"timing":{"requestTimeoutMs":100000}}');
  const server = new TestServer(configFile);
  await server.start();
  try {
    const [other, tab] = await openCluster(context, server.url, 2);
    if (other === undefined || tab === undefined) throw new Error('two tabs');
    await tab.show();
    const { page } = tab;
    await server.stop();
    await writeFile(configFile, '{"timing":{"requestTimeoutMs":100000,"heartbeatMs":90}}');
    await server.start();
    const reload = page.locator('tabraft-banner-list').getByRole('button', { name: 'Reload this tab' });
    await expect(reload).toBeVisible();

    await goTo(page, 'Use');
    await page.getByText('Transaction', { exact: true }).first().click();
    await page.getByLabel('Row 1 key').fill('half a transaction');
    await page.locator('tabraft-data').getByLabel('Key', { exact: true }).fill('seat');
    await page.locator('tabraft-data').getByLabel('Value', { exact: true }).fill('Ada');
    // The other tab founded the cluster, and has the only vote: nothing can be committed without it.
    await other.page.evaluate(() => window.tabraft.node.pause());
    await page.getByRole('button', { name: 'Put' }).click();
    await reload.click();
    await expect(page.getByText('Waiting for pending operations')).toBeVisible();
    const loaded = page.waitForEvent('load');
    await other.page.evaluate(() => window.tabraft.node.resume());
    await loaded;

    await expect(page.getByRole('region', { name: 'Recent operations' })).toContainText(
      /put seat = "Ada".*ok/s,
    );
    await expect(page.getByLabel('Row 1 key')).toHaveValue('half a transaction');
    await expect(page.locator('tabraft-data').getByLabel('Key', { exact: true })).toHaveValue('seat');
    await expect(page.locator('tabraft-data').getByLabel('Value', { exact: true })).toHaveValue('Ada');
    await tab.ready();
    expect(await tab.get('seat')).toEqual({ outcome: 'ok', value: 'Ada' });
    await expect(reload).toHaveCount(0);
  } finally {
    await server.stop();
  }
});
