import { once } from 'node:events';
import { createServer } from 'node:https';
import { chromium, type Browser } from '@playwright/test';
import sirv from 'sirv';
import { findHeadlessShell } from '../../scripts/browser.mjs';
import { certificateFor } from '../../signaling/certificate.ts';
import { createSignalingServer } from '../../signaling/index.ts';
import { gather, test, type AppTab, type Driven } from './support/app-site.ts';
import { firefoxPath, startFirefox } from './support/firefox.ts';
import { expect } from './support/fixtures.ts';
import { Internet, missingForInternet, SERVER_ADDRESS, type Place } from './support/internet.ts';
import { LAUNCH } from './support/launch.ts';
import type { Namespace } from './support/namespace.ts';
import { isOwnNetwork, repeatInOwnNetwork } from './support/own-network.ts';

// Three people, A, B and C, open an app that sets no option for connections. Their browsers are behind real NAT routers.

const SITE = `https://${SERVER_ADDRESS}/`;
const LIMIT_MS = 600_000;
const FIREFOX_PORT = 9222;

const WIFI: Place = { router: 0 };
const ISOLATED: Place = { ...WIFI, isIsolated: true };
const HOMES: Place[] = [{ router: 0 }, { router: 1 }, { router: 2 }];

/** The paths between A and B, A and C, and B and C. */
type Paths = readonly [string, string, string];
const DIRECT: Paths = ['direct', 'direct', 'direct'];
const RELAYED: Paths = ['server', 'server', 'server'];
const C_RELAYED: Paths = ['direct', 'server', 'server'];

const NETWORKS: Record<string, readonly [readonly Place[], Paths]> = {
  'one Wi-Fi': [[WIFI, WIFI, WIFI], DIRECT],
  'three homes': [HOMES, RELAYED],
  'C behind a carrier’s NAT': [[WIFI, WIFI, { router: 2, kind: 'carrier' }], C_RELAYED],
  'C in an office with only TCP 80 and 443': [[WIFI, WIFI, { router: 2, kind: 'office' }], C_RELAYED],
  'a Wi-Fi that isolates its devices': [[ISOLATED, ISOLATED, ISOLATED], RELAYED],
  'a Wi-Fi that blocks mDNS': [Array(3).fill({ ...WIFI, lacksMulticast: true }), RELAYED],
};

/** Opens the site in a new profile. Closing the page discards the profile. */
type Visit = () => Promise<Driven>;

/** The other tests switch mDNS off. Here the browsers hide their addresses, as those of users do. */
async function launchChromium(device: Namespace, folder: string): Promise<Browser> {
  return chromium.launch({
    executablePath: await device.wrap(findHeadlessShell() ?? LAUNCH.executablePath, folder),
    args: LAUNCH.args.map((arg) => arg.replace('WebRtcHideLocalIpsWithMdns,', '')),
  });
}

function visitWith(browser: Browser): Visit {
  return async () => {
    const context = await browser.newContext({ ignoreHTTPSErrors: true });
    await context.grantPermissions(['local-network-access']);
    const page = await context.newPage();
    await page.goto(SITE);
    return { evaluate: page.evaluate.bind(page) as Driven['evaluate'], close: () => context.close() };
  };
}

async function withFirefox(device: Namespace, folder: string, use: (visit: Visit) => Promise<void>) {
  await device.forward(FIREFOX_PORT);
  const firefox = await startFirefox(
    { 'media.peerconnection.ice.obfuscate_host_addresses': true },
    {
      executablePath: await device.wrap(firefoxPath ?? '', folder),
      ...{ debuggingPort: FIREFOX_PORT, acceptInsecureCerts: true },
    },
  );
  const visit: Visit = async () => {
    const context = await firefox.createBrowserContext();
    const page = await context.newPage();
    await page.goto(SITE);
    return { evaluate: page.evaluate.bind(page) as Driven['evaluate'], close: () => context.close() };
  };
  await use(visit).finally(() => firefox.close());
}

/** Serves the folder and signaling on port 443. Resolves with the function that stops it. */
async function serve(folder: string, profile: string, stun: boolean): Promise<() => Promise<void>> {
  const { key, cert } = await certificateFor([SERVER_ADDRESS], { directory: profile, nowMs: Date.now() });
  const server = createServer({ key, cert }, sirv(folder));
  const signaling = createSignalingServer({ server, ...(stun && { stun }) });
  await once(server.listen(443, SERVER_ADDRESS), 'listening');
  return async () => {
    await signaling.close();
    server.closeAllConnections();
    await once(server.close(), 'close');
  };
}

/** Both ends of each pair report its path, and each person can write. */
async function expectToWriteOver(tabs: readonly AppTab[], [ab, ac, bc]: Paths): Promise<void> {
  await tabs[0]?.untilPaths({ B: ab, C: ac });
  await tabs[1]?.untilPaths({ A: ab, C: bc });
  await tabs[2]?.untilPaths({ A: ac, B: bc });
  for (const tab of tabs) await tab.expectToWrite();
}

test('three people write on every kind of network', async ({ site, profile }) => {
  test.skip(!isOwnNetwork, 'the test below runs this one in a network of its own');
  test.setTimeout(LIMIT_MS);
  const internet = await Internet.build(3);
  const browsers = await Promise.all(internet.devices.map((device) => launchChromium(device, profile)));

  /** `visitOfC` replaces C's Chromium. `more` continues with the same cluster. */
  const meet = (
    name: string,
    [places, paths]: readonly [readonly Place[], Paths],
    options: { stun?: true; visitOfC?: Visit; more?: (tabs: AppTab[]) => Promise<void> } = {},
  ): Promise<void> =>
    test.step(name, async () => {
      internet.arrange(places);
      const stop = await serve(site.folder, profile, options.stun ?? false);
      const visits = browsers.map((browser, at) => (at === 2 && options.visitOfC) || visitWith(browser));
      const pages = await Promise.all(visits.map((visit) => visit()));
      try {
        const tabs = await gather(pages);
        await expectToWriteOver(tabs, paths);
        await options.more?.(tabs);
      } finally {
        await Promise.all(pages.map((page) => page.close()));
        await stop();
      }
    });

  const apart = [
    [ISOLATED, WIFI, ISOLATED],
    ['direct', 'server', 'direct'],
  ] as const;
  const openAndCutAgain = async (tabs: AppTab[]): Promise<void> => {
    const leadership = () => Promise.all(tabs.map((tab) => tab.leadership()));
    const before = await leadership();
    internet.arrange([WIFI, WIFI, WIFI]);
    await expectToWriteOver(tabs, DIRECT);
    expect(await leadership()).toEqual(before);
    internet.arrange(apart[0]);
    await expectToWriteOver(tabs, apart[1]);
  };

  try {
    for (const [name, network] of Object.entries(NETWORKS)) await meet(name, network);
    await meet('A and C cannot reach each other, then can, then cannot', apart, { more: openAndCutAgain });
    await meet('three homes, with STUN', [HOMES, DIRECT], { stun: true });
    await withFirefox(internet.devices[2] as Namespace, profile, async (visitOfC) => {
      await meet('three homes, C with Firefox', [HOMES, RELAYED], { visitOfC });
      await meet('three homes, C with Firefox, with STUN', [HOMES, DIRECT], { visitOfC, stun: true });
    });
  } finally {
    await Promise.all(browsers.map((browser) => browser.close()));
    internet.close();
  }
});

repeatInOwnNetwork(
  'nat.e2e',
  firefoxPath === undefined ? 'this machine has no Firefox' : missingForInternet(),
  LIMIT_MS,
);
