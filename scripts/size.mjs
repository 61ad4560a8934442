// npm run size: how much JavaScript the lab's page loads at first, and how large the library is.

import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, posix } from 'node:path';
import { Command } from 'commander';
import { gzipSync } from 'node:zlib';
import { build } from 'vite';
import { buildLibrary } from './package/build-library.mjs';
import { USAGE_STATUS } from '../src/cli/common/usage-error.mjs';

const KB = 1024;
/**
 * Gzipped budgets in KB. They are alarms for accidental growth: if clean code does not fit, raise the budget and say why.
 * The library and its worker share one budget, because an app loads both.
 */
const BUDGET_KB = {
  page: 149,
  worker: 128,
  both: 277,
  'library and worker': 262,
  'OPFS on demand': 13,
  actions: 20,
  guest: 51,
  devtools: 29,
};
const ROOT = join(import.meta.dirname, '..');

const DESCRIPTION = `Measures the lab's page and the library, minified and gzipped, and fails if a part exceeds its budget. The page's size includes everything that it loads at startup: its scripts, their static imports and its worker. The library and its worker share a budget of ${BUDGET_KB['library and worker']} KB. The OPFS module, which loads on demand, tabraft/actions, tabraft/guest and tabraft/devtools are listed separately.`;

/** Matches the imports of a built script, except those on demand. */
const IMPORTS = /(?:^|[;}\n])\s*(?:import|export)\b[^'"()]*["'](\.[^'"]+\.js)["']/g;
/** Matches the node's script, as the page names it: relative to its own folder, `assets`. */
const WORKER = /(?<![\w-])worker-[\w-]+\.js/g;

const options = new Command('npm run size --')
  .description(DESCRIPTION)
  .option('--json', 'print JSON: parts with their limits, and files with their sizes, in bytes')
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : USAGE_STATUS))
  .parse()
  .opts();
await main();

async function main() {
  const outDir = mkdtempSync(join(tmpdir(), 'tabraft-size-'));
  try {
    await build({
      root: ROOT,
      logLevel: 'error',
      build: { outDir, emptyOutDir: true, manifest: true, sourcemap: false },
    });
    await buildLibrary(outDir, { minifyAll: true });
    report(measure(outDir), measureLibrary(outDir));
  } finally {
    rmSync(outDir, { recursive: true, force: true });
  }
}

function measure(outDir) {
  const read = (file) => readFileSync(join(outDir, file));
  const initial = new Set([...scriptsOf(read('index.html').toString()), ...entryOf(read)]);
  for (const file of initial) {
    const code = read(file).toString();
    for (const [, path] of code.matchAll(IMPORTS)) initial.add(posix.join(posix.dirname(file), path));
    for (const [worker] of code.matchAll(WORKER)) initial.add(`assets/${worker}`);
  }
  const workers = readdirSync(join(outDir, 'assets')).filter(isWorker);
  if (!workers.some((name) => initial.has(`assets/${name}`))) throw new Error('The page names no worker.');
  return [...initial].map((file) => sizeOf(file, read(file)));
}

function measureLibrary(outDir) {
  return ['index.js', 'worker.js', 'worker-opfs.js', 'actions.js', 'guest.js', 'devtools.js'].map((file) =>
    sizeOf(`lib/${file}`, readFileSync(join(outDir, file))),
  );
}

function sizeOf(file, code) {
  return { file, bytes: code.length, gzip: gzipSync(code, { level: 9 }).length };
}

/** The page's entry script and its static imports, from Vite's manifest. */
function entryOf(read) {
  const manifest = JSON.parse(read('.vite/manifest.json').toString());
  const files = new Set();
  const visit = (key) => {
    const { file, imports = [] } = manifest[key];
    if (files.has(file)) return;
    files.add(file);
    imports.forEach(visit);
  };
  visit('index.html');
  return files;
}

/** The scripts that index.html loads itself. One of them sets the theme before the page is drawn. */
function scriptsOf(html) {
  return [...html.matchAll(/<script\b[^>]*\bsrc="\.\/([^"?]+)/g)].map(([, path]) => path);
}

function report(pageFiles, libraryFiles) {
  const sum = (list) => list.reduce((total, { gzip }) => total + gzip, 0);
  const worker = sum(pageFiles.filter(({ file }) => isWorker(file)));
  const both = sum(pageFiles);
  const [library, libraryWorker, opfs, actions, guest, devtools] = libraryFiles.map(({ gzip }) => gzip);
  const sizes = {
    page: both - worker,
    worker,
    both,
    library,
    'library worker': libraryWorker,
    'OPFS on demand': opfs,
    actions,
    guest,
    devtools,
  };
  const shared = BUDGET_KB['library and worker'] * KB;
  const limits = { library: shared - libraryWorker, 'library worker': shared - library };
  const parts = Object.entries(sizes).map(([part, gzip]) => ({
    part,
    gzip,
    limit: limits[part] ?? BUDGET_KB[part] * KB,
  }));
  const files = [...pageFiles, ...libraryFiles];
  if (options.json) {
    console.log(JSON.stringify({ parts, files }, null, 2));
  } else {
    for (const { file, gzip } of files) console.log(`${inKb(gzip)}  ${file}`);
    for (const { part, gzip, limit } of parts)
      console.log(`${inKb(gzip)}  ${part} (budget: ${inKb(limit).trim()})`);
  }
  for (const { part, gzip, limit } of parts) {
    if (gzip <= limit) continue;
    console.error(`Over budget (${part}) by ${inKb(gzip - limit).trim()}. See npm run size -- --help`);
    process.exitCode = 1;
  }
}

function isWorker(file) {
  return file.match(WORKER) !== null;
}

function inKb(bytes) {
  return `${(bytes / KB).toFixed(1).padStart(6)} KB`;
}
