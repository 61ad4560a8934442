import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { codeBlocksOf } from '../../scripts/testing/code-blocks.mjs';
import { readReleasedExports } from '../support/released-exports.ts';

// The pages that an app's author reads in order. A rare case belongs on a page for look-up.

const PAGES = [
  'README.md',
  ...['tutorial', 'library', 'actions', 'guests', 'guarantees'].map((name) => `docs/${name}.md`),
];

const textOf = (path: string) => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');

test('the app guides total at most 9,000 words, including code', () => {
  expect(PAGES.flatMap((page) => textOf(page).trim().split(/\s+/)).length).toBeLessThanOrEqual(9000);
});

test('the README has at most 900 words, including code', () => {
  expect(textOf('README.md').trim().split(/\s+/).length).toBeLessThanOrEqual(900);
});

test('no code that guests may run imports the full library statically', async () => {
  const forGuests = readReleasedExports().modules['tabraft/guest']?.values ?? expect.unreachable();
  const pages = readdirSync(new URL('../../docs', import.meta.url)).filter((name) => name.endsWith('.md'));
  const offenders = [];
  for (const page of pages) {
    for (const { heading, code } of await codeBlocksOf(`docs/${page}`)) {
      const imports = Array.from(code.matchAll(/import \{([^}]*)\} from 'tabraft(?:\/react)?'/g));
      if (imports.length === 0) continue;
      const names = imports.flatMap(([, list = '']) => list.match(/\w+/g) ?? []);
      const isForGuests = page.startsWith('guest') || code.includes("from 'tabraft/guest");
      const needsLibrary = names.some((name) => !forGuests.includes(name));
      if (isForGuests || !needsLibrary) offenders.push(`${page}: ${heading}`);
    }
  }
  expect(offenders).toEqual([]);
});
