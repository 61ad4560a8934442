import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { chromium, type BrowserContext, type Locator, type Page } from '@playwright/test';
import { drawnAsVideo } from '../support/code-video.ts';
import { agreedLeader, connectedTo, expect, Tab, test, TestServer, goTo } from '../support/fixtures.ts';
import { LAUNCH } from '../support/launch.ts';
import { STILL } from '../support/window.ts';

const dialogOf = (page: Page): Locator => page.getByRole('dialog', { name: 'Connect without a server' });
const codeOf = async (page: Page): Promise<string> => dialogOf(page).getByLabel('Code as text').inputValue();

/** Opens the dialog. Returns the link that it shows. */
async function offer({ page }: Tab): Promise<string> {
  await goTo(page, 'Invite');
  await page.getByRole('button', { name: 'Without a server' }).click();
  await expect(dialogOf(page).getByRole('img', { name: 'QR code for the other device' })).toBeVisible();
  return codeOf(page);
}

async function enter({ page }: Tab, code: string): Promise<void> {
  await dialogOf(page).getByLabel('Code from the other device').fill(code);
  await dialogOf(page).getByRole('button', { name: 'Connect', exact: true }).click();
}

const connected = ({ page }: Tab): Locator => dialogOf(page).getByText(/^\s*Connected\./);

/** Two browsers, each with a process of its own, whose signaling server rejects everybody. */
const testOfTwo = test.extend<{
  two: { server: TestServer; here: BrowserContext; there: BrowserContext; video: string };
}>({
  two: async ({ profile }, use) => {
    const refusing = createServer().on('upgrade', (_request, socket) => socket.destroy());
    await once(refusing.listen(0, '127.0.0.1'), 'listening');
    const { port } = refusing.address() as AddressInfo;
    const configFile = join(profile, 'config.json');
    await writeFile(configFile, JSON.stringify({ signaling: { url: `ws://127.0.0.1:${port}/signaling` } }));
    const server = new TestServer(configFile);
    await server.start();
    const here = await chromium.launchPersistentContext(join(profile, 'here'), { ...LAUNCH, ...STILL });
    const video = join(profile, 'camera.y4m');
    const camera = ['--use-fake-ui-for-media-stream', '--use-fake-device-for-media-stream'];
    const there = await chromium.launchPersistentContext(join(profile, 'there'), {
      ...LAUNCH,
      ...STILL,
      args: [...LAUNCH.args, ...camera, `--use-file-for-fake-video-capture=${video}`],
    });
    await use({ server, here, there, video });
    await there.close();
    await here.close();
    await server.stop();
    refusing.close();
  },
});

testOfTwo('two browsers connect by codes, and all their tabs are one cluster', async ({ two }) => {
  const { server, here, there } = two;
  const first = await Tab.open(here, server.url);
  await first.ready();
  const second = await Tab.open(here, server.url);
  await second.ready();

  const third = await Tab.open(there, await offer(first));
  await expect(dialogOf(third.page).getByText('Show this to the first device')).toBeVisible();
  await enter(first, await codeOf(third.page));
  for (const tab of [first, third]) await expect(connected(tab)).toBeVisible();
  await third.ready();
  const fourth = await Tab.open(there, await third.link());
  await fourth.ready();

  const tabs = [first, second, third, fourth];
  for (const tab of tabs) await connectedTo(tab, 3);
  await agreedLeader(tabs);
  for (const [position, tab] of tabs.entries())
    expect(await tab.put(`key-${position}`, 'written')).toMatchObject({ outcome: 'ok' });
  for (const tab of tabs) {
    for (const position of tabs.keys())
      expect(await tab.get(`key-${position}`)).toEqual({ outcome: 'ok', value: 'written' });
  }
});

testOfTwo('a camera takes the code, also in a tab that has another cluster', async ({ two }) => {
  const { server, here, there, video } = two;
  const first = await Tab.open(here, server.url);
  await first.ready();
  const link = await offer(first);
  await writeFile(video, drawnAsVideo(link));

  const other = await Tab.open(there, server.url);
  await other.ready();
  await offer(other);
  await dialogOf(other.page).getByRole('button', { name: 'Scan with the camera' }).click();
  await dialogOf(other.page).getByRole('button', { name: 'Join that cluster' }).click();
  await expect(dialogOf(other.page).getByText('Show this to the first device')).toBeVisible();
  await enter(first, await codeOf(other.page));
  for (const tab of [first, other]) await expect(connected(tab)).toBeVisible();
  await agreedLeader([first, other]);
});
