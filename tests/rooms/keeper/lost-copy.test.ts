import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { RoomBackups } from '../../../src/rooms/keeper/backups.ts';
import { KeptRoom } from '../../../src/rooms/keeper/kept-room.ts';
import { keepersFolder, keptRoomRig, openRoom } from '../../support/kept-room.ts';

const EMPTY = { phase: 'joining', message: 'Waiting.', node: { lastIndex: 0 }, links: [{}], outage: null };
const LOST = { storage: { wasLost: true } };

/** The keeper's line for a room with this diagnosis. */
async function lineFor(
  diagnosis: object,
  backup: string | null | Error = 'b.jsonl',
): Promise<string | undefined> {
  const { deps, page, lines, pass } = keptRoomRig();
  page.poll.mockResolvedValue(openRoom(diagnosis));
  if (backup instanceof Error) deps.backups.newest.mockRejectedValue(backup);
  else deps.backups.newest.mockResolvedValue(backup);
  const room = new KeptRoom(deps);
  void room.run();
  onTestFinished(() => room.stop());
  await pass(500);
  return lines.at(-1);
}

test('the keeper reports a lost replica and names the newest backup', async () => {
  expect(await lineFor({ ...EMPTY, ...LOST })).toMatch(
    /^lost: .* The newest backup is b\.jsonl\..*--restore/,
  );
});

test.each([null, new Error('EACCES')])(
  'the keeper reports a lost replica that has no backup: %s',
  async (none) => {
    expect(await lineFor({ ...EMPTY, ...LOST }, none)).toMatch(/^lost: .* No backup was found\./);
  },
);

test('the keeper reports a lost replica even after recovering it from other members', async () => {
  expect(await lineFor(LOST)).toMatch(/^ready: The browser lost its copy/);
  expect(await lineFor({ ...EMPTY, ...LOST, node: { lastIndex: 3 } })).toBe('joining: Waiting.');
});

test('the keeper does not suggest --restore for a room that has a successor', async () => {
  expect(await lineFor({ ...EMPTY, ...LOST, hasSuccessor: true })).toMatch(
    /^joining(?!.*--restore).*are using another side. Pass a member’s link/,
  );
});

test('the keeper points to the remaining backup if its profile is empty', async () => {
  expect(await lineFor(EMPTY)).toBe('joining: Waiting. The newest backup is b.jsonl.');
  expect(await lineFor({ ...EMPTY, outage: { cause: 'keeper-away' } })).toMatch(/lost its copy.*b\.jsonl/);
});

test('the keeper reports no data loss for a new, rejoining or healthy room', async () => {
  expect(await lineFor(EMPTY, null)).toBe('joining: Waiting.');
  expect(await lineFor({ ...EMPTY, message: null })).toBe('joining');
  expect(await lineFor({})).toBe('ready');
});

test('the search for the newest backup ignores other rooms', async () => {
  const folder = keepersFolder();
  const backups = new RoomBackups({ folder, everyMs: 1000, count: 5 }, '3fa9c1d2');
  expect(await backups.newest()).toBeNull();
  for (const name of ['3fa9c1d2-20260504', '3fa9c1d2-20260505', 'ffffffff-20260506'])
    writeFileSync(join(folder, `${name}T180002114Z.jsonl`), '');
  expect(await backups.newest()).toBe(join(folder, '3fa9c1d2-20260505T180002114Z.jsonl'));
});
