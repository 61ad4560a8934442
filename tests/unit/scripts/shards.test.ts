import { expect, test } from 'vitest';
import { placeOf } from '../../../scripts/testing/groups.mjs';
import { narrowToShard, parseShard } from '../../../scripts/testing/shards.mjs';
import { testFiles } from '../../support/test-files.ts';

/** The files of each shard, in both runners. */
function shardsOf(count: number): string[][] {
  return Array.from({ length: count }, (_, position) =>
    (['vitest', 'playwright'] as const)
      .flatMap((runner) => narrowToShard([], { index: position + 1, count }, runner))
      .filter((arg) => !arg.startsWith('-')),
  );
}

test.each([1, 2, 3, 9])('each test file is in exactly one of %i shards', (count) => {
  expect(shardsOf(count).flat().sort()).toEqual(testFiles());
});

test.each(['waiting', 'busy', 'tabs'])("the shards have equal parts of the gate's %s files", (group) => {
  const isCounted = (file: string): boolean =>
    placeOf(file)?.group === group && placeOf(file)?.tier === 'gate';
  const sizes = shardsOf(3).map((files) => files.filter(isCounted).length);
  expect(Math.max(...sizes) - Math.min(...sizes)).toBeLessThanOrEqual(1);
});

test("a shard keeps the runner's options, and has only files from the given paths", () => {
  const args = ['--project=node', 'tests/paper/', 'tests/unit/docs.test.ts'];
  expect(narrowToShard(args, { index: 1, count: 1 }, 'vitest').sort()).toEqual([
    '--project=node',
    ...testFiles().filter((file) => file.startsWith('tests/paper/')),
    'tests/unit/docs.test.ts',
  ]);
});

test('a shard is written as K/N', () => {
  expect(parseShard('2/3')).toEqual({ index: 2, count: 3 });
  for (const text of ['', '2', '0/2', '3/2', '1/0', '1/10', '1/2/3', 'a/b'])
    expect(parseShard(text)).toBeNull();
});
