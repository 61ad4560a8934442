import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../../../scripts/setup/setup.mjs';
import { E2E_GROUPS, GROUPS, placeOf } from '../../../scripts/testing/groups.mjs';
import { primaryTests, secondaryTests, testsOfNodeCode } from '../../../scripts/testing/subjects.mjs';
import { testFiles } from '../../support/test-files.ts';

test.each([
  ['paper/5.1-basics.test.ts', { group: 'node', tier: 'gate' }],
  ['sim/tabs.test.ts', { group: 'node', tier: 'gate' }],
  ['full.test.ts', { group: 'node', tier: 'gate' }],
  ['clock.isolated.test.ts', { group: 'isolated', tier: 'gate' }],
  ['ui\\axe.full.test.ts', { group: 'browser', tier: 'full' }],
  ['e2e/release-0.0.1.e2e.ts', { group: 'busy', tier: 'gate' }],
  ['e2e/nat.full.e2e.ts', { group: 'busy', tier: 'full' }],
  ['e2e/lead.waiting.full.e2e.ts', { group: 'waiting', tier: 'full' }],
  ['e2e/mine.spec.ts', { group: 'busy', tier: 'gate' }],
  ['clock.ful.test.ts', null],
  ['clock.full.long.test.ts', null],
  ['clock.waiting.test.ts', null],
  ['clock.full.test.ts', null],
  ['clock.spec.ts', null],
  ['clock.test.tsx', null],
  ['e2e/lead.long.e2e.ts', null],
  ['unit/lead.e2e.ts', null],
])('the file name %s maps to the tier and group %j', (file, place) => {
  expect([placeOf(`tests/${file}`), placeOf(`src/${file}`)]).toEqual([place, null]);
});

test('each file with tests is in a tier', () => {
  const advice = 'No runner takes these files. See "Where a new test goes" in CONTRIBUTING.md';
  expect(
    testFiles().filter((file) => placeOf(file) === null),
    advice,
  ).toEqual([]);
});

test('each Vitest file is either primary or secondary', () => {
  const parts = [primaryTests(), secondaryTests()];
  const partsOf = (file: string) => parts.filter((filters) => filters.some((path) => file.includes(path)));
  expect(testFiles().filter((file) => file.endsWith('.test.ts') && partsOf(file).length !== 1)).toEqual([]);
});

test('each path listed for testing on the oldest Node version matches a test file', () => {
  const files = testFiles();
  expect(testsOfNodeCode().filter((path) => !files.some((file) => file.startsWith(path)))).toEqual([]);
});

test('each group has a file', () => {
  const used = testFiles().map((file) => placeOf(file)?.group);
  const groups = [...Object.keys(GROUPS), 'browser', ...Object.keys(E2E_GROUPS)];
  expect(groups.filter((group) => !used.includes(group))).toEqual([]);
});

test('no browser test that belongs to npm test is in the full tier', () => {
  const full = testFiles().filter((file) => file.endsWith('.full.e2e.ts'));
  expect(full.filter((file) => /\bMAIN\b|@main/.test(readFileSync(join(ROOT, file), 'utf8')))).toEqual([]);
});
