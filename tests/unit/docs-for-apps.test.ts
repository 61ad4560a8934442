import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

// The pages that an app's author reads in order. A rare case belongs on a page for look-up.

const PAGES = [
  'README.md',
  ...['tutorial', 'library', 'actions', 'guests', 'guarantees'].map((name) => `docs/${name}.md`),
];

const textOf = (path: string) => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');

test('the app guides total at most 9,000 words, including code', () => {
  expect(PAGES.flatMap((page) => textOf(page).trim().split(/\s+/)).length).toBeLessThanOrEqual(9000);
});
