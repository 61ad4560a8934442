// npm run test:watch. It runs the quick tests first. After a change, it runs each affected file of any group in Node.

import { readFileSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { parseCLI, startVitest } from 'vitest/node';
import { GROUPS, groupsIn, QUICK_GROUPS } from './groups.mjs';

/** A relative path in quotes. Unlike a parser, this also finds the imports of a file that has a syntax error. */
const IMPORT = /(?<=['"])\.\.?\/[^'"?\n]+/g;

const { filter, options } = parseCLI(['vitest', ...process.argv.slice(2)]);
// Vitest runs the files that the user names, and later only these.
const standalone = filter.length === 0;
const vitest = await startVitest('test', filter, {
  project: Object.keys(GROUPS),
  ...options,
  watch: true,
  standalone,
});
// A change of the configuration replaces the server, with its watcher.
vitest.onAfterSetServer(() => void start());
await start();

async function start() {
  vitest.vite.watcher.on('change', (file) => void rerunSlowFiles(resolve(file)));
  if (!standalone) return;
  const files = await vitest.globTestSpecifications();
  const quick = files.filter(({ project }) => QUICK_GROUPS.includes(project.name));
  if (quick.length > 0) await vitest.rerunTestSpecifications(quick, true);
}

/** Vitest itself knows only the imports of the files that it has run, and none of a bundle that has failed. */
async function rerunSlowFiles(changed) {
  const known = new Map();
  for (const { project, moduleId } of await vitest.globTestSpecifications(filter))
    if (!groupsIn('main').includes(project.name) && reachedFrom(resolve(moduleId), known).has(changed))
      vitest.watcher.onFileChange(moduleId);
}

/** `known` keeps the imports of each file, so that it is read once. */
function reachedFrom(entry, known) {
  const reached = new Set([entry]);
  for (const file of reached) {
    if (!known.has(file)) known.set(file, importsOf(file));
    for (const imported of known.get(file)) reached.add(imported);
  }
  return reached;
}

function importsOf(file) {
  if (!/\.(tsx?|mjs)$/.test(file) || statSync(file, { throwIfNoEntry: false }) === undefined) return [];
  return (readFileSync(file, 'utf8').match(IMPORT) ?? []).map((path) => resolve(dirname(file), path));
}
