import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import type * as PlaywrightApi from 'playwright';

export interface Playwright extends Pick<typeof PlaywrightApi, 'chromium' | 'errors'> {
  /** The command with which this Playwright downloads its Chromium. */
  readonly installBrowser: string;
  /** Whether tabs look visible and focused despite `noDefaults`. */
  readonly alwaysEmulatesFocus: boolean;
}

/** The packages that have Playwright's API, each with its command. */
const PACKAGES = [
  { name: 'playwright', bin: 'playwright' },
  { name: '@playwright/test', bin: 'playwright' },
  { name: 'playwright-core', bin: 'playwright-core' },
] as const;

/** Playwright 1.60 added `noDefaults`, with which hidden tabs stay hidden. */
const LEAST_MINOR = 60;
/** Since Playwright 1.66, that also takes a custom transport. */
const FOCUSING_MINOR = 66;

const INSTALL = `Real tabs need it and a Chromium:
  npm install --save-dev @playwright/test
  npx playwright install chromium
The second command is not needed if the system has Chrome or Chromium, or if CHROMIUM_PATH names one.`;

/**
 * Loads the user's Playwright, which the package does not install. Throws an error that says what to install.
 *
 * It also looks in the current directory, because `npx` may run the package from its cache, outside the user's project.
 * `install` tells a user without Playwright what to do.
 */
export function loadPlaywright(install = INSTALL): Playwright {
  for (const from of [import.meta.url, resolve('package.json')]) {
    const require = createRequire(from);
    const found = PACKAGES.find(({ name }) => isInstalled(name, require));
    if (found === undefined) continue;
    const version = checkedVersionOf(found.name, require);
    const { chromium, errors } = require(found.name) as typeof PlaywrightApi;
    return {
      chromium,
      errors,
      installBrowser: `npx ${found.bin} install chromium`,
      alwaysEmulatesFocus: isAtLeast(version, FOCUSING_MINOR),
    };
  }
  throw new Error(`Playwright is not installed. ${install}`);
}

/** Returns the version of one of Playwright's packages. If it is too old, throws an error that says how to upgrade. */
export function checkedVersionOf(name: string, require: NodeJS.Require): string {
  const { version } = require(`${name}/package.json`) as { version: string };
  if (!isAtLeast(version, LEAST_MINOR)) throw tooOld(name, version, require);
  return version;
}

function isAtLeast(version: string, leastMinor: number): boolean {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  return major > 1 || minor >= leastMinor;
}

function tooOld(name: string, version: string, require: NodeJS.Require): Error {
  // Name the package that the user should upgrade. `playwright` may be only a dependency of `@playwright/test`.
  const own = name === 'playwright' && isInstalled('@playwright/test', require) ? '@playwright/test' : name;
  return new Error(`Real tabs need Playwright 1.${LEAST_MINOR} or newer. This is ${version}:
  npm install ${own}@latest`);
}

function isInstalled(name: string, require: NodeJS.Require): boolean {
  try {
    require.resolve(name);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'MODULE_NOT_FOUND') return false;
    throw error;
  }
}
