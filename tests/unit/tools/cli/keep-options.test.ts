import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { parseKeepCommand } from '../../../../src/tools/cli/keep-options.ts';
import { LINK } from '../../../support/kept-room.ts';

const parse = (line: string) => parseKeepCommand(`--profile p --links home/links.txt ${line}`.split(' '));

test('a backup’s name says which room it restores, and backups are outside the profile', () => {
  expect(parse('--restore b/3fa9c1d2-20260504T180002114Z.jsonl')).toMatchObject({
    task: { kind: 'restore', room: '3fa9c1d2' },
    backups: { folder: resolve('home/backups'), everyMs: 3_600_000, count: 24 },
  });
});

test('the time between backups may be in hours', () => {
  expect(parse('--backup-every 6h')).toMatchObject({ backups: { everyMs: 21_600_000 } });
});

test.each([
  [LINK.url, 'A link is a password'],
  [`--release #c=${LINK.secret}`, 'A link is a password'],
  ['--release 1', '--release: expected the id'],
  ['--restore mine.jsonl', '--room: expected the id'],
  ['--room 3fa9c1d2', '--room needs --restore'],
  ['--health --release 3fa9c1d2', 'only one of'],
  ['--backup-count 0', 'from 1 on'],
  ['--profile=', '--profile: expected a path'],
])('keep refuses %s', (line, cause) => {
  expect(() => parse(line)).toThrow(cause);
});
