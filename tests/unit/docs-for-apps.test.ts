import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

// The pages that an app's author reads in order. A rare case or a further term belongs on a page for look-up.

const PAGES = [
  'README.md',
  ...['tutorial', 'library', 'actions', 'guests', 'guarantees'].map((name) => `docs/${name}.md`),
];
/** The glossary defines these more exactly, but the pages use them as every web developer does. */
const EVERYDAY_WORDS = [
  'app',
  'browser',
  'tab',
  'page',
  'connection',
  'outage',
  'restored room',
  'copied browser',
  'claim',
  'command',
  'commit',
  'history',
  'run',
  'turn',
];

const textOf = (path: string) => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');

function termsIn(tables: string): string[] {
  const cells = Array.from(tables.matchAll(/^\| (?!term |-)(.+?) \|/gm), ([, cell = '']) => cell);
  return cells.flatMap((cell) => cell.split(', '));
}

/** Leaves out code, addresses, quoted messages, the one mention of *cluster*, the name of Node.js, and the README's section on the lab. */
function proseOf(page: string): string {
  return textOf(page)
    .replace(/^```[^]*?^```/gm, '')
    .replace(/^## Learn Raft[^]*?(?=^## )/m, '')
    .replace(/`.*?`|\]\(.*?\)|\*No host.*?\*|say \*cluster\*|Node\.js|Node server/g, '');
}

const [needed = [], further = []] = textOf('docs/glossary.md')
  .split('### On the pages for look-up')
  .map(termsIn);

test('the pages have at most 9,000 words together, with their code', () => {
  expect(PAGES.flatMap((page) => textOf(page).trim().split(/\s+/)).length).toBeLessThanOrEqual(9000);
});

test('the glossary lists at most 20 terms for the pages', () => {
  expect(needed).toContain('room');
  expect(needed.length).toBeLessThanOrEqual(20);
});

test.each(PAGES)('%s uses no further term of the glossary', (page) => {
  const unknown = further.filter((term) => !EVERYDAY_WORDS.includes(term));
  expect(unknown).toEqual(expect.arrayContaining(['cluster', 'host', 'successor']));
  expect(proseOf(page).match(new RegExp(`\\b(${unknown.join('|')})s?\\b`, 'gi'))).toBeNull();
});
