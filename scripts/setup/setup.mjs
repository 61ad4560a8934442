// Checks Node, installs packages and builds the page. This file uses only what comes with Node.

import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const LOCK_FILE = join(ROOT, 'package-lock.json');
/** Holds the hash of the lock file that node_modules was installed from. */
const STAMP_FILE = join(ROOT, 'node_modules', '.tabraft-stamp');
/** npm writes this file last. If it is missing, an installation was interrupted. */
const NPM_LOCK_FILE = join(ROOT, 'node_modules', '.package-lock.json');

/** The same range as `engines` in package.json. */
export function isSupportedNode(version) {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  return (major === 20 && minor >= 19) || (major === 22 && minor >= 12) || major >= 24;
}

/** Checks the version of Node. Installs node_modules if it is missing or older than the lock file. */
export function setUp() {
  if (!isSupportedNode(process.versions.node)) {
    exit(
      `tabraft needs Node 20.19+, 22.12+, or 24 or newer, but not 21 or 23. This is ${process.versions.node}`,
    );
  }
  const wanted = createHash('sha256').update(readFileSync(LOCK_FILE)).digest('hex');
  if (readIfPresent(STAMP_FILE) === wanted) return;
  if (!installedByHand()) {
    console.error('Installing missing packages (npm ci) …');
    if (npm(['ci', '--include=dev', '--no-audit', '--no-fund']) !== 0) exit('npm ci failed: see above');
  }
  writeFileSync(STAMP_FILE, wanted);
}

/**
 * Builds `dist/` with Vite, in this process, so that no child process remains when it is stopped. It never
 * empties the folder, because a running lab may be serving it.
 */
export async function build() {
  const vite = await import('vite');
  await vite.build({ root: ROOT, logLevel: 'warn' });
}

/** Whether a person has run npm since the lock file last changed. Then nothing needs to be installed. */
function installedByHand() {
  const installed = statSync(NPM_LOCK_FILE, { throwIfNoEntry: false });
  return installed !== undefined && installed.mtimeMs >= statSync(LOCK_FILE).mtimeMs;
}

function readIfPresent(file) {
  return statSync(file, { throwIfNoEntry: false }) === undefined ? undefined : readFileSync(file, 'utf8');
}

function npm(args) {
  // Under `npm start`, uses the npm that runs this script. This also avoids a shell on Windows.
  const own = process.env.npm_execpath;
  const options = { cwd: ROOT, stdio: 'inherit' };
  return own === undefined
    ? spawnSync(`npm ${args.join(' ')}`, { ...options, shell: true }).status
    : spawnSync(process.execPath, [own, ...args], options).status;
}

function exit(message) {
  console.error(message);
  process.exit(1);
}
