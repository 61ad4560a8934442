import { once } from 'node:events';
import { createServer } from 'node:https';
import { chromium, type Browser } from '@playwright/test';
import sirv from 'sirv';
import { findHeadlessShell } from '../../../scripts/browser.mjs';
import { certificateFor } from '../../../src/cli/serve/certificate.ts';
import { createSignalingServer } from '../../../signaling/index.ts';
import { gather, test, type AppTab, type Driven } from '../support/app-site.ts';
import { firefoxPath, startFirefox } from '../support/firefox.ts';
import { expect } from '../support/fixtures.ts';
import { Internet, missingForInternet, SERVER_ADDRESS, type Place } from '../support/internet.ts';
import { LAUNCH } from '../support/launch.ts';
import type { Namespace } from '../../../tools/bench/namespace.ts';
import { isOwnNetwork, repeatInOwnNetwork } from '../support/own-network.ts';

// Three people, A, B and C, open an app that sets no option for connections. Their browsers are behind real NAT routers.

const SITE = `https://${SERVER_ADDRESS}/`;
const LIMIT_MS = 600_000;
const PATIENCE_MS = 60_000;
const FIREFOX_PORT = 9222;

const WIFI: Place = { router: 0 };
const ISOLATED: Place = { ...WIFI, isIsolated: true };
const NO_MDNS: Place = { ...WIFI, lacksMulticast: true };
const HOMES: Place[] = [{ router: 0 }, { router: 1 }, { router: 2 }];

/** The paths between A and B, A and C, and B and C. */
type Paths = readonly [string, string, string];
const DIRECT: Paths = ['direct', 'direct', 'direct'];
const RELAYED: Paths = ['server', 'server', 'server'];
const C_RELAYED: Paths = ['direct', 'server', 'server'];

interface Network {
  readonly places: readonly Place[];
  readonly paths: Paths;
  /** The server answers STUN. */
  readonly stun?: true;
  /** Why C has no direct path to A, if it has none. Absent: `no-ice-servers`. */
  readonly problem?: string;
}

const CARRIER: Network = { places: [WIFI, WIFI, { router: 2, kind: 'carrier' }], paths: C_RELAYED };
const OFFICE: Network = { places: [WIFI, WIFI, { router: 2, kind: 'office' }], paths: C_RELAYED };
const ONE_WIFI: Network = { places: [WIFI, WIFI, WIFI], paths: DIRECT };
const THREE_HOMES: Network = { places: HOMES, paths: RELAYED };
const HOMES_WITH_STUN: Network = { places: HOMES, paths: DIRECT, stun: true };
const A_AND_C_APART: Network = { places: [ISOLATED, WIFI, ISOLATED], paths: ['direct', 'server', 'direct'] };

const NETWORKS: Record<string, Network> = {
  'one Wi-Fi': ONE_WIFI,
  'three homes': THREE_HOMES,
  'three homes, with STUN': HOMES_WITH_STUN,
  'C behind a carrier’s NAT': CARRIER,
  'C behind a carrier’s NAT, with STUN': { ...CARRIER, stun: true, problem: 'no-path' },
  'C in an office': OFFICE,
  'C in an office, with STUN': { ...OFFICE, stun: true, problem: 'udp-blocked' },
  'a Wi-Fi that isolates its devices': { places: [ISOLATED, ISOLATED, ISOLATED], paths: RELAYED },
  'a Wi-Fi that blocks mDNS': { places: [NO_MDNS, NO_MDNS, NO_MDNS], paths: RELAYED },
};

/** Opens the site in a new profile. Closing the page discards the profile. */
type Visit = () => Promise<Driven>;
type Three = readonly [AppTab, AppTab, AppTab];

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
      debuggingPort: FIREFOX_PORT,
      acceptInsecureCerts: true,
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

async function problemWithA({ page }: AppTab): Promise<string | null | undefined> {
  const { links } = await page.evaluate(() => appCluster.diagnose(), null);
  return links.find(({ name }) => name === 'A')?.ice?.problem;
}

/** Both ends of each pair report its path, and each person can write. */
async function expectToWriteOn(tabs: Three, { paths: [ab, ac, bc], problem }: Network): Promise<void> {
  const [a, b, c] = tabs;
  // On a slow machine, a pair may use the relay only until WebRTC opens. A problem shows that WebRTC has had its time.
  const expected = ac === 'server' ? (problem ?? 'no-ice-servers') : null;
  await expect.poll(() => problemWithA(c), { intervals: [100], timeout: PATIENCE_MS }).toBe(expected);
  await a.untilPaths({ B: ab, C: ac });
  await b.untilPaths({ A: ab, C: bc });
  await c.untilPaths({ A: ac, B: bc });
  for (const tab of tabs) await tab.expectToWrite();
}

interface Stage {
  readonly internet: Internet;
  readonly visits: readonly [Visit, Visit, Visit];
  readonly serve: (stun: boolean) => Promise<() => Promise<void>>;
}

/** The three form a new cluster on this network. `more` continues with it. */
async function meet(stage: Stage, network: Network, more?: (tabs: Three) => Promise<void>): Promise<void> {
  stage.internet.arrange(network.places);
  const stop = await stage.serve(network.stun ?? false);
  const [a, b, c] = stage.visits;
  const pages = await Promise.all([a(), b(), c()]);
  try {
    const tabs = await gather(pages);
    await expectToWriteOn(tabs, network);
    await more?.(tabs);
  } finally {
    await Promise.all(pages.map((page) => page.close()));
    await stop();
  }
}

async function openAndCutAgain(internet: Internet, tabs: Three): Promise<void> {
  const leadership = () => Promise.all(tabs.map((tab) => tab.leadership()));
  const before = await leadership();
  internet.arrange(ONE_WIFI.places);
  await expectToWriteOn(tabs, ONE_WIFI);
  expect(await leadership()).toEqual(before);
  internet.arrange(A_AND_C_APART.places);
  await expectToWriteOn(tabs, A_AND_C_APART);
}

test('three people write on every kind of network', async ({ site, profile }) => {
  test.skip(!isOwnNetwork, 'the test below runs this one in a network of its own');
  test.setTimeout(LIMIT_MS);
  const internet = await Internet.build(3);
  const devices = internet.devices as readonly [Namespace, Namespace, Namespace];
  const browsers = await Promise.all(devices.map((device) => launchChromium(device, profile)));
  const visits = browsers.map(visitWith) as [Visit, Visit, Visit];
  const stage: Stage = { internet, visits, serve: (stun) => serve(site.folder, profile, stun) };
  try {
    for (const [name, network] of Object.entries(NETWORKS)) await test.step(name, () => meet(stage, network));
    await test.step('A and C start without a path to each other, then gain one, then lose it', () =>
      meet(stage, A_AND_C_APART, (tabs) => openAndCutAgain(internet, tabs)));
    await withFirefox(devices[2], profile, async (visit) => {
      const mixed: Stage = { ...stage, visits: [visits[0], visits[1], visit] };
      await test.step('three people write from three home networks, with C on Firefox', () =>
        meet(mixed, THREE_HOMES));
      await test.step('three people write from three home networks using STUN, with C on Firefox', () =>
        meet(mixed, HOMES_WITH_STUN));
    });
  } finally {
    await Promise.all(browsers.map((browser) => browser.close()));
    internet.close();
  }
});

repeatInOwnNetwork(
  'nat.full',
  firefoxPath === undefined ? 'this machine has no Firefox' : missingForInternet(),
  LIMIT_MS,
);
