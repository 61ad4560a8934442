import { execFile } from 'node:child_process';
import { relative } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { ROOT } from '../../../scripts/setup/setup.mjs';
import { placeOf } from '../../../scripts/testing/groups.mjs';
import { INDEXEDDB_TESTS } from '../../browser/back-ends.ts';
import { testFiles } from '../../support/test-files.ts';

async function list(tier: string, ...args: string[]): Promise<string> {
  const options = { cwd: ROOT, env: { ...process.env, TEST_TIER: tier }, maxBuffer: 2 ** 26 };
  return (await promisify(execFile)(process.execPath, args, options)).stdout;
}

/** Each file that Vitest or Playwright would run, with its project. */
async function filesRunWith(tier: string): Promise<string[]> {
  const vitest = await list(tier, 'node_modules/vitest/vitest.mjs', 'list', '--filesOnly', '--json');
  const playwright = await list(tier, 'node_modules/@playwright/test/cli.js', 'test', '--list');
  const inVitest = (JSON.parse(vitest) as { file: string; projectName: string }[]).map(
    ({ file, projectName }) => `${relative(ROOT, file).replaceAll('\\', '/')} ${projectName.split(' ')[0]}`,
  );
  const inPlaywright = Array.from(
    playwright.matchAll(/^ +\[(\w+)\] › (\S+\.(?:e2e|spec)\.ts)/gm),
    ([, project, file]) => `tests/e2e/${file} ${project}`,
  );
  return [...inVitest, ...new Set(inPlaywright)].sort();
}

test.each([
  ['gate', ['gate']],
  ['', ['gate', 'full']],
])('with TEST_TIER=%j, each file in the tiers %j runs once, in its own group', async (tier, tiers) => {
  // The IndexedDB tests run a second time, on the other back end.
  const expected = [...testFiles(), ...INDEXEDDB_TESTS].flatMap((file) => {
    const place = placeOf(file);
    return place !== null && tiers.includes(place.tier) ? `${file} ${place.group}` : [];
  });
  expect(await filesRunWith(tier)).toEqual(expected.sort());
});

test('an unknown tier is rejected', async () => {
  await expect(filesRunWith('ful')).rejects.toThrow('TEST_TIER: expected "gate", or no value for all tests');
});
