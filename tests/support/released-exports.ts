import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../scripts/setup/setup.mjs';

/** The names that the package must keep exporting. */
const RELEASED_EXPORTS_FILE = join(ROOT, 'tests/fixtures/released-exports.json');

export interface ReleasedExports {
  /** By the module's name, such as `tabraft/guest`. A class is in both lists. */
  readonly modules: Readonly<Record<string, Readonly<Record<'values' | 'types', readonly string[]>>>>;
}

export function readReleasedExports(): ReleasedExports {
  return JSON.parse(readFileSync(RELEASED_EXPORTS_FILE, 'utf8')) as ReleasedExports;
}
