// Finds the browsers for the tests. Installs Playwright's own Chromium if there is none.
//
//   node scripts/browser.mjs            prints the path of the Chromium that the tests would use
//   node scripts/browser.mjs firefox    the same for Firefox, which must be installed

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { chromium } from 'playwright';
import { findChromium, findFirefox } from '../src/cli/common/system-browsers.mjs';

export {
  BROWSER_ARGS,
  findFirefox,
  findHeadlessShell,
  FIREFOX_PREFS,
} from '../src/cli/common/system-browsers.mjs';

/** Returns the path of the Chromium for the tests. Undefined if there is none. */
export function findBrowser() {
  return findChromium(chromium.executablePath());
}

/**
 * Like `findBrowser`, but downloads Playwright's Chromium if there is none. Throws an error with advice if that
 * fails.
 */
export function findOrInstallBrowser() {
  const found = findBrowser();
  if (found !== undefined) return found;
  console.error('No Chromium found. Installing the one from Playwright …');
  const cli = join(import.meta.dirname, '..', 'node_modules', 'playwright', 'cli.js');
  spawnSync(process.execPath, [cli, 'install', 'chromium'], { stdio: 'inherit' });
  const installed = findBrowser();
  if (installed !== undefined) return installed;
  throw new Error(
    'No browser for the tests: install one (Debian: apt install chromium) or set CHROMIUM_PATH to a Chromium.',
  );
}

function findFirefoxOrThrow() {
  const found = findFirefox();
  if (found !== undefined) return found;
  throw new Error(
    'No Firefox for the tests: install one (Debian: apt install firefox-esr) or set FIREFOX_PATH.',
  );
}

if (process.argv[1] !== undefined && import.meta.url === pathToFileURL(process.argv[1]).href) {
  try {
    if (process.argv[2] === 'firefox') console.log(findFirefoxOrThrow());
    else console.log(findOrInstallBrowser());
  } catch (error) {
    console.error(error instanceof Error ? error.message : error);
    process.exitCode = 1;
  }
}
