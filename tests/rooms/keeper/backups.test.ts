import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ACTIONS_VERSION_KEY } from '../../../src/core/kv/reserved.ts';
import { RoomBackups } from '../../../src/rooms/keeper/backups.ts';
import { keepersFolder } from '../../support/kept-room.ts';

const backupOf = (key: string) =>
  `{"format":"tabraft-backup"}\n{"key":"${key}","value":"1"}\n{"end":true,"keys":1}\n`;
const nameAt = (second: number, mark = '') => `aaaaaaaa-19700101T00000${second}000Z${mark}.jsonl`;

/** Each call of `at` is a new start of the command. */
async function afterThreeBackups() {
  const folder = join(keepersFolder(), 'backups');
  const at = (ms: number, room = 'aaaaaaaa') =>
    new RoomBackups({ folder, everyMs: 1000, count: 2 }, room, () => ms);
  for (const second of [1, 2, 3]) await at(1000 * second).add(backupOf(`dish ${second}`));
  return { folder, at, names: () => readdirSync(folder).sort() };
}

test('each room’s newest backups are kept, and a partly written backup is deleted', async () => {
  const { folder, at, names } = await afterThreeBackups();
  for (const name of ['aaaaaaaa.part', 'notes.txt']) writeFileSync(join(folder, name), '');
  await at(1000, 'bbbbbbbb').add(backupOf('other'));
  await at(4000).add(backupOf('dish 4'));
  expect(names()).toEqual([nameAt(3), nameAt(4), expect.stringMatching(/^b{8}/), 'notes.txt']);
  expect(readFileSync(join(folder, nameAt(4)), 'utf8')).toBe(backupOf('dish 4'));
});

test('a backup is due after the interval, or if the clock was set back', async () => {
  const { at } = await afterThreeBackups();
  expect(await Promise.all([1999, 3000, 3999, 4000].map((ms) => at(ms).isDue()))).toEqual([
    true,
    false,
    false,
    true,
  ]);
});

test('empty, truncated and unwritable backups never cause good backups to be pruned', async () => {
  const { folder, at, names } = await afterThreeBackups();
  for (const second of [4, 5, 6]) await at(1000 * second).add(backupOf(ACTIONS_VERSION_KEY));
  for (const text of ['', backupOf('dish').slice(0, -3)])
    await expect(at(7000).add(text)).rejects.toThrow('truncated');
  mkdirSync(join(folder, nameAt(8)));
  await expect(at(8000).add(backupOf('dish'))).rejects.toThrow('rename');
  expect(names()).toEqual([nameAt(2), nameAt(3), nameAt(5, '-empty'), nameAt(6, '-empty'), nameAt(8)]);
});

test('a shutdown backup replaces only the previous shutdown backup and delays no regular backup', async () => {
  const { folder, at, names } = await afterThreeBackups();
  for (const second of [5, 6]) {
    const backups = at(1000 * second);
    backups.isStopping = true;
    expect(await backups.add(backupOf('last'))).toBe(join(folder, nameAt(second, '-last')));
  }
  await at(7000).add(backupOf(ACTIONS_VERSION_KEY));
  expect(names()).toEqual([nameAt(2), nameAt(3), nameAt(6, '-last'), nameAt(7, '-empty')]);
  expect([await at(6001).isDue(), await at(7000).newest()]).toEqual([true, join(folder, nameAt(6, '-last'))]);
});

test.each([
  ['shutdown', '-last'],
  ['regular', ''],
])('a %s backup of older data does not replace one of newer data', async (kind, mark) => {
  const folder = keepersFolder();
  let now = 0;
  const backups = new RoomBackups({ folder, everyMs: 1000, count: 1 }, 'aaaaaaaa', () => (now += 1000));
  backups.isStopping = kind === 'shutdown';
  for (const revision of [900, 9, 10])
    await backups.add(backupOf('dish').replace('}', `,"revision":${revision}}`));
  expect(readdirSync(folder).sort()).toEqual([nameAt(1, mark), nameAt(3, mark)]);
});

test('a manual backup is never rotated out, displaces no other, and is deleted with its room', async () => {
  const { at, names } = await afterThreeBackups();
  const file = await at(4000).addManual(backupOf('before the migration'));
  await at(5000).addManual(backupOf(ACTIONS_VERSION_KEY));
  const manual = [nameAt(4, '-manual'), nameAt(5, '-manual-empty')];
  expect([names(), await at(5000).newest()]).toEqual([[nameAt(2), nameAt(3), ...manual], file]);
  for (const second of [6, 7, 8])
    for (const key of ['dish', ACTIONS_VERSION_KEY]) await at(1000 * second).add(backupOf(key));
  expect(names().slice(0, -4)).toEqual(manual);
  await at(9000).deleteAll();
  expect(names()).toEqual([]);
});
