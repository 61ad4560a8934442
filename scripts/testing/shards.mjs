// Divides the test files among several machines.

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../setup/setup.mjs';
import { placeOf } from './groups.mjs';

/** Parses `K/N`, the Kth of N shards. Returns null for any other text. */
export function parseShard(text) {
  const [, index, count] = (/^([1-9])\/([1-9])$/.exec(text) ?? []).map(Number);
  return index <= count ? { index, count } : null;
}

/**
 * The test files of a shard. Each shard gets an equal part of each group and tier. The runners' own `--shard` ignores
 * the groups: Playwright would give all of `waiting` to the first machine, where one worker runs them.
 */
function filesOf({ index, count }) {
  const keyOf = (file) => `${placeOf(file).tier} ${placeOf(file).group} ${file}`;
  return readdirSync(join(ROOT, 'tests'), { recursive: true })
    .map((path) => `tests/${path.replaceAll('\\', '/')}`)
    .filter((file) => placeOf(file) !== null && !file.includes('/node_modules/'))
    .sort((one, other) => (keyOf(one) < keyOf(other) ? -1 : 1))
    .filter((_, position) => position % count === index - 1);
}

/** Narrows the arguments of a test runner to a shard. Each argument is an option, or the path of a file or folder. */
export function narrowToShard(args, shard, runner) {
  const options = args.filter((arg) => arg.startsWith('-'));
  const paths = args.filter((arg) => !arg.startsWith('-'));
  const files = filesOf(shard)
    .filter((file) => file.endsWith('.test.ts') === (runner === 'vitest'))
    .filter((file) => paths.length === 0 || paths.some((path) => file.startsWith(path)));
  // `npm test` selects so few of Playwright's tests that a shard may have none.
  return [...options, ...(runner === 'playwright' ? ['--pass-with-no-tests'] : []), ...files];
}
