import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo, Server } from 'node:net';
import { join } from 'node:path';
import { chromium, type BrowserContext } from '@playwright/test';
import sirv from 'sirv';
import { certificateFor, type Certificate } from '../../../src/cli/serve/certificate.ts';
import { startServer } from '../../../src/cli/serve/http.ts';
import { builtLab, ROOT, test as base } from './fixtures.ts';
import { LAUNCH } from './launch.ts';
import { openWindow } from './window.ts';

/** This machine under several names, for which browsers make no exception, as they do for localhost. */
const NAMES = ['tabs.test', 'pages.test', 'signaling.test', 'foreign.test'] as const;

interface Fixtures {
  /** A certificate for all the names. */
  certificate: Certificate;
  /** Opens another browser, with storage of its own. It knows the names, and takes any certificate. */
  visit: () => Promise<BrowserContext>;
  /** Starts tabraft's server over HTTPS or HTTP. Returns its port. */
  serve: (options: { isSecure: boolean; origins: readonly string[]; relay?: boolean }) => Promise<number>;
}

export const test = base.extend<Fixtures>({
  certificate: async ({ profile }, use) => {
    await use(await certificateFor(NAMES, { directory: join(profile, 'certificates'), nowMs: Date.now() }));
  },
  visit: async ({}, use) => {
    const rules = NAMES.map((name) => `MAP ${name} 127.0.0.1`).join(', ');
    const browser = await chromium.launch({
      ...LAUNCH,
      args: [...LAUNCH.args, `--host-resolver-rules=${rules}`],
    });
    await use(async () => openWindow(browser, { ignoreHTTPSErrors: true }));
    await browser.close();
  },
  serve: async ({ certificate }, use) => {
    const running: { close(): Promise<void> }[] = [];
    const files = { distDir: builtLab(), configFile: join(ROOT, 'config.json') };
    await use(async ({ isSecure, ...options }) => {
      const tls = isSecure ? certificate : null;
      const server = await startServer({ port: 0, host: '127.0.0.1', tls, ...options, ...files });
      running.push(server);
      return server.port;
    });
    for (const server of running) await server.close();
  },
});

/** Serves the built page and nothing else, as a static host does. */
export async function startStaticHost(certificate: Certificate): Promise<{ server: Server; port: number }> {
  const server = createServer(certificate, sirv(builtLab()));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return { server, port: (server.address() as AddressInfo).port };
}
