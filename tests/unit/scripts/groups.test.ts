import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../../../scripts/setup/setup.mjs';
import { groupOf, GROUPS } from '../../../scripts/testing/groups.mjs';

test('the suffix of a test file names its group', () => {
  const files = [
    'paper/5.1-basics.test.ts',
    'clock.node.test.ts',
    'clock.isolated.test.ts',
    'sim/tabs.test.ts',
  ];
  expect(files.map(groupOf)).toEqual(['node', 'node', 'isolated', 'node']);
});

test('each suffix is that of a group, and each group has a file', () => {
  const files = readdirSync(join(ROOT, 'tests'), { recursive: true, encoding: 'utf8' });
  expect(new Set(files.map(groupOf))).toEqual(new Set([...Object.keys(GROUPS), 'browser']));
});
