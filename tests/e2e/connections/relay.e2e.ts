import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createSignalingServer } from '../../../signaling/index.ts';
import { gather, test, type AppTab, type Driven } from '../support/app-site.ts';
import { expect } from '../support/fixtures.ts';
import { WebKit, webKitPath } from '../support/webkit.ts';

// tests/unit/tab/mesh/paths/circuits.isolated.test.ts tests the decisions. These tests need real sockets, workers and page events.

async function withoutWebRtc<P extends Driven>(opening: Promise<P>): Promise<P> {
  const page = await opening;
  await page.evaluate(() => Reflect.deleteProperty(globalThis, 'RTCPeerConnection'), null);
  return page;
}

const pathsOf = ({ page }: AppTab) =>
  page.evaluate(async () => (await appCluster.diagnose()).links.map(({ path }) => path), null);

test('a leader sends its goodbye message over the relay when its tab closes', async ({ newPage }) => {
  const [leader, second] = await gather([await withoutWebRtc(newPage()), await newPage(), await newPage()]);
  expect(await pathsOf(leader)).toEqual(['server', 'server']);
  await leader.page.evaluate(() => appCluster.put('here', 'yes', { ephemeral: true }));
  await leader.page.close();
  // Without a goodbye, the key would outlive its tab by at least 7.5 seconds.
  await expect.poll(() => second.page.evaluate(() => appCluster.get('here')), { timeout: 7000 }).toBeNull();
  await second.expectToWrite();
});

test('relayed writes take effect once and in order across a restart of the server', async ({ newPage }) => {
  const server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  let signaling = createSignalingServer({ server });
  try {
    const options = { signaling: `ws://localhost:${(server.address() as AddressInfo).port}/signaling` };
    const [host, guest] = await gather([await newPage(), await withoutWebRtc(newPage())], options);
    const writes = guest.page.evaluate(async () => {
      const revisions: number[] = [];
      while ((await appCluster.get('stop', { consistency: 'local' })) === null && revisions.length < 50_000) {
        const burst = [1, 2, 3].map(() => appCluster.put('count', 'x', { timeoutMs: 60_000 }));
        revisions.push(...(await Promise.all(burst)).map(({ revision }) => revision));
      }
      return revisions;
    });
    const versionAtHost = () => host.page.evaluate(async () => (await appCluster.get('count'))?.version ?? 0);
    await expect.poll(versionAtHost).toBeGreaterThan(0);

    await signaling.close();
    await expect.poll(() => pathsOf(host)).not.toContain('server');
    const before = await versionAtHost();
    signaling = createSignalingServer({ server });
    await expect.poll(versionAtHost).toBeGreaterThan(before + 3);

    await host.put('stop');
    const revisions = await writes;
    expect(revisions).toEqual(revisions.toSorted((a, b) => a - b));
    expect([await versionAtHost(), await pathsOf(guest)]).toEqual([revisions.length, ['server']]);
  } finally {
    await signaling.close();
    server.close();
  }
});

test('WebKit without WebRTC joins Chromium through the relay', async ({ site, otherBrowser }) => {
  test.skip(webKitPath === undefined, 'webkit2gtk-driver or xvfb is not installed');
  const page = await (await otherBrowser()).newPage();
  await page.goto(site.url);
  const webKit = await WebKit.launch();
  try {
    const [, guest] = await gather([page, await webKit.newPage(site.url)]);
    await guest.expectToWrite();
    expect(await pathsOf(guest)).toEqual(['server']);
  } finally {
    await webKit.close();
  }
});
