import { readdir, readFile, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { codeBlocksOf } from '../../../scripts/testing/code-blocks.mjs';
import { installPackage, type InstalledPackage } from '../../../scripts/testing/install-package.mjs';
import { brokenLinks } from '../../support/links.ts';
import { appWithSchemas } from '../support/app-with-schemas.ts';
import { placeExample } from '../support/example-builds.ts';
import { expect, test } from '../support/fixtures.ts';
import { PLAIN, STRICT, typeErrorsOf } from '../support/type-errors.ts';

// The manual, as the package ships it.

const PLAIN_PAGES = [
  'README.md',
  'docs/own-algorithm.md',
  'docs/testing/your-calls.md',
  'docs/workloads.md',
  'docs/recipes.md',
  'docs/signaling.md',
];
const LAB_PAGE = 'docs/lab-api.md';
/** tutorial.full.e2e.ts checks it step by step. */
const TUTORIAL = 'docs/tutorial.md';

let installed: InstalledPackage;
let root: string;
let pages: string[];

test.beforeAll(async () => {
  test.setTimeout(600_000); // npm and two builds, on a machine that may be busy
  installed = await installPackage();
  root = join(installed.fromTarball, 'node_modules/tabraft');
  pages = (await readdir(root, { recursive: true })).filter((path) =>
    /^(?!.*node_modules).*\.md$/.test(path),
  );
});

/**
 * Checks each code block of these pages as a module, along with the files of `app`. `given` declares the names that the
 * blocks do not.
 */
async function errorsInBlocks(
  checked: string[],
  extension: string,
  given: string,
  options: object,
  app: ReadonlyMap<string, string> = new Map(),
): Promise<string> {
  const project = await placeExample(installed.fromTarball, 'game');
  const files = [];
  for (const page of checked) {
    const blocks = (await codeBlocksOf(join(root, page))).filter(({ language }) =>
      /^[jt]sx?$/.test(language),
    );
    for (const [at, { code }] of blocks.entries()) {
      const file = `${page.replace(/\W/g, '-')}-${at}.${extension}`;
      await writeFile(join(project, file), `${code}export {};`);
      files.push(file);
    }
  }
  expect(files).not.toEqual([]);
  await writeFile(join(project, 'given.d.ts'), given);
  for (const [file, code] of app) await writeFile(join(project, file), code);
  return typeErrorsOf(project, [...files, ...app.keys(), 'given.d.ts'], options);
}

test('the package includes the user manual, whose links all resolve to packaged files and headings', () => {
  expect(pages).toEqual(expect.arrayContaining(['README.md', TUTORIAL, 'docs/testing/your-app.md']));
  expect(
    pages.filter((page) => /decisions|internals|mutants|results|targets|CONTRIBUTING/.test(page)),
  ).toEqual([]);
  expect(brokenLinks(root, pages)).toEqual([]);
});

test('the code blocks for apps have the right types, also when an app with schemas combines them', async () => {
  const typed = pages.filter((page) => ![...PLAIN_PAGES, LAB_PAGE, TUTORIAL].includes(page));
  const given = `declare const room: import('tabraft').Cluster, banner: HTMLElement, text: string;
    interface ImportMeta { env: { DEV: boolean } }
    declare function render(what: unknown): void;
    declare function showLink(link: string): void;
    declare function cleanUp(): Promise<void>;`;
  expect(await errorsInBlocks(typed, 'tsx', given, STRICT, await appWithSchemas(root))).toBe('');
});

test('the code blocks and recipes in plain JavaScript call the package correctly', async () => {
  const given = `declare const server: import('node:http').Server, room: import('tabraft').Cluster;
    declare const createSignalingServer: typeof import('tabraft/signaling').createSignalingServer;
    interface Window { tabraft: import('tabraft/lab').Tabraft }
    declare function isSignedIn(request: import('node:http').IncomingMessage): boolean;
    type Log = Awaited<ReturnType<import('tabraft/lab').AlgorithmModule<'log'>>>;
    type Lists = Awaited<ReturnType<import('tabraft/lab').AlgorithmModule<'transactions'>>>;
    declare const append: Log['append'], poll: Log['poll'], transact: Lists['transact'];
    interface ImportMeta { env: { PROD: boolean } }
    declare function show(what: unknown): void;
    declare function showLink(link: string): void;`;
  const folder = join(root, 'examples/recipes');
  // A service worker has other globals than a page, and does not call the package.
  const scripts = (await readdir(folder, { recursive: true })).filter(
    (path) => path.endsWith('.js') && basename(path) !== 'sw.js',
  );
  const recipes = new Map<string, string>();
  for (const path of scripts)
    recipes.set(basename(path), `${await readFile(join(folder, path), 'utf8')}export {};`);
  expect(await errorsInBlocks(PLAIN_PAGES, 'js', given, PLAIN, recipes)).toBe('');
});

test('the code blocks for the lab match the types of window.tabraft', async () => {
  const given = `declare const tabraft: import('tabraft/lab').Tabraft;`;
  expect(await errorsInBlocks([LAB_PAGE], 'ts', given, STRICT)).toBe('');
});

test('the package exports each of its types', async () => {
  for (const entry of ['index', 'guest', 'actions', 'react', 'vite', 'testing', 'playwright']) {
    const types = await readFile(join(root, `lib/${entry}.d.ts`), 'utf8');
    const exported = /^export \{.*/m.exec(types)?.[0].split(/\W+/) ?? [];
    const declared = Array.from(types.matchAll(/^(?:interface|type) (\w+)/gm), ([, name = '']) => name);
    expect(declared.length).toBeGreaterThan(0);
    expect(declared.filter((name) => !exported.includes(name))).toEqual([]);
  }
});
