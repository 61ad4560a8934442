import { execFile } from 'node:child_process';
import { relative } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { ROOT } from '../../../scripts/setup/setup.mjs';
import { INDEXEDDB_TESTS } from '../../browser/back-ends.ts';
import { testFiles } from '../../support/test-files.ts';

async function list(tier: string, ...args: string[]): Promise<string> {
  const options = { cwd: ROOT, env: { ...process.env, TEST_TIER: tier }, maxBuffer: 2 ** 26 };
  return (await promisify(execFile)(process.execPath, args, options)).stdout;
}

/** Each file that Vitest or Playwright would run. */
async function filesRunWith(tier: string): Promise<string[]> {
  const vitest = await list(tier, 'node_modules/vitest/vitest.mjs', 'list', '--filesOnly', '--json');
  const playwright = await list(tier, 'node_modules/@playwright/test/cli.js', 'test', '--list');
  const inVitest = (JSON.parse(vitest) as { file: string }[]).map(({ file }) =>
    relative(ROOT, file).replaceAll('\\', '/'),
  );
  const inPlaywright = new Set(playwright.match(/(?<=^ +)\[\w+\] › \S+\.(?:e2e|spec)\.ts/gm));
  return [...inVitest, ...Array.from(inPlaywright, (line) => line.replace(/.*› /, 'tests/e2e/'))].sort();
}

test.each(['gate', ''])('with TEST_TIER=%j, each file of that tier runs once', async (tier) => {
  // In the full tier, the IndexedDB tests run a second time, on the other back end.
  const expected =
    tier === ''
      ? [...testFiles(), ...INDEXEDDB_TESTS]
      : testFiles().filter((file) => !file.includes('.full.'));
  expect(await filesRunWith(tier)).toEqual(expected.sort());
});

test('an unknown tier is rejected', async () => {
  await expect(filesRunWith('ful')).rejects.toThrow('TEST_TIER: expected "gate", or no value for all tests');
});
