import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { parseKeepCommand } from '../../../../src/rooms/keeper/commands/keep-options.ts';
import { LINK } from '../../../support/kept-room.ts';

const parse = (line: string) => parseKeepCommand(`--profile p --links home/links.txt ${line}`.split(' '));

test('a backup’s name says which room it restores, and backups are outside the profile', () => {
  const command = parse('--restore b/3fa9c1d2-20260504T180002114Z-last.jsonl');
  expect(command.task).toMatchObject({ kind: 'restore', room: '3fa9c1d2', site: null });
  expect(command.settingsAfter(null).backups).toEqual({
    folder: resolve('home/backups'),
    everyMs: 3_600_000,
    count: 24,
  });
});

test('no room is inferred from the file name of a renamed backup', () => {
  expect(parse('--restore mine.jsonl').task).toMatchObject({ room: null, site: null });
});

test('a backup with any file name can be restored to a given site', () => {
  const task = { kind: 'restore', room: null, site: 'https://app.test/list' };
  expect(parse('--restore mine.jsonl --site https://app.test/list').task).toMatchObject(task);
});

test('a command reuses the settings from the last start unless its flags override them', () => {
  const flags =
    '--origin=https://app.test/list --origin http://localhost:1 --max-rooms 2 --backups b --backup-every 6h';
  const former = parse(flags).settingsAfter(null);
  expect(former).toMatchObject({
    origins: ['https://app.test', 'http://localhost:1'],
    maxRooms: 2,
    backups: { folder: resolve('b'), everyMs: 21_600_000 },
  });
  const settingsOf = (line: string) =>
    parseKeepCommand(`--profile p ${line}`.split(' ')).settingsAfter(former);
  expect(settingsOf('--add')).toEqual(former);
  expect(settingsOf('--add --max-rooms 3')).toEqual({ ...former, maxRooms: 3 });
  expect(settingsOf('--add --links other.txt')).toMatchObject({ origins: [], maxRooms: null });
  expect(() => parseKeepCommand(['--profile', 'p', '--add']).settingsAfter(null)).toThrow(
    'no keeper has run',
  );
});

test.each([
  [LINK.url, 'A link is a password'],
  [`--release #c=${LINK.secret}`, 'A link is a password'],
  [`--site ${LINK.url}`, 'A link is a password'],
  ['--add https://app.test/', 'A link is a password'],
  ['--origin app.test', 'Expected an address'],
  ['--site https://app.test/', '--site needs --restore'],
  ['--forget 1', 'Expected a room id'],
  ['--max-rooms 0', 'of at least 1'],
  ['--release 1', 'Expected a room id'],
  ['--forget 3fa9c1d2 --forget 3fa9c1d3', 'Expected one room'],
  ['--room 3fa9c1d2', '--room needs --restore'],
  ['--health --release 3fa9c1d2', "'--health' cannot be used with option '--release"],
  ['--add --restore b', "'--add' cannot be used with option '--restore"],
  ['--backup-now 3fa9c1d2 --forget 3fa9c1d2', "'--backup-now <id>' cannot be used with option '--forget"],
  ['--backup-count 0', 'of at least 1'],
  ['--profile=', 'Expected a path'],
])('keep refuses %s', (line, cause) => {
  expect(() => parse(line)).toThrow(cause);
});

test.each(['backup-now', 'release', 'forget'])('--%s names its room', (kind) => {
  expect(parse(`--${kind} 3fa9c1d2`).task).toEqual({ kind, room: '3fa9c1d2' });
});

test('without a task, keep needs its links', () => {
  expect(parse('--json')).toMatchObject({ task: { kind: 'keep' }, json: true });
  expect(() => parseKeepCommand(['--profile', 'p'])).toThrow('--links: expected a path');
});

test('a health check can name one room', () => {
  expect(parse('--health --room 3fa9c1d2').task).toEqual({ kind: 'health', room: '3fa9c1d2' });
});
