import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

const ROOT = join(import.meta.dirname, '..', '..');
const REFERENCE = /docs\/(?:decisions|internals)\/[\w-]+(?:\.md)?/g;

test('every design page referenced in a source comment exists', () => {
  const files = ['scripts', 'signaling', 'src']
    .flatMap((folder) =>
      readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' }).map((path) =>
        join(folder, path),
      ),
    )
    .filter((file) => /\.(ts|mjs)$/.test(file));
  const references = files.flatMap((file) =>
    Array.from(readFileSync(join(ROOT, file), 'utf8').matchAll(REFERENCE), ([page]) => ({ file, page })),
  );
  expect(references).not.toEqual([]);
  expect(references.filter(({ page }) => !existsSync(join(ROOT, page)))).toEqual([]);
});
