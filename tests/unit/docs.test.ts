import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { brokenLinks } from '../support/links.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const FOLDERS = ['bench', 'docs', 'mutate', 'scripts', 'signaling', 'src', 'tests'];
const PATHS = [
  ...readdirSync(ROOT),
  ...FOLDERS.flatMap((folder) =>
    readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' }).map(
      (path) => `${folder}/${path.replaceAll('\\', '/')}`,
    ),
  ),
];
const PAGES = PATHS.filter((path) => path.endsWith('.md'));
/** The reader creates these. */
const EXAMPLES = ['src/lab/texts-de'];

/** The first groups of all matches that do not exist, each with its page. */
function missing(pattern: RegExp, exists: (name: string) => boolean): string[] {
  const named = PAGES.flatMap((page) =>
    Array.from(readFileSync(join(ROOT, page), 'utf8').matchAll(pattern), ([, name = '']) => ({ page, name })),
  );
  expect(named).not.toEqual([]);
  return named.filter(({ name }) => !exists(name)).map(({ page, name }) => `${page}: ${name}`);
}

test('the paths that the docs name exist', () => {
  const paths = new RegExp(`(?<![\\w./-])((?:${FOLDERS.join('|')})/[\\w./*-]*[\\w*])`, 'g');
  expect(
    missing(paths, (path) => PATHS.includes(path) || EXAMPLES.includes(path) || path.includes('*')),
  ).toEqual([]);
});

test('the source files that the docs name exist in some folder', () => {
  const files = /(?<![\w./*-])(\w[\w./-]*\.(?:ts|mjs))\b/g;
  expect(missing(files, (file) => PATHS.some((path) => `/${path}`.endsWith(`/${file}`)))).toEqual([]);
});

test('the relative links of the docs lead to files and headings', () => {
  expect(brokenLinks(ROOT, PAGES)).toEqual([]);
  // The check finds links that leave its root.
  expect(brokenLinks(join(ROOT, 'docs/performance'), ['unmet.md'])).not.toEqual([]);
});
