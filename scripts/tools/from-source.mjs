// `npx tabraft` in a checkout. npx builds the package only on its first use, so lib/ and dist/ may be out of date.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { register } from 'tsx/esm/api';
import { ROOT } from '../setup/setup.mjs';

export { build as buildPage } from '../setup/setup.mjs';

/**
 * Runs the tool's npm script in this process.
 * @param {string} name
 */
export async function runTool(name) {
  const { scripts } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  const [, entry] = scripts[name].split(' ');
  register();
  await import(pathToFileURL(join(ROOT, entry)).href);
}
