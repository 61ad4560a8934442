import { join } from 'node:path';
import { chromium, type BrowserContext } from '@playwright/test';
import { certificateFor } from '../../../src/cli/serve/certificate.ts';
import { startServer } from '../../../src/cli/serve/http.ts';
import {
  agreedLeader,
  builtLab,
  expect,
  openCluster,
  ROOT,
  test,
  goTo,
  openMembers,
} from '../support/fixtures.ts';
import { LAUNCH } from '../support/launch.ts';

/** This machine by a name for which browsers make no exception, as they do for localhost. */
const NAME = 'table.test';

interface Site {
  readonly context: BrowserContext;
  readonly url: string;
}

/** A server and a browser of its own, which takes any certificate. */
async function withSite(
  profile: string,
  isSecure: boolean,
  use: (site: Site) => Promise<void>,
): Promise<void> {
  const store = { directory: join(profile, 'certificates'), nowMs: Date.now() };
  const tls = isSecure ? await certificateFor([NAME], store) : null;
  const files = { distDir: builtLab(), configFile: join(ROOT, 'config.json') };
  const origins = [`https://${NAME}`];
  const server = await startServer({ port: 0, host: '127.0.0.1', tls, origins, ...files });
  const context = await chromium.launchPersistentContext(join(profile, 'browser'), {
    ...LAUNCH,
    args: [...LAUNCH.args, `--host-resolver-rules=MAP ${NAME} 127.0.0.1`],
    ignoreHTTPSErrors: true,
  });
  try {
    await use({ context, url: `${isSecure ? 'https' : 'http'}://${NAME}:${server.port}/` });
  } finally {
    await context.close();
    await server.close();
  }
}

test('over HTTPS two tabs form a cluster at an address that is not localhost', async ({ profile }) => {
  await withSite(profile, true, async ({ context, url }) => {
    const tabs = await openCluster(context, url, 2);
    const leader = await agreedLeader(tabs);
    expect(await leader.put('key', 'value')).toMatchObject({ outcome: 'ok' });
    for (const tab of tabs) {
      const { page } = tab;
      await tab.show();
      await openMembers(page);
      await expect(page.getByText('Other devices cannot open a localhost link')).toHaveCount(0);
      const rows = page.getByRole('group', { name: /^Member / });
      await expect(rows.filter({ hasText: 'this tab' })).toHaveText(/Chrom\w+ on /);
      await expect(rows.filter({ hasText: 'this browser' })).toHaveText(/Chrom\w+ on /);
      await goTo(page, 'Inspect');
      await expect(page.getByText(/wss:\/\/table\.test:\d+\/signaling/)).toBeVisible();
    }
  });
});

test('over plain HTTP at an address that is not localhost, the page says what it needs', async ({
  profile,
}) => {
  await withSite(profile, false, async ({ context, url }) => {
    const page = await context.newPage();
    await page.goto(url);
    const alert = page.getByRole('alert');
    await expect(alert).toContainText('This address is not secure');
    await expect(alert).toContainText('needs https: or localhost');
    await expect(alert).toContainText('npm start -- --https --host 0.0.0.0');
    expect(await page.evaluate(() => 'tabraft' in window)).toBe(false);
  });
});

test('the QR code renderer is loaded when a QR code is first shown', async ({ context, server }) => {
  const [tab] = await openCluster(context, server.url, 1);
  if (tab === undefined) throw new Error('one tab');
  const { page } = tab;
  const scripts: string[] = [];
  page.on('request', (request) => {
    if (request.resourceType() === 'script') scripts.push(request.url());
  });
  await goTo(page, 'Invite');
  await expect(page.getByText('Other devices cannot open a localhost link')).toBeVisible();
  await page.getByRole('button', { name: 'QR code' }).click();
  await expect(page.getByRole('img', { name: /^QR code for the member link http:.*#c=/ })).toBeVisible();
  expect(scripts.length).toBeGreaterThan(0);
});
