import { randomUUID } from 'node:crypto';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { BackEnd } from '../e2e/support/back-ends.ts';

/** The browser tests that run in a profile on disk, once for each of Chromium's IndexedDB back ends. The gate uses the first. */
export const INDEXEDDB_TESTS = [
  'catalog',
  'deletion',
  'member-database',
  'seeded-properties',
  'storage',
  'storage-faults',
  'trace-store',
].map((name) => `tests/browser/${name}.test.ts`);

const PROFILES = join(tmpdir(), `tabraft-back-ends-${randomUUID()}`);
process.once('exit', () => rmSync(PROFILES, { recursive: true, force: true, maxRetries: 3 }));

export function profileOf(backEnd: BackEnd): string {
  return join(PROFILES, backEnd);
}

const inspected: Partial<Record<BackEnd, BackEnd[]>> = {};

/** Inspects a profile only before its first test, because Chromium later deletes files in the background. */
export function usedBackEnds(requested: BackEnd): BackEnd[] {
  return (inspected[requested] ??= backEndsIn(profileOf(requested)));
}

/** Identifies the back ends that a profile really uses, by the contents of its IndexedDB files. */
function backEndsIn(profile: string): BackEnd[] {
  const files = readdirSync(join(profile, 'Default', 'IndexedDB'), { recursive: true, withFileTypes: true });
  const found = new Set<BackEnd>();
  // Logs and journals come and go, and Windows cannot read a lock file.
  for (const file of files.filter((each) => each.isFile() && !/[.-]|^LOCK$/.test(each.name))) {
    const start = readFileSync(join(file.parentPath, file.name)).toString('latin1', 0, 16);
    if (start.startsWith('SQLite format 3')) found.add('SQLite');
    if (file.name === 'CURRENT' && start.startsWith('MANIFEST-')) found.add('LevelDB');
  }
  return [...found];
}
