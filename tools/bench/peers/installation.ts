import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../../scripts/setup/setup.mjs';

const FOLDER = 'tools/bench/peers/products';
/** Has the peers' own package file, and all code that imports them. That code is JavaScript, because `tsc` must pass without them. */
export const PRODUCTS = join(ROOT, FOLDER);
export const INSTALL_COMMAND = `npm ci --prefix ${FOLDER}`;

interface Manifest {
  readonly version?: string;
  readonly dependencies?: Readonly<Record<string, string>>;
}

/** Says which peers are absent or have another version, and how to install them. Null: all are installed. */
export function findMissingPeers(directory = PRODUCTS): string | null {
  const missing = Object.entries(manifestOf(directory).dependencies ?? {})
    .filter(([name, version]) => manifestOf(join(directory, 'node_modules', name)).version !== version)
    .map(([name, version]) => `${name} ${version}`);
  if (missing.length === 0) return null;
  return `These packages are not installed: ${missing.join(', ')}. Run: ${INSTALL_COMMAND}`;
}

function manifestOf(directory: string): Manifest {
  const file = join(directory, 'package.json');
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Manifest) : {};
}
