// Finds the installed browsers and defines their launch options. This file uses only Node's built-in modules and
// installs nothing, so it can ship in the package.

import { accessSync, constants, existsSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, join } from 'node:path';

/** The places to look for Chromium: an environment variable, command names in PATH, and absolute paths. */
const CHROMIUM = {
  variable: 'CHROMIUM_PATH',
  names: ['chromium', 'chromium-browser', 'google-chrome', 'google-chrome-stable', 'chrome'],
  paths: [
    '/Applications/Google Chrome.app/Contents/MacOS/Google Chrome',
    '/Applications/Chromium.app/Contents/MacOS/Chromium',
    'C:\\Program Files\\Google\\Chrome\\Application\\chrome.exe',
    'C:\\Program Files (x86)\\Google\\Chrome\\Application\\chrome.exe',
    // Chrome installs itself here for users without administrator rights.
    join(homedir(), 'AppData/Local/Google/Chrome/Application/chrome.exe'),
  ],
};
const FIREFOX = {
  variable: 'FIREFOX_PATH',
  names: ['firefox', 'firefox-esr'],
  paths: [
    '/Applications/Firefox.app/Contents/MacOS/firefox',
    'C:\\Program Files\\Mozilla Firefox\\firefox.exe',
  ],
};

/** Chromium uses only the last `--disable-features`, so all features are listed together. */
const DISABLED_FEATURES = [
  // Without this feature, WebRTC host candidates use IP addresses instead of mDNS names, which need multicast.
  'WebRtcHideLocalIpsWithMdns',
  // These features load hidden pages for the address bar. In each window they cost as much as a page of the lab.
  'WebUIOmniboxPopup',
  'WebUIOmniboxAimPopup',
  'WebUIOmniboxFullPopup',
];

/** The arguments of every test browser. They disable the browser's own background network traffic. */
export const BROWSER_ARGS = [
  `--disable-features=${DISABLED_FEATURES.join(',')}`,
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  '--no-first-run',
];

/**
 * The preferences of every Firefox under test. An automated Firefox already has its background network use switched
 * off.
 */
export const FIREFOX_PREFS = {
  // Make WebRTC host candidates use IP addresses instead of mDNS names, which need multicast.
  'media.peerconnection.ice.obfuscate_host_addresses': false,
  'ui.prefersReducedMotion': 1,
};

/**
 * Returns the path of a Chromium: CHROMIUM_PATH, else Playwright's own, else the system's. Undefined if there is
 * none.
 */
export function findChromium(playwrightsOwn) {
  return findNamed(CHROMIUM) ?? (isExecutable(playwrightsOwn) ? playwrightsOwn : findInSystem(CHROMIUM));
}

/**
 * Returns the path of the system's headless shell, which uses a seventh less CPU per tab than a full Chromium. Returns
 * undefined if it is not installed, or if CHROMIUM_PATH is set.
 */
export function findHeadlessShell() {
  if (findNamed(CHROMIUM) !== undefined) return undefined;
  return findInSystem({ names: ['chromium-headless-shell'], paths: [] });
}

/** Returns the path of a Firefox as Mozilla ships it: FIREFOX_PATH, else the system's. Undefined if there is none. */
export function findFirefox() {
  return findNamed(FIREFOX) ?? findInSystem(FIREFOX);
}

function findNamed({ variable }) {
  const named = process.env[variable];
  if (named === undefined || named === '') return undefined;
  // Throw if the variable's path is invalid, because a fallback would test a browser that the user did not choose.
  if (!isExecutable(named)) throw new Error(`${variable} is ${named}, which is not an executable file`);
  return named;
}

function findInSystem({ names, paths }) {
  const folders = (process.env.PATH ?? '').split(delimiter).filter((folder) => folder !== '');
  const candidates = names.flatMap((name) => folders.map((folder) => join(folder, name)));
  return [...candidates, ...paths].find(isExecutable);
}

function isExecutable(path) {
  if (!existsSync(path) || !statSync(path).isFile()) return false;
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false; // A missing permission means that the file is not executable.
  }
}
