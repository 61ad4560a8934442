import { readdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, relative } from 'node:path';
import { expect, test } from 'vitest';

const ROOT = join(import.meta.dirname, '..', '..');
const MAX_FILES = 20;

const entries = ['src', 'signaling']
  .flatMap((top) => readdirSync(join(ROOT, top), { recursive: true, withFileTypes: true }))
  .map((entry) => ({
    parent: relative(ROOT, entry.parentPath).replaceAll('\\', '/'),
    name: entry.name,
    isFolder: entry.isDirectory(),
  }))
  // Translations fix the paths of texts, and a translation itself may be in the lab's folder.
  .filter(({ parent, name }) => !/^src\/lab\/([^/]+\/texts\/|texts-)/.test(`${parent}/${name}`));

test('the top level of the lab has only its entry', () => {
  const files = entries.filter(({ parent, isFolder }) => parent === 'src/lab' && !isFolder);
  expect(files.map(({ name }) => name)).toEqual(['main.ts']);
});

test('a folder fits one glance, except that of Raft', () => {
  const files = new Map<string, number>();
  for (const { parent, isFolder } of entries) if (!isFolder) files.set(parent, (files.get(parent) ?? 0) + 1);
  const large = [...files].filter(([, count]) => count > MAX_FILES).map(([folder]) => folder);
  expect(large.filter((folder) => folder !== 'src/core/raft')).toEqual([]);
});

test('each folder has its place among the layers of its parent', () => {
  const { forbidden } = createRequire(import.meta.url)('../../.dependency-cruiser.cjs') as {
    forbidden: { name: string }[];
  };
  const layered = forbidden.map(({ name }) => name).filter((name) => name.startsWith('layer '));
  const children = entries.filter(({ parent, isFolder }) => isFolder && parent !== 'src');
  expect(layered.sort()).toEqual(children.map(({ parent, name }) => `layer ${parent}/${name}`).sort());
});
