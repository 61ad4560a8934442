import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { findChromium } from '../../common/system-browsers.mjs';
import { commandLine, installedCommand } from '../../common/start-options.ts';
import { loadPlaywright } from '../../drive/playwright.ts';
import type { Home, TimelineFiles, ToolAssets } from './home.ts';

/** The package's root. It is resolved by package name, because the build may put this code in any folder. */
const ROOT = dirname(createRequire(import.meta.url).resolve('tabraft/package.json'));

export const PAGE_DIR = join(ROOT, 'dist');

interface Checkout {
  buildPage(): Promise<void>;
  runTool(name: string): Promise<void>;
}

/** Loads the source tools if npx ran the command in tabraft's own checkout. Otherwise returns null. */
export async function loadCheckout(): Promise<Checkout | null> {
  const { npm_command: npmCommand, npm_config_local_prefix: project } = process.env;
  const file = join(ROOT, 'scripts/tools/from-source.mjs');
  if (npmCommand !== 'exec' || project !== ROOT || !existsSync(file)) return null;
  return (await import(pathToFileURL(file).href)) as Checkout;
}

const typed = (args = ''): string => commandLine(installedCommand(process.env), args).trimEnd();

/** In the installed package, each tool is a subcommand of `tabraft`. */
export const HOME: Home = {
  command: (tool, args = '') => typed(`${tool} ${args}`),
  serverCommand: typed(),
  aboutJson: '',
  simWorker: pathToFileURL(join(ROOT, 'lib/sim-worker.js')),
  doc: (page) => `docs/${page} in the package`,
};

/** The prebuilt assets of the installed package. Nothing is downloaded or installed on demand. */
export const PACKAGE_ASSETS: ToolAssets = {
  configFile: null,
  page: () => Promise.resolve(PAGE_DIR),
  browser: () => Promise.resolve().then(findBrowserOrThrow),
  timeline: async () => JSON.parse(await readFile(join(ROOT, 'lib/timeline.json'), 'utf8')) as TimelineFiles,
};

function findBrowserOrThrow(): string {
  const { chromium, installBrowser } = loadPlaywright();
  const found = findChromium(chromium.executablePath());
  if (found !== undefined) return found;
  throw new Error(
    `No Chromium found. Install Playwright's own:
  ${installBrowser}
Or install Chrome or Chromium (Debian: apt install chromium), or set CHROMIUM_PATH to one.`,
  );
}
