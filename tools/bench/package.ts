import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ROOT } from '../../scripts/setup/setup.mjs';

/** `tabraft` as users install it. It exists after `buildPackage`. */
export const PACKAGED_COMMAND = join(ROOT, 'lib/command.js');

export async function buildPackage(): Promise<void> {
  await promisify(execFile)(process.execPath, [join(ROOT, 'scripts/build-package.mjs')]);
}

/** The file of an example module. */
export function exampleOf(name: string): string {
  return join(ROOT, `examples/algorithms/${name}.js`);
}
