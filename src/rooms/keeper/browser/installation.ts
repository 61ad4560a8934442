import { resolve } from 'node:path';
import { findChromium, findHeadlessShell } from '../../../cli/common/system-browsers.mjs';
import { loadPlaywright, type Playwright } from '../../../cli/drive/playwright.ts';

// Finds the keeper's dependencies, and explains how to install missing ones. The manual lists the same steps.

const SEE_MANUAL = 'See docs/keepers.md in the package.';

/** Recommends a regular dependency, because `npm ci --omit=dev` would remove a development dependency. */
const INSTALL_PLAYWRIGHT = `The keeper needs it in your project:
  npm install playwright-core
${SEE_MANUAL}`;

const DEBIAN_PACKAGES = 'chromium-headless-shell chromium-sandbox';

const NO_BROWSER = `No browser found. Install Google Chrome or Chromium (Debian: apt-get install ${DEBIAN_PACKAGES}), or set CHROMIUM_PATH to one.
${SEE_MANUAL}`;

export const NO_SANDBOX = `Chromium’s sandbox cannot start. Debian: install ${DEBIAN_PACKAGES}. Ubuntu: install Google Chrome, and set CHROMIUM_PATH to it. Docker: pass a seccomp profile that allows user namespaces. ${SEE_MANUAL}`;

/** A warning for a keeper that runs as process 1. It inherits orphaned processes, which Node cannot reap. */
export const NO_INIT = `The keeper is process 1, so exited browser processes will remain as zombies. Run it under an init process such as tini. ${SEE_MANUAL}`;

/**
 * Finds Playwright and a Chromium when `tabraft keep` first needs a page. If one is missing, it throws an error that
 * says what to install.
 *
 * The advice is to install the system's browser, because Playwright's download gets no security updates, and has no
 * sandbox on Ubuntu.
 */
export function findInstallation(): Pick<Playwright, 'chromium'> & { readonly executablePath: string } {
  const { chromium } = loadPlaywright(INSTALL_PLAYWRIGHT);
  // The headless shell is the same Chromium without its windows, and needs a third less memory.
  const found = findHeadlessShell() ?? findChromium(chromium.executablePath());
  if (found === undefined) throw new Error(NO_BROWSER);
  return { chromium, executablePath: resolve(found) };
}
