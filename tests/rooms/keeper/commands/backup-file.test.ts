import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { GUEST_KEYS_KEY } from '../../../../src/rooms/library/contract/room-keys.ts';
import { runTask } from '../../../../src/rooms/keeper/commands/room-tasks.ts';
import { roomIdOf, withSecret } from '../../../../src/rooms/keeper/links.ts';
import { FakeMachine } from '../../../support/fake-keeper.ts';
import { LINK, OTHER_SECRET, SECRET } from '../../../support/kept-room.ts';

const FORK = `would create a fork. To replace that room, use --room ${LINK.id}.`;

function backupOf(header: object, dish = 'Crème', guestKeys?: string): string {
  const keys = [{ key: 'dish', value: dish }];
  if (guestKeys !== undefined) keys.push({ key: GUEST_KEYS_KEY, value: guestKeys });
  const records = [
    { format: 'tabraft-backup', version: 2, ...header },
    ...keys,
    { end: true, keys: keys.length },
  ];
  return records.map((record) => `${JSON.stringify(record)}\n`).join('');
}

function keptRoom() {
  const machine = new FakeMachine(LINK.url);
  machine.stored.add(SECRET);
  const keeper = machine.start();
  const restore = (content: string | Buffer, flags: object = {}, name = 'download.txt') => {
    const file = join(machine.folder, name);
    writeFileSync(file, content);
    return runTask(keeper, { kind: 'restore', file, room: null, site: 'https://app.test/', ...flags });
  };
  const rooms = async () => (await keeper.deps.file.rooms()).map(({ id }) => id);
  return { machine, restore, rooms, backups: keeper.deps.backupsOf(LINK.id) };
}

describe.each<[string, (text: string) => string | Buffer]>([
  ['as exported', (text) => text],
  ['with a BOM, CRLF and blank lines', (text) => `\uFEFF \n${text}`.replaceAll('\n', '\r\n')],
  ['in UTF-16LE', (text) => Buffer.from(`\uFEFF${text}`, 'utf16le')],
  ['in UTF-16BE', (text) => Buffer.from(`\uFEFF${text}`, 'utf16le').swap16()],
  [
    'formatted as a JSON array',
    (text) => `\n${JSON.stringify(JSON.parse(`[${text.trim().replaceAll('\n', ',')}]`), null, 2)}`,
  ],
])('a renamed backup %s', (_, save) => {
  test('replaces the room named in its header, only once', async () => {
    const { restore, rooms } = keptRoom();
    const backup = save(backupOf({ roomId: LINK.id }));
    const { room } = await restore(backup, { site: null });
    await expect(restore(backup)).rejects.toThrow(`was restored as ${room}`);
    await expect(restore(backup, { room: 'aaaaaaaa' })).rejects.toThrow(`use --room ${room}`);
    expect(await rooms()).toEqual([room]);
  });

  test.each([
    ['is in the backup folder', backupOf({}), backupOf({})],
    ['has the same guests', backupOf({}, 'Pie', 'key'), backupOf({}, 'Tea', 'key')],
    [
      'predates an invitation update',
      backupOf({}, 'Pie', '{"a":1,"stamp":7}'),
      backupOf({}, 'Tea', '{"a":1}'),
    ],
  ])('from 0.6.0 that %s needs --room', async (_name, stored, given) => {
    const { restore, rooms, backups } = keptRoom();
    await backups.add(stored);
    await expect(restore(save(given))).rejects.toThrow(FORK);
    const { room } = await restore(save(given), { room: LINK.id });
    expect(await rooms()).toEqual([room]);
  });
});

test('a 0.6.0 backup needs --room if its file name contains a kept room’s id', async () => {
  await expect(keptRoom().restore(backupOf({}), {}, `Copy of ${LINK.id} (1).jsonl`)).rejects.toThrow(FORK);
});

test('a backup from before startAnew() does not fork the successor room on the keeper', async () => {
  const { restore, backups } = keptRoom();
  await backups.add(backupOf({ roomId: LINK.id }, 'Pie', 'key'));
  await expect(restore(backupOf({ roomId: 'aaaaaaaa' }, 'Tea', 'key'))).rejects.toThrow(FORK);
});

test.each([undefined, 'aaaaaaaa', 'not/an id'])(
  'an unrelated backup with the id %s adds a room',
  async (roomId) => {
    const { restore, rooms, backups } = keptRoom();
    await backups.add(backupOf({}, 'Pie', 'one'));
    const { room } = await restore(backupOf({ roomId }, 'Pie', 'two'));
    expect(await rooms()).toEqual([LINK.id, room]);
  },
);

test('a rollback replaces a kept room only with --room', async () => {
  const { restore, rooms } = keptRoom();
  const rollback = backupOf({ roomId: LINK.id, version: 1 });
  await expect(restore(rollback)).rejects.toThrow('without invitations');
  const { room } = await restore(rollback, { room: LINK.id });
  expect(await rooms()).toEqual([room]);
});

test.each(['', '<html>', '[{"format":'])('the file %j is reported as damaged', async (text) => {
  await expect(keptRoom().restore(text, { site: null })).rejects.toThrow('is corrupt');
});

test('a backup that is named after another kept room does not replace that room', async () => {
  const { machine, restore } = keptRoom();
  writeFileSync(machine.linksFile, `${withSecret(LINK, OTHER_SECRET)}\n${LINK.url}`);
  const room = roomIdOf(OTHER_SECRET);
  await expect(
    restore(backupOf({ roomId: LINK.id }), { room }, `${room}-20260504T180002114Z.jsonl`),
  ).rejects.toThrow(FORK);
});

test('an unreadable backup folder does not prevent a restore', async () => {
  const { machine, restore } = keptRoom();
  writeFileSync(join(machine.folder, 'backups'), '');
  expect(await restore(backupOf({}))).toMatchObject({ state: 'restored' });
});
