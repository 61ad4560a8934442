import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer, type RequestListener, type Server } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import sirv from 'sirv';
import { startServer } from '../../../src/cli/serve/http.ts';
import { createSignalingServer } from '../../../signaling/index.ts';
import { certificateFor } from '../../../src/cli/serve/certificate.ts';
import { adviceIn } from '../../support/advice.ts';
import { test as base } from '../support/app-site.ts';
import { firefoxPath } from '../support/firefox.ts';
import { expect } from '../support/fixtures.ts';

// Each test opens a cluster under a policy that real sites have. It follows the advice of the library's message, and
// sees the cluster work.

type Headers = Readonly<Record<string, string>>;

/** Serves the library and signaling. A test changes the headers between its visits. */
interface Host {
  readonly url: string;
  /** The same server under another origin. */
  readonly cdn: string;
  readonly folder: string;
  pageHeaders: Headers;
  workerHeaders: Headers;
}

async function listen(server: Server): Promise<{ port: number; close(): Promise<void> }> {
  const signaling = createSignalingServer({ server });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const close = async (): Promise<void> => {
    await signaling.close();
    server.closeAllConnections();
    server.close();
  };
  return { port: (server.address() as AddressInfo).port, close };
}

const test = base.extend<{ host: Host }>({
  host: async ({ site }, use) => {
    const serve = sirv(site.folder, { dev: true });
    const onRequest: RequestListener = (request, response) => {
      const headers = request.url === '/lib/worker.js' ? host.workerHeaders : {};
      response.setHeader('Access-Control-Allow-Origin', '*');
      for (const [name, value] of Object.entries(headers)) response.setHeader(name, value);
      if (request.url !== '/') serve(request, response);
      else
        response.writeHead(200, { 'Content-Type': 'text/html', ...host.pageHeaders }).end('<!doctype html>');
    };
    const running = await listen(createServer(onRequest));
    const { port } = running;
    const host: Host = {
      url: `http://localhost:${port}/`,
      cdn: `http://127.0.0.1:${port}/`,
      folder: site.folder,
      pageHeaders: {},
      workerHeaders: {},
    };
    await use(host);
    await running.close();
  },
});

interface Scope {
  evaluate(code: string): Promise<unknown>;
}

interface Tab extends Scope {
  goto(url: string): Promise<unknown>;
}

const WORKS = 'The cluster works.';

/** Returns `WORKS` once a write has succeeded and signaling is connected, or else the library's message. `options` is code. */
async function open(scope: Scope, options = '', library = "await import('/lib/index.js')"): Promise<string> {
  const result = await scope.evaluate(`(async () => {
    const cluster = await (${library}).openCluster({ app: 'advice', signaling: '/signaling', ${options} });
    await cluster.put('key', 'value', { timeoutMs: 60000 });
    while (cluster.status.signaling === 'connecting')
      await new Promise((resolve) => cluster.addEventListener('change', resolve, { once: true }));
    const { signaling, message } = cluster.status;
    await cluster.close();
    return signaling === 'lost' ? message : '${WORKS}';
  })().catch((error) => error.message)`);
  return String(result);
}

async function openUnder(policy: string, tab: Tab, host: Host, options = ''): Promise<string> {
  host.pageHeaders = { 'Content-Security-Policy': policy };
  await tab.goto(host.url);
  return open(tab, options);
}

/** Builds the library and its worker as classic scripts. The library is the global `library`. */
async function buildClassic(site: string, outdir: string): Promise<void> {
  const entryPoints = ['index.js', 'worker.js'].map((file) => join(site, 'lib', file));
  await build({ entryPoints, outdir, bundle: true, globalName: 'library', logLevel: 'error' });
}

const TRUSTED_TYPES = "require-trusted-types-for 'script'";

/** Code that makes a policy for Trusted Types, which accepts only the URLs that start with `start`. */
function policyFor(name: string, start: string): string {
  return `trustedTypes.createPolicy('${name}', { createScriptURL: (url) => (url.startsWith('${start}') ? url : null) })`;
}

const CLAIMS: Record<string, (tab: Tab, host: Host) => Promise<void>> = {
  'a policy that blocks the worker': async (tab, host) => {
    const policy = "default-src 'self'; child-src 'none'";
    const directive = adviceIn(await openUnder(policy, tab, host), /with (worker-src \S+)\./);
    expect(await openUnder(`${policy}; ${directive}`, tab, host)).toBe(WORKS);
  },
  'a policy that blocks a worker from a CDN': async (tab, host) => {
    await buildClassic(host.folder, join(host.folder, 'classic'));
    for (const option of [
      `worker: '${host.cdn}lib/worker.js'`,
      `worker: () => new Worker('${host.cdn}classic/worker.js')`,
    ]) {
      const message = await openUnder("default-src 'self'; worker-src 'self' blob:", tab, host, option);
      const directive = adviceIn(message, /with (worker-src .+), and/);
      const origin = adviceIn(message, /(\S+), and that origin in script-src/);
      const policy = `default-src 'self'; ${directive}; script-src 'self' ${origin}`;
      expect(await openUnder(policy, tab, host, option)).toBe(WORKS);
    }
  },
  'a policy that blocks the signaling server': async (tab, host) => {
    const option = `signaling: '${host.cdn}signaling?token=1'`;
    const message = await openUnder(`default-src 'self' ${host.cdn}`, tab, host, option);
    const directive = adviceIn(message, /needs (connect-src \S+)\.$/);
    expect(await openUnder(`default-src 'self'; ${directive}`, tab, host, option)).toBe(WORKS);
  },
  'a policy that blocks the code for OPFS': async (tab, host) => {
    const openWith = async (policy: string): Promise<string> => {
      host.workerHeaders = { 'Content-Security-Policy': policy };
      await tab.goto(host.url);
      return open(tab, "storage: 'opfs'");
    };
    const directive = adviceIn(await openWith("default-src 'none'"), /with (script-src \S+)\./);
    expect(await openWith(`default-src 'none'; ${directive}`)).toBe(WORKS);
  },
  'Trusted Types': async (tab, host) => {
    const message = await openUnder(TRUSTED_TYPES, tab, host);
    expect(message).not.toContain('cannot be located');
    expect(message).toContain('a function in the option "worker"');
    const address = adviceIn(message, /Its address is (\S+)\./);
    const url = `${policyFor('app', address)}.createScriptURL('${address}')`;
    expect(await open(tab, `worker: () => new Worker(${url}, { type: 'module' })`)).toBe(WORKS);
    await tab.evaluate(`void ${policyFor(adviceIn(message, /the policy "(\w+)"/), address)}`);
    expect(await open(tab)).toBe(WORKS);
  },
  'Trusted Types and a worker from a CDN': async (tab, host) => {
    const option = `worker: '${host.cdn}lib/worker.js'`;
    const message = await openUnder(TRUSTED_TYPES, tab, host, option);
    const policy = policyFor(
      adviceIn(message, /the policy "(\w+)"/),
      adviceIn(message, /start with (\S+)\.$/),
    );
    await tab.evaluate(`void ${policy}`);
    expect(await open(tab, option)).toBe(WORKS);
  },
  'an embedder policy that only the page has': async (tab, host) => {
    host.pageHeaders = { 'Cross-Origin-Embedder-Policy': 'require-corp' };
    await tab.goto(host.url);
    host.workerHeaders = { [adviceIn(await open(tab), /the page's (\S+) if/)]: 'require-corp' };
    expect(await open(tab)).toBe(WORKS);
  },
  'a worker of the wrong type': async (tab, host) => {
    host.workerHeaders = { 'Content-Type': 'application/octet-stream' };
    await tab.goto(host.url);
    host.workerHeaders = { 'Content-Type': adviceIn(await open(tab), /the Content-Type (\S+),/) };
    expect(await open(tab)).toBe(WORKS);
  },
  'a sandbox': async (tab, host) => {
    const token = adviceIn(await openUnder('sandbox allow-scripts', tab, host), /sandbox, which needs (\S+)/);
    expect(await openUnder(`sandbox allow-scripts ${token}`, tab, host)).toBe(WORKS);
  },
};

for (const [cause, play] of Object.entries(CLAIMS))
  test(`the advice on ${cause} works in Chromium`, ({ page, host }) => play(page, host));

test.describe(() => {
  test.skip(firefoxPath === undefined, 'no Firefox is installed');
  for (const [cause, play] of Object.entries(CLAIMS))
    test(`the advice on ${cause} works in Firefox`, async ({ firefox, host }) =>
      play(await firefox.newPage(), host));
});

test('the advice on mixed content works', async ({ browser, site, profile }) => {
  const certificate = await certificateFor(['localhost'], { directory: profile, nowMs: Date.now() });
  const running = await listen(createSecureServer(certificate, sirv(site.folder, { dev: true })));
  const page = await browser.newPage({ ignoreHTTPSErrors: true });
  await page.goto(`https://localhost:${running.port}/`);
  // Browsers make an exception for localhost. They block this name before they look it up.
  const scheme = adviceIn(
    await open(page, "signaling: 'ws://signaling.test/'"),
    /A page at https: needs (\S+),/,
  );
  expect(await open(page, `signaling: '${scheme}//localhost:${running.port}/signaling'`)).toBe(WORKS);
  await page.close();
  await running.close();
});

test('the advice on a secure frame in an insecure page works', async ({ context, page, site }) => {
  await context.route('*://shop.test/', (route) =>
    route.fulfill({ contentType: 'text/html', body: '<iframe src="https://app.test/index.html"></iframe>' }),
  );
  await context.route('https://app.test/**', (route) =>
    route.fulfill({ path: join(site.folder, new URL(route.request().url()).pathname) }),
  );
  const openInFrame = async (scheme: string): Promise<string> => {
    await page.goto(`${scheme}//shop.test/`);
    return open(page.frames()[1] ?? page, 'signaling: undefined');
  };
  const scheme = adviceIn(
    await openInFrame('http:'),
    /needs (\S+) or localhost\. In an iframe, so does every parent page/,
  );
  expect(await openInFrame(scheme)).toBe(WORKS);
});

test('the advice for a page opened from a file: URL works', async ({ page, site, profile }) => {
  await buildClassic(site.folder, profile);
  await writeFile(join(profile, 'index.html'), '<meta charset="utf-8"><script src="index.js"></script>');
  await page.goto(pathToFileURL(join(profile, 'index.html')).href);
  expect(await open(page, 'signaling: undefined', 'library')).toContain(
    'serve the folder, for example with npx --no-install tabraft --serve',
  );

  const server = await startServer({
    port: 0,
    host: null,
    distDir: profile,
    appDir: profile,
    configFile: null,
  });
  await page.goto(`http://localhost:${server.port}/`);
  expect(await open(page, '', 'library')).toBe(WORKS);
  await server.close();
});
