import { expect, test } from 'vitest';
import { SILENT_NODE } from '../../../../src/cluster/keep.ts';
import { KeptRoom } from '../../../../src/tools/keep/kept-room.ts';
import type { PageState } from '../../../../src/tools/keep/page-agent.ts';
import { keptRoomRig, LINK, openRoom, OTHER_SECRET, SECRET } from '../../../support/kept-room.ts';

function start() {
  const rig = keptRoomRig();
  const room = new KeptRoom(rig.deps);
  return { ...rig, room, running: room.run() };
}

const member = (name: string, kind: string, isKeeper: boolean) => ({ name, kind, isKeeper });

test.each<[object, RegExp]>([
  [{ actions: { version: 2, highestVersion: 2 } }, /^ready$/],
  [{ actions: { version: 0, highestVersion: null } }, /^ready$/],
  [{ members: [member('A', 'voter', true), member('B', 'learner', true)] }, /^ready$/],
  [{ members: [member('A', 'voter', true), member('B', 'learner', false)] }, /^no-votes/],
  [{ members: [member('A', 'voter', false), member('B', 'voter', true)] }, /^no-votes/],
  [{ phase: 'starting', name: null, message: 'It opens.' }, /^starting: It opens.$/],
  [{ isForked: true }, /^forked/],
  [{ signaling: 'lost' }, /^offline.*cannot be reached/],
  [{ signaling: 'none' }, /^offline.*names no/],
  [{ signaling: 'connecting' }, /^starting$/],
  [{ phase: 'starting', gaps: [SILENT_NODE] }, /^starting$/],
  [{ phase: 'joining', name: null, message: 'It looks.' }, /^joining.*no copy.*--restore/],
  [{ phase: 'joining', name: null, message: 'It loads.', links: [{}] }, /^joining: It loads.$/],
  [
    { phase: 'joining', name: null, message: 'It can join.', hasSuccessor: true },
    /^joining.*new member’s link/,
  ],
  [{ phase: 'joining', name: null }, /^joining$/],
  [{ phase: 'joining', message: 'It waits.' }, /^joining: It waits.$/],
  [{ phase: 'no-quorum', message: 'C is away.' }, /^no-quorum: C is away.$/],
])('a room with %j is %s, and keeps its page', async (changes, line) => {
  const { page, lines, pass } = start();
  page.look.mockResolvedValue(openRoom(changes));
  await pass(60_000);
  expect(lines.at(-1)).toMatch(line);
  expect(page.load.mock.calls).toEqual([[LINK, 'keep']]);
});

test.each<[string, number, PageState]>([
  ['without a click', 5000, { kind: 'no-room' }],
  ['another room', 5000, { kind: 'other-room' }],
  ['does not end', 50_000, { kind: 'opening' }],
  ['worker does not answer', 5000, openRoom({ gaps: [SILENT_NODE] })],
  ['older tabraft', 0, { kind: 'failed', reason: 'older tabraft' }],
  ['corrupt', 0, openRoom({ phase: 'stopped', message: 'corrupt' })],
])('a page fails with "%s" after %d ms, and a new one replaces it', async (cause, afterMs, pageState) => {
  const { page, lines, pass } = start();
  await pass(10_000);
  page.look.mockResolvedValue(pageState);
  await pass(afterMs);
  expect(page.close).not.toHaveBeenCalled();
  await pass(250);
  expect(page.close).toHaveBeenCalledOnce();
  page.look.mockResolvedValue(openRoom());
  await pass(500);
  expect(lines.slice(-2)).toEqual([expect.stringMatching(`^failed: .*${cause}`), 'ready']);
});

test('a lasting failure is printed once, with the app’s error and without links', async () => {
  const { page, lines, pass } = start();
  page.look.mockResolvedValue({ kind: 'no-room' });
  page.lastError = `${LINK.url} ${SECRET}\u001b#g=${OTHER_SECRET}`;
  await pass(60_000);
  expect(lines).toEqual(['starting', expect.stringMatching(/last error: https:\/\/app.test … #g=…$/)]);
});

test('a page that loses its room is not ready, also after an earlier failure', async () => {
  const { page, lines, pass } = start();
  page.load.mockRejectedValueOnce(new Error(`page.goto: refused at ${LINK.url}\nCall log`));
  await pass(1000);
  page.look.mockResolvedValue({ kind: 'no-room' });
  await pass(250);
  expect(lines).toEqual(['starting', 'failed: refused at https://app.test', 'ready', 'starting']);
});

test('retries slow down to one in 30 s, and are quick again once a page has lasted', async () => {
  const { page, pass } = start();
  page.load.mockRejectedValue(new Error('down'));
  await pass(31_500 + 60_000);
  expect(page.load).toHaveBeenCalledTimes(9);
  page.load.mockResolvedValue();
  await pass(60_000);
  page.look.mockRejectedValueOnce(new Error('crashed'));
  await pass(750);
  expect(page.load).toHaveBeenCalledTimes(11);
});

test('no new page opens while the old one still holds the member', async () => {
  const { page, pass } = start();
  page.look.mockRejectedValueOnce(new Error('hangs'));
  page.close.mockReturnValue(new Promise(() => undefined));
  await pass(5000);
  expect(page.load).toHaveBeenCalledOnce();
});

test('a new deploy replaces the page', async () => {
  const { deps, page, lines, pass } = start();
  await pass(30_000);
  expect(deps.deploys.hasNewCode).toHaveBeenCalledTimes(3);
  deps.deploys.hasNewCode.mockResolvedValueOnce(true);
  await pass(11_000);
  expect(lines).toEqual(['starting', 'ready', 'starting: The app has a new version.', 'ready']);
  expect(page.load).toHaveBeenCalledTimes(2);
});

test('outdated actions replace the page at once, and then every five minutes', async () => {
  const { page, lines, pass } = start();
  page.look.mockResolvedValue(openRoom({ actions: { version: 1, highestVersion: 2 } }));
  await pass(299_750);
  expect(page.load).toHaveBeenCalledTimes(2);
  expect(lines.at(-1)).toBe('outdated: The page has version 1 of the actions, and the room needs 2.');
  await pass(750);
  expect(page.load).toHaveBeenCalledTimes(3);
});

test('a backup waits until the room is ready', async () => {
  const { deps, page, pass } = start();
  deps.backups.isDue.mockResolvedValueOnce(true);
  page.look.mockResolvedValue(openRoom({ phase: 'joining' }));
  await pass(1000);
  expect(page.export).not.toHaveBeenCalled();
  page.look.mockResolvedValue(openRoom());
  await pass(1000);
  expect(deps.backups.add.mock.calls).toEqual([['the backup']]);
});

test('a failed backup is unhealthy until the next attempt, and the page stays', async () => {
  const { deps, page, lines, pass } = start();
  deps.backups.isDue.mockResolvedValue(true);
  deps.backups.add.mockRejectedValueOnce(new Error('ENOSPC: no space left on device'));
  await pass(59_750);
  expect(lines).toEqual(['starting', 'no-backup: The backup has failed: The disk is full.']);
  await pass(250);
  expect(lines.at(-1)).toBe('ready');
  expect(page.close).not.toHaveBeenCalled();
});

test('a crash during a backup is a failure of the page', async () => {
  const { deps, page, lines, pass } = start();
  deps.backups.isDue.mockResolvedValue(true);
  page.export.mockRejectedValueOnce(new Error('crashed')).mockRejectedValueOnce(new Error('crashed'));
  page.look.mockResolvedValueOnce(openRoom()).mockRejectedValueOnce(new Error('crashed'));
  await pass(500);
  expect(lines).toEqual(['starting', 'failed: crashed', 'ready']);
});

test('a full disk is named in place of the failure that it causes', async () => {
  const { deps, page, lines, pass } = start();
  deps.isDiskFull.mockReturnValueOnce(true);
  page.look.mockRejectedValueOnce(new Error('crashed'));
  await pass(500);
  expect(lines).toEqual(['starting', expect.stringMatching(/^disk-full/), 'ready']);
});

test('a stopped room closes its page, and reports no failure', async () => {
  const { room, running, page, lines, pass } = start();
  await pass(0);
  await room.stop();
  expect(page.close).toHaveBeenCalledOnce();
  page.look.mockRejectedValue(new Error('closed'));
  await Promise.all([running, pass(1000)]);
  expect(lines).toEqual(['starting', 'ready']);
});
