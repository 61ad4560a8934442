import { tmpdir } from 'node:os';
import { statfsSync } from 'node:fs';
import { expect, test } from 'vitest';
import { diskSpaceAt, diskSpaceOf, withDiskSpace } from '../../../src/rooms/keeper/disk-space.ts';

test.each([
  [63e6, 500e9, 'full'],
  [64e6, 500e9, 'low'],
  [2063e6, 500e9, 'low'],
  [2064e6, 500e9, 'enough'],
  [163e6, 1e9, 'low'],
  [164e6, 1e9, 'enough'],
])('%d free bytes of %d count as %s', (free, total, space) => {
  expect(diskSpaceOf(free, total)).toBe(space);
});

test('a folder’s free space is the space available to the current user', () => {
  const { bavail, blocks, bsize } = statfsSync(tmpdir());
  expect(diskSpaceAt(tmpdir())).toBe(diskSpaceOf(bavail * bsize, blocks * bsize));
});

test.each([
  ['ready', 'enough', 'ready'],
  ['ready', 'low', 'disk-low'],
  ['failed', 'low', 'failed'],
  ['failed', 'full', 'disk-full'],
] as const)('a room that is %s on a disk that is %s reports %s', (state, space, reported) => {
  expect(withDiskSpace({ state, message: null }, space).state).toBe(reported);
});
