import { once } from 'node:events';
import { mkdir, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import sirv from 'sirv';
import { build } from 'vite';
import { createSignalingServer } from '../../../signaling/index.ts';
import tabraft from '../../../src/rooms/library/bindings/vite.ts';
import { test as base } from '../support/app-site.ts';
import { expect } from '../support/fixtures.ts';

const APP_SCRIPT = `
  import { openGuest } from '../lib/guest.js';
  async function start() {
    const options = { app: 'early', signaling: '/signaling', invitation: location.hash || undefined };
    const open = location.hash.includes('g=') ? openGuest : (await import('../lib/index.js')).openCluster;
    const room = (globalThis.room = await open(options));
    if (location.hash === '') await room.put('greeting', 'Hello');
    document.body.textContent = (await room.get('greeting')).value;
  }
  start();`;

const test = base.extend<{ policy: string; url: string }>({
  policy: ['', { option: true }],
  url: async ({ site, policy }, use) => {
    const root = join(site.folder, 'early-socket');
    await mkdir(root, { recursive: true });
    await writeFile(join(root, 'index.html'), '<head><script type="module" src="./main.js"></script></head>');
    await writeFile(join(root, 'main.js'), APP_SCRIPT);
    await build({ root, configFile: false, logLevel: 'error', plugins: [tabraft()] });
    const serve = sirv(join(root, 'dist'), { maxAge: 3600, immutable: true });
    const server = createServer((request, response) =>
      serve(request, response.setHeader('Content-Security-Policy', policy)),
    );
    const signaling = createSignalingServer({ server });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    await use(`http://localhost:${(server.address() as AddressInfo).port}/`);
    await signaling.close();
    server.closeAllConnections();
    server.close();
  },
});

/** Runs in the page before its scripts. Records the sockets that have sent nothing, and what the policy blocked. */
const OBSERVE = `
  globalThis.unused = new Set();
  globalThis.blocked = [];
  addEventListener('securitypolicyviolation', ({ blockedURI }) => blocked.push(blockedURI));
  globalThis.WebSocket = class extends WebSocket {
    constructor(url) { super(url); unused.add(this); }
    send(data) { unused.delete(this); super.send(data); }
  };`;

async function expectLoaded(page: Page, blocked: readonly string[]): Promise<void> {
  await expect(page.locator('body')).toHaveText('Hello');
  await expect.poll(() => page.evaluate('unused.size')).toBe(0);
  expect(await page.evaluate('blocked')).toEqual(blocked);
}

for (const [name, policy, blocked] of [
  ['allows', "script-src 'self' 'unsafe-inline'", []],
  ['blocks', "script-src 'self'", ['inline']],
] as const)
  test.describe(`if the policy ${name} the Vite plugin’s inline script`, () => {
    test.use({ policy });

    test('guests and members load and reload, and use every socket', async ({ page, otherBrowser, url }) => {
      await page.goto(url);
      await expect(page.locator('body')).toHaveText('Hello');
      for (const link of [`room.invite({ read: [''] })`, 'room.invitation']) {
        const visitor = await (await otherBrowser()).newPage();
        await visitor.addInitScript(OBSERVE);
        await visitor.goto(`${url}#${await page.evaluate<string>(link)}`);
        await expectLoaded(visitor, blocked);
        await visitor.reload();
        await expectLoaded(visitor, blocked);
      }
    });
  });
