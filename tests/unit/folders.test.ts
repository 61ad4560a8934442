import { readdirSync } from 'node:fs';
import { join, relative } from 'node:path';
import { expect, test } from 'vitest';

const ROOT = join(import.meta.dirname, '..', '..');

const entries = ['src', 'signaling']
  .flatMap((top) => readdirSync(join(ROOT, top), { recursive: true, withFileTypes: true }))
  .map((entry) => ({
    parent: relative(ROOT, entry.parentPath).replaceAll('\\', '/'),
    name: entry.name,
    isFolder: entry.isDirectory(),
  }));

test('the lab’s top-level folder contains only its entry point', () => {
  const files = entries.filter(({ parent, isFolder }) => parent === 'src/lab' && !isFolder);
  expect(files.map(({ name }) => name)).toEqual(['main.ts']);
});

test('the unit tests mirror the folders of the source', () => {
  const foldersIn = (path: string) =>
    readdirSync(join(ROOT, path), { withFileTypes: true }).flatMap((entry) =>
      entry.isDirectory() ? entry.name : [],
    );
  const ofCluster = foldersIn('src').filter((name) => name !== 'rooms');
  expect(foldersIn('tests/unit').sort()).toEqual([...ofCluster, 'scripts', 'signaling'].sort());
  expect(foldersIn('tests/rooms')).toEqual(expect.arrayContaining(foldersIn('src/rooms')));
});
