// npm run example: starts an example with the package that this checkout builds.

import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, setUp } from './setup/setup.mjs';
import { buildUnlessCurrent } from './setup/up-to-date.mjs';
import { USAGE_STATUS } from '../src/cli/common/usage-error.mjs';

const NAMES = readdirSync(join(ROOT, 'examples')).filter((name) =>
  existsSync(join(ROOT, 'examples', name, 'package.json')),
);
/** What `lib` is built from. Each build of the package empties that folder, and so deletes the stamp. */
const PACKAGE = {
  root: ROOT,
  inputs: ['src', 'signaling', 'scripts', 'package.json', 'package-lock.json', 'tsconfig.json'],
  stampFile: join(ROOT, 'lib/.built-from'),
};
const HELP = `Usage: npm run example ${NAMES.join('|')} [-- OPTION...]

Installs missing packages, builds tabraft if its sources have changed, and serves the example with Vite.
The options go to Vite, as in npm run example game -- --port 8080.`;

const [name, ...options] = process.argv.slice(2);
if (name === '--help' || name === '-h') {
  console.log(HELP);
} else if (NAMES.includes(name)) {
  process.exitCode = start(join(ROOT, 'examples', name));
} else {
  console.error(`${name === undefined ? 'Name an example' : `There is no example ${name}`}.\n\n${HELP}`);
  process.exitCode = USAGE_STATUS;
}

/** The example gets a copy of the package. It finds all other packages in the checkout above it. */
function start(example) {
  const run = (script, args, cwd) =>
    spawnSync(process.execPath, [join(ROOT, script), ...args], { cwd, stdio: 'inherit' }).status;
  setUp();
  const built = buildUnlessCurrent(PACKAGE, () => run('scripts/build-package.mjs', [], ROOT) ?? 1);
  if (built !== 0) return built;
  const installed = join(example, 'node_modules/tabraft');
  rmSync(installed, { recursive: true, force: true });
  for (const part of ['package.json', 'lib'])
    cpSync(join(ROOT, part), join(installed, part), { recursive: true });
  // Vite has no status after Ctrl-C.
  return run('node_modules/vite/bin/vite.js', options, example) ?? 0;
}
