// Selects unit tests by subject. Each path names a folder or a file.

import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../setup/setup.mjs';

/** Slow tests of the features that are built on the cluster. */
const SECONDARY_FOLDERS = [
  'cli/keeper',
  'cli/keeper-commands',
  'devtools',
  'lab/consistency',
  'lab/simulated',
  'library',
  'signaling/site',
  'test-kits',
];

/** The code that users run in Node. All other code runs in browsers. */
const NODE_CODE = [
  'cli',
  'instruments/check',
  'instruments/trace',
  'library/bindings/hooks.isolated.test.ts',
  'library/bindings/vite-hints.isolated.test.ts',
  'library/bindings/vite-plugin.isolated.test.ts',
  'scripts',
  'shared/config',
  'shared/text',
  'signaling',
  'sim',
  'test-kits',
  'tools',
];

/** The unit tests that `npm test` leaves to `--rest`: secondary features, and tests that build earlier releases. */
export function secondaryTests() {
  const withReleases = readdirSync(join(ROOT, 'tests/unit'), { recursive: true }).filter(
    (path) =>
      path.endsWith('.test.ts') &&
      readFileSync(join(ROOT, 'tests/unit', path), 'utf8').includes('hasReleases'),
  );
  return [...SECONDARY_FOLDERS, ...withReleases].map(filterOf);
}

/** All other tests. They are listed because Vitest's `--exclude` does not apply to projects. */
export function primaryTests(folder = 'tests/', secondary = secondaryTests()) {
  return readdirSync(join(ROOT, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = folder + entry.name + (entry.isDirectory() ? '/' : '');
    if (secondary.includes(path)) return [];
    if (!entry.isDirectory()) return path.endsWith('.test.ts') ? path : [];
    return secondary.some((other) => other.startsWith(path)) ? primaryTests(path, secondary) : path;
  });
}

/** The unit tests that `.ci/run --all` repeats on the oldest Node. */
export function testsOfNodeCode() {
  return NODE_CODE.map(filterOf);
}

/** A folder's filter ends with a slash. Throws if the path has moved, because Vitest would silently match nothing. */
function filterOf(path) {
  const filter = `tests/unit/${path.replaceAll('\\', '/')}`;
  return statSync(join(ROOT, filter)).isDirectory() ? `${filter}/` : filter;
}
