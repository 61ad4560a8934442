import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { cp, mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { build as esbuild } from 'esbuild';
import sirv from 'sirv';
import { build as vite, createServer as createViteServer, type InlineConfig } from 'vite';
import { installPackage } from '../../../scripts/testing/install-package.mjs';
import type plugin from '../../../src/rooms/library/bindings/vite.ts';
import { buildWithWebpack } from '../support/example-builds.ts';
import { firefoxPath, test as base } from '../support/firefox.ts';
import { expect, ROOT } from '../support/fixtures.ts';

// The library finds both files of its worker wherever a bundler or a package manager puts them.

/** A member in OPFS needs both files. */
const APP = `import { openCluster } from 'tabraft';
window.write = async (options) => {
  const cluster = await openCluster({ app: 'test', storage: 'opfs', ...options });
  await cluster.put('key', 'written');
  return (await cluster.get('key')).value;
};`;
const QUIET = { configFile: false, logLevel: 'error' } as const;
const BROWSER_ENTRIES = ['', '/guest', '/actions', '/react', '/guest/react', '/devtools'];

let installation: string;

interface Tab {
  goto(url: string): Promise<unknown>;
  evaluate(code: string): Promise<unknown>;
}

const test = base.extend<{ root: string; serve: (listener: RequestListener) => Promise<string> }>({
  /** The folder of an app. It is beneath the installation, as a member of a workspace is. */
  root: async ({}, use) => {
    const parent = await mkdtemp(join(installation, 'bundled '));
    const root = join(parent, 'app');
    await mkdir(root);
    await writeFile(join(root, 'package.json'), '{ "type": "module" }');
    await writeFile(join(root, 'main.js'), APP);
    await writeFile(join(root, 'index.html'), '<script type="module" src="/main.js"></script>');
    await use(root);
    await rm(parent, { recursive: true });
  },
  serve: async ({}, use) => {
    const servers: Server[] = [];
    await use(async (listener) => {
      const server = createServer(listener);
      servers.push(server);
      await once(server.listen(0, '127.0.0.1'), 'listening');
      return `http://localhost:${(server.address() as AddressInfo).port}/`;
    });
    for (const server of servers) server.close().closeAllConnections();
  },
});

test.beforeAll(async () => {
  test.setTimeout(600_000); // npm and two builds, on a machine that may be busy
  installation = (await installPackage()).fromTarball;
});

/** Returns "written", or the message of the error. `options` is code. */
async function write(tab: Tab, url: string, options = '{}'): Promise<unknown> {
  await tab.goto(url);
  return tab.evaluate(`write(${options}).catch((error) => error.message)`);
}

function cdnOf(root: string): RequestListener {
  return sirv(join(root, 'dist'), {
    dev: true,
    setHeaders: (response) => response.setHeader('Access-Control-Allow-Origin', '*'),
  });
}

/** A site that has only a page, with the policy that docs/frameworks.md names. */
function siteOf(cdn: string, type = 'text/javascript'): RequestListener {
  const policy = `default-src ${cdn}; worker-src blob: ${cdn}`;
  return (_request, response) =>
    response
      .writeHead(200, { 'Content-Type': 'text/html', 'Content-Security-Policy': policy })
      .end(`<script type="${type}" src="${cdn}main.js"></script>`);
}

function buildWithVite(root: string, base: string, format: 'es' | 'iife'): Promise<unknown> {
  const rolldownOptions = { input: join(root, 'main.js'), output: { format, entryFileNames: 'main.js' } };
  return vite({ ...QUIET, root, base, build: { rolldownOptions } });
}

function buildWithEsbuild(root: string): Promise<unknown> {
  const entryPoints = { main: 'main.js', worker: 'tabraft/worker', 'worker-opfs': 'tabraft/worker-opfs' };
  return esbuild({ absWorkingDir: root, entryPoints, bundle: true, outdir: 'dist' });
}

const BUILDS: Record<string, { type?: 'module'; build(root: string, cdn: string): Promise<unknown> }> = {
  'Vite’s module with an absolute base': {
    type: 'module',
    build: (root, cdn) => buildWithVite(root, cdn, 'es'),
  },
  'Vite’s module with a relative base': { type: 'module', build: (root) => buildWithVite(root, './', 'es') },
  'Vite’s classic script': { build: (root) => buildWithVite(root, '/', 'iife') },
  'esbuild’s classic script': { build: buildWithEsbuild },
};

for (const [name, setUp] of Object.entries(BUILDS)) {
  test(`${name} finds its worker on a CDN`, async ({ page, root, serve }) => {
    const cdn = await serve(cdnOf(root));
    await setUp.build(root, cdn);
    expect(await write(page, await serve(siteOf(cdn, setUp.type)))).toBe('written');
  });
}

test('webpack’s script finds its classic worker on a CDN', async ({ page, root, serve }) => {
  await buildWithWebpack(root, join(root, 'dist'), { optimization: { minimize: false } });
  expect(await write(page, await serve(siteOf(await serve(cdnOf(root)))))).toBe('written');
});

async function expectOptionToWork(tab: Tab, site: string, cdn: string): Promise<void> {
  for (const optionsFor of [
    (file: string) => `{ worker: '${cdn}${file}' }`,
    (file: string) => `{ app: 'classic', worker: () => new Worker('${cdn}${file}') }`,
  ]) {
    expect(await write(tab, site, optionsFor('gone.js'))).toContain(`Its address is ${cdn}gone.js.`);
    expect(await write(tab, site, optionsFor('worker.js'))).toBe('written');
  }
}

test('the option "worker" may name a CDN, and an error names a missing file', async ({
  page,
  root,
  serve,
}) => {
  await buildWithEsbuild(root);
  const cdn = await serve(cdnOf(root));
  await expectOptionToWork(page, await serve(siteOf(cdn)), cdn);
});

test.describe(() => {
  test.skip(firefoxPath === undefined, 'no Firefox is installed');
  test('Firefox starts a worker from a CDN', async ({ firefox, root, serve }) => {
    await buildWithEsbuild(root);
    const cdn = await serve(cdnOf(root));
    await expectOptionToWork(await firefox.newPage(), await serve(siteOf(cdn)), cdn);
  });
});

test('an inline script gets an error that asks for the "worker" option', async ({ page, root, serve }) => {
  await buildWithEsbuild(root);
  const code = await readFile(join(root, 'dist/main.js'), 'utf8');
  await writeFile(join(root, 'dist/index.html'), `<meta charset="utf-8"><script>${code}</script>`);
  const site = await serve(cdnOf(root));
  expect(await write(page, site)).toMatch(/its file cannot be located.*option "worker"/);
  expect(await write(page, site, "{ worker: '/worker.js' }")).toBe('written');
});

/** Returns a script that imports these entries whole, and then runs `last`. */
async function bundleOf(entries: string[], platform: 'browser' | 'node', last: string): Promise<string> {
  const exports = entries.map((entry, at) => `export * as entry${at} from 'tabraft${entry}';`);
  const { outputFiles } = await esbuild({
    stdin: { contents: exports.join('\n') + last, resolveDir: installation },
    nodePaths: [join(ROOT, 'node_modules')],
    external: ['@playwright/test'],
    globalName: 'entries',
    platform,
    bundle: true,
    write: false,
  });
  return outputFiles[0]?.text ?? '';
}

test('an import succeeds in a blank page, a sandboxed frame and a worker from a blob', async ({ page }) => {
  const code = await bundleOf(BROWSER_ENTRIES, 'browser', '');
  await page.setContent('<iframe sandbox="allow-scripts" srcdoc="sandboxed"></iframe>');
  const started = page.waitForEvent('worker');
  await page.evaluate("window.kept = new Worker(URL.createObjectURL(new Blob([''])))");
  const scopes: Pick<Tab, 'evaluate'>[] = [...page.frames(), await started];
  const opening = `${code}; entries.entry0.openCluster({ app: 'test' }).catch((error) => error.code)`;
  const codes = await Promise.all(scopes.map((scope) => scope.evaluate(opening)));
  expect(codes).toEqual(['not-running', 'not-running', 'not-running']);
});

test('an import succeeds in a CommonJS bundle for Node', async ({ root }) => {
  const entries = [
    ...BROWSER_ENTRIES,
    '/signaling',
    '/vite',
    '/testing',
    '/playwright',
    '/worker',
    '/worker-opfs',
  ];
  const file = join(root, 'server.cjs');
  await writeFile(file, await bundleOf(entries, 'node', "console.log('imported');"));
  const env = { NODE_PATH: join(ROOT, 'node_modules') };
  expect((await promisify(execFile)(process.execPath, [file], { env })).stdout).toBe('imported\n');
});

/** Where a package manager puts the package and the link to it, from the app's folder. */
const LAYOUTS = {
  'a linked folder': { folder: '../checkout', link: 'node_modules/tabraft' },
  'a workspace': { folder: '../packages/tabraft', link: '../node_modules/tabraft' },
  'the store of pnpm': {
    folder: 'node_modules/.pnpm/tabraft@file+..+tabraft.tgz/node_modules/tabraft',
    link: 'node_modules/tabraft',
  },
};

/** Returns the plugin of the placed package. */
async function place(
  root: string,
  { folder, link }: { folder: string; link: string },
): Promise<typeof plugin> {
  for (const name of ['lib', 'package.json'])
    await cp(join(installation, 'node_modules/tabraft', name), join(root, folder, name), { recursive: true });
  await mkdir(dirname(join(root, link)), { recursive: true });
  await symlink(join(root, folder), join(root, link), 'junction');
  const { href } = pathToFileURL(join(root, link, 'lib/vite.js'));
  return ((await import(href)) as { default: typeof plugin }).default;
}

async function writeInDevServer(tab: Tab, config: InlineConfig): Promise<unknown> {
  const server = await createViteServer({ ...QUIET, server: { port: 0 }, ...config });
  try {
    await server.listen();
    return await write(tab, server.resolvedUrls?.local[0] ?? '');
  } finally {
    await server.close();
  }
}

for (const [name, layout] of Object.entries(LAYOUTS)) {
  test(`Vite serves and builds the worker from ${name}`, async ({ page, root, serve }) => {
    const tabraft = await place(root, layout);
    expect(await writeInDevServer(page, { root, plugins: [tabraft()] })).toBe('written');
    await vite({ ...QUIET, root, plugins: [tabraft()] });
    expect(await write(page, await serve(cdnOf(root)))).toBe('written');
  });
}

test('with a linked folder and no plugin, the error suggests the plugin and a Vite option that works', async ({
  page,
  root,
}) => {
  const layout = LAYOUTS['a linked folder'];
  await place(root, layout);
  expect(await writeInDevServer(page, { root, logLevel: 'silent' })).toMatch(
    /tabraft\/vite.*server\.fs\.allow/,
  );
  const fs = { allow: [root, join(root, layout.folder)] };
  expect(await writeInDevServer(page, { root, server: { port: 0, fs } })).toBe('written');
});

test('the hooks of a linked folder use the app’s React', async ({ page, root, serve }) => {
  const layout = LAYOUTS['a linked folder'];
  const tabraft = await place(root, layout);
  for (const name of ['node_modules/react', 'node_modules/react-dom'])
    await symlink(join(ROOT, name), join(root, name), 'junction');
  await cp(join(ROOT, 'node_modules/react'), join(root, layout.folder, 'node_modules/react'), {
    recursive: true,
  });
  await writeFile(
    join(root, 'main.js'),
    `import { createElement } from 'react';
    import { createRoot } from 'react-dom/client';
    import { ClusterProvider } from 'tabraft/react';
    createRoot(document.body).render(createElement(ClusterProvider, { options: { app: 'test' } }, 'open'));`,
  );
  await vite({ ...QUIET, root, plugins: [tabraft()] });
  await page.goto(await serve(cdnOf(root)));
  await expect(page.locator('body')).toHaveText('open');
});
