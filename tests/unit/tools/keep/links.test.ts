import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readLinks, roomIdOf } from '../../../../src/tools/keep/links.ts';
import { releaseRoom, restoreRoom } from '../../../../src/tools/keep/room-tasks.ts';
import {
  keepersFolder,
  keptRoomRig,
  LINK,
  openRoom,
  OTHER_SECRET,
  SECRET,
} from '../../../support/kept-room.ts';

function fileWith(text: string, encoding: BufferEncoding = 'utf8'): string {
  const file = join(keepersFolder(), 'links.txt');
  writeFileSync(file, text, encoding);
  return file;
}

const OTHER_URL = LINK.url.replace(SECRET, OTHER_SECRET);
const WITH_HEIR = openRoom({ links: [{ name: 'A', state: 'connected', channel: 'worker' }] });

test.each(['utf8', 'utf16le'] as const)(
  'links in %s may have a byte-order mark, comments and CRLF',
  async (encoding) => {
    const file = fileWith(`\ufeff#${OTHER_URL}\r\n \r\n  ${LINK.url}\t# Friday\r\n`, encoding);
    expect(await readLinks(file)).toEqual([{ ...LINK, line: 3 }]);
  },
);

test.each([
  [`https://app.test/#g=${'A'.repeat(87)}`, 'guest’s link'],
  [OTHER_URL.slice(0, -3), 'damaged'],
  ['https://app.test/', 'names no room'],
  [`#c=${OTHER_SECRET}`, 'no whole link'],
  [`file:///index.html#c=${OTHER_SECRET}`, 'no whole link'],
  [`${OTHER_URL} ${OTHER_URL}`, 'more than a link'],
  [LINK.url, 'Line 1 has the same room'],
])('the line %s is refused: %s', async (line, cause) => {
  expect(await readLinks(fileWith(`${LINK.url}\n${line}\n${OTHER_URL}`))).toMatchObject([
    LINK,
    { line: 2, problem: expect.stringContaining(cause) as string },
    { line: 3, secret: OTHER_SECRET },
  ]);
});

test('a restore replaces each line of the room, so that it cannot run twice', async () => {
  const { deps, page, pass } = keptRoomRig();
  const file = fileWith(`# Friday\r\n${LINK.url}\r\n${LINK.url}\r\n`);
  page.look.mockResolvedValueOnce({ kind: 'no-room' }).mockResolvedValue({ kind: 'opening' });
  const [id] = await Promise.all([restoreRoom(deps, file, Buffer.from('')), pass(250)]);
  const comment = `# Room ${LINK.id} was restored as ${id}: ${LINK.url}`;
  expect(id).toBe(roomIdOf(OTHER_SECRET));
  expect(page.load.mock.calls).toEqual([[LINK, 'restore']]);
  expect(page.look).toHaveBeenCalledTimes(2);
  expect(readFileSync(file, 'utf8').split('\r\n')).toEqual(['# Friday', comment, OTHER_URL, comment, '']);
});

test('a failed restore leaves the links alone, and quotes none', async () => {
  const { deps, page } = keptRoomRig();
  const file = fileWith(LINK.url);
  page.load.mockRejectedValue(new Error(`refused at ${LINK.url}`));
  await expect(restoreRoom(deps, file, Buffer.from(''))).rejects.toThrow(/^refused at https:\/\/app.test$/);
  expect(await readLinks(file)).toEqual([LINK]);
  expect(page.close).toHaveBeenCalledOnce();
});

test('a release waits for a member, makes a backup, leaves, and takes only its line out', async () => {
  const { deps, page, pass } = keptRoomRig();
  const file = fileWith(`${LINK.url}\n${OTHER_URL}`);
  page.look
    .mockResolvedValueOnce({ kind: 'opening' })
    .mockResolvedValueOnce(openRoom())
    .mockResolvedValue(WITH_HEIR);
  await Promise.all([releaseRoom(deps, file), pass(500)]);
  expect(deps.backups.add).toHaveBeenCalledBefore(page.leave);
  expect(await readLinks(file)).toMatchObject([{ line: 2, secret: OTHER_SECRET }]);
});

test.each([
  [
    'No other member',
    openRoom({
      links: [
        { name: 'A', state: 'failed' },
        { name: null, state: 'connected' },
        { name: 'C', state: 'connected', channel: 'local' },
      ],
    }),
  ],
  ['C is away', openRoom({ phase: 'no-quorum', message: 'C is away.' })],
  ['not handed over', WITH_HEIR],
])('a release that fails with "%s" keeps the line', async (cause, sight) => {
  const { deps, page, pass } = keptRoomRig();
  const file = fileWith(LINK.url);
  page.look.mockResolvedValue(sight);
  page.leave.mockRejectedValue(new Error('not handed over'));
  await Promise.all([expect(releaseRoom(deps, file)).rejects.toThrow(cause), pass(5000)]);
  expect(await readLinks(file)).toEqual([LINK]);
});
