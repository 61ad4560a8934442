import { readdirSync, readFileSync, statSync } from 'node:fs';
import { expect, test, vi } from 'vitest';
import { RoomBackups, roomOfBackup } from '../../../src/rooms/keeper/backups.ts';
import { KeptRoom } from '../../../src/rooms/keeper/kept-room.ts';
import { BACKUP } from '../../support/fake-keeper.ts';
import { fakePage, keepersFolder, keptRoomRig, LINK, openRoom } from '../../support/kept-room.ts';

const rollbackAt = (savedAt: number, digest = 'abcdef01') => ({
  savedAt,
  digest,
  text: vi.fn().mockResolvedValue(digest),
});
const backupsIn = (folder: string) =>
  new RoomBackups({ folder, everyMs: 1000, count: 1 }, LINK.id, () => 500);

test('each rollback is written once, to a private file, and never counts as a backup', async () => {
  const folder = keepersFolder();
  const rollbacks = [rollbackAt(400), rollbackAt(400, '00000002')];
  const files: string[] = [];
  for (let start = 0; start < 2; start += 1)
    await backupsIn(folder).addRollbacks(rollbacks, (file) => files.push(file));
  for (const { text } of rollbacks) expect(text).toHaveBeenCalledOnce();
  const backups = backupsIn(folder);
  expect([await backups.newest(), await backups.isDue()]).toEqual([null, true]);
  await backups.add(BACKUP);
  expect(files.map((file) => readFileSync(file, 'utf8'))).toEqual(['abcdef01', '00000002']);
  expect(files.map(roomOfBackup)).toEqual([undefined, undefined]);
  if (process.platform !== 'win32') expect(files.map((file) => statSync(file).mode & 0o077)).toEqual([0, 0]);
});

test('the last ten rollbacks are kept, even if the clock is set back, and displace no backup', async () => {
  const folder = keepersFolder();
  const backups = backupsIn(folder);
  await backups.add(BACKUP);
  for (let at = 601; at <= 611; at += 1) await backups.addRollbacks([rollbackAt(at), rollbackAt(at - 1)]);
  await backups.addRollbacks([rollbackAt(100)]);
  const times = readdirSync(folder).map((name) => Number(/T(\d+)Z/.exec(name)?.[1]));
  expect(times.sort()).toEqual([100, 500, 603, 604, 605, 606, 607, 608, 609, 610, 611]);
});

test.each([{ phase: 'no-quorum' }, { name: 'C' }, { isForked: true }, { node: { term: 7 } }])(
  'rollbacks are loaded once for each page, and again after the change %j',
  async (change) => {
    const { deps, page, pass } = keptRoomRig();
    void new KeptRoom(deps).run();
    await pass(5000);
    expect(page.rollbacks).toHaveBeenCalledOnce();
    const next = fakePage();
    deps.newPage.mockResolvedValue(next);
    page.poll.mockRejectedValue(new Error('The page has crashed.'));
    await pass(5000);
    next.poll.mockResolvedValue(openRoom(change));
    await pass(5000);
    expect(next.rollbacks).toHaveBeenCalledTimes(2);
  },
);

test('a rollback that cannot be written fails the health check until a retry saves and logs it', async () => {
  const { deps, lines, errors, pass } = keptRoomRig();
  void new KeptRoom(deps).run();
  await pass(1000);
  deps.backups.isDue.mockResolvedValueOnce(true);
  deps.backups.addRollbacks
    .mockRejectedValueOnce(new Error('ENOSPC'))
    .mockImplementation((_, onSaved) => Promise.resolve(onSaved?.('saved.jsonl')));
  await pass(59_000);
  expect(deps.backups.add).toHaveBeenCalledOnce();
  expect(lines.at(-1)).toMatch(/^no-backup: .*rollback could not be saved: The disk is full/);
  await pass(5000);
  expect([lines.at(-1), errors]).toEqual(['ready', [expect.stringContaining('saved to saved.jsonl')]]);
});
