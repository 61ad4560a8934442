import { expect, test } from 'vitest';
import { SILENT_NODE } from '../../../src/rooms/library/keep.ts';
import { KeptRoom } from '../../../src/rooms/keeper/kept-room.ts';
import type { PageState } from '../../../src/rooms/keeper/page/page-agent.ts';
import type { RoomPage } from '../../../src/rooms/keeper/room-page.ts';
import { keptRoomRig, LINK, openRoom, OTHER_SECRET, SECRET } from '../../support/kept-room.ts';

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
  [{ isForked: true }, /^forked: .* reach the other.$/],
  [{ isForked: true, advice: 'wait' }, /^forked.*asked to join this one/],
  [{ isForked: true, advice: 'join-other-side' }, /^forked.*may be missing.*latest changes.*--forget.*--add/],
  [{ isForked: true, advice: 'drop-writes' }, /^forked.*lose its own.*--backup-now.*--forget.*--add/],
  [{ isForked: true, advice: 'follow-message', message: 'Reload all tabs.' }, /^forked.*Reload all tabs.$/],
  [{ isForked: true, phase: 'no-quorum', advice: 'wait', message: 'C is away.' }, /^forked.*C is away.$/],
  [
    { isForked: true, phase: 'no-quorum', advice: 'ask-owner', message: 'C is away.' },
    /^forked.*C is away.$/,
  ],
  [{ isForked: true, phase: 'no-quorum', hasSuccessor: true, advice: 'wait' }, /^forked.*so keep it/],
  [{ phase: 'no-quorum', hasSuccessor: true, advice: 'start-anew' }, /^no-quorum(?!.*--forget).*so keep it/],
  [{ phase: 'no-quorum', hasSuccessor: true, advice: 'drop-writes' }, /lose its own.*--backup-now.*--add.$/],
  [{ isForked: true, advice: 'ask-owner' }, /^forked.*restored room.*deleteCluster/],
  [{ isForked: true, advice: 'dismiss-fork' }, /^forked.*dismissFork/],
  [{ signaling: 'lost' }, /^offline.*cannot be reached/],
  [{ signaling: 'none' }, /^offline.*has no signaling server/],
  [{ signaling: 'connecting' }, /^starting$/],
  [{ phase: 'starting', gaps: [SILENT_NODE] }, /^starting$/],
  [{ phase: 'joining', name: null, message: 'It looks.' }, /^joining.*no copy.*--restore/],
  [{ phase: 'joining', name: null, message: 'It loads.', links: [{}] }, /^joining: It loads.$/],
  [
    { phase: 'joining', name: null, message: 'It can join.', hasSuccessor: true, advice: 'join-other-side' },
    /^joining.*--backup-now.*--forget.*--add.$/,
  ],
  [{ phase: 'joining', name: null }, /^joining$/],
  [{ phase: 'joining', message: 'It waits.' }, /^joining: It waits.$/],
  [{ phase: 'no-quorum', message: 'C is away.' }, /^no-quorum: C is away.$/],
])('a room with %j is %s, and keeps its page', async (changes, line) => {
  const { page, lines, pass } = start();
  page.poll.mockResolvedValue(openRoom(changes));
  await pass(60_000);
  expect(lines.at(-1)).toMatch(line);
  expect(page.load.mock.calls).toEqual([[LINK, 'keep']]);
});

test.each<[string, number, PageState]>([
  ['without a click', 5000, { kind: 'no-room' }],
  ['different room', 5000, { kind: 'other-room' }],
  ['timed out', 50_000, { kind: 'opening' }],
  ['worker is not responding', 5000, openRoom({ gaps: [SILENT_NODE] })],
  ['older tabraft', 0, { kind: 'failed', reason: 'older tabraft' }],
  ['corrupt', 0, openRoom({ phase: 'stopped', message: 'corrupt' })],
])('a page fails with "%s" after %d ms, and a new one replaces it', async (cause, afterMs, pageState) => {
  const { page, lines, pass } = start();
  await pass(10_000);
  page.poll.mockResolvedValue(pageState);
  await pass(afterMs);
  expect(page.close).not.toHaveBeenCalled();
  await pass(250);
  expect(page.close).toHaveBeenCalledOnce();
  page.poll.mockResolvedValue(openRoom());
  await pass(500);
  expect(lines.slice(-2)).toEqual([expect.stringMatching(`^failed: .*${cause}`), 'ready']);
});

test('a persistent failure is printed once, with the app’s error and without links', async () => {
  const { page, lines, pass } = start();
  page.poll.mockResolvedValue({ kind: 'no-room' });
  page.lastError = `${LINK.url} ${SECRET}\u001b#g=${OTHER_SECRET}`;
  await pass(60_000);
  expect(lines).toEqual(['starting', expect.stringMatching(/last error: https:\/\/app.test … #g=…$/)]);
});

test('a page that loses its room is not ready, even after an earlier failure', async () => {
  const { page, lines, pass } = start();
  page.load.mockRejectedValueOnce(new Error(`page.goto: refused at ${LINK.url}\nCall log`));
  await pass(1000);
  page.poll.mockResolvedValue({ kind: 'no-room' });
  await pass(250);
  expect(lines).toEqual(['starting', 'failed: refused at https://app.test', 'ready', 'starting']);
});

test('retries back off to one every 30 s, and the backoff resets once a page is stable', async () => {
  const { page, pass } = start();
  page.load.mockRejectedValue(new Error('down'));
  await pass(31_500 + 60_000);
  expect(page.load).toHaveBeenCalledTimes(9);
  page.load.mockResolvedValue();
  await pass(60_000);
  page.poll.mockRejectedValueOnce(new Error('crashed'));
  await pass(750);
  expect(page.load).toHaveBeenCalledTimes(11);
});

test('no new page opens while the old page is still running the member', async () => {
  const { page, pass } = start();
  page.poll.mockRejectedValueOnce(new Error('hangs'));
  page.close.mockReturnValue(new Promise(() => undefined));
  await pass(5000);
  expect(page.load).toHaveBeenCalledOnce();
});

test('a backup waits until the room is ready', async () => {
  const { deps, page, pass } = start();
  deps.backups.isDue.mockResolvedValueOnce(true);
  page.poll.mockResolvedValue(openRoom({ phase: 'joining' }));
  await pass(1000);
  expect(page.export).not.toHaveBeenCalled();
  page.poll.mockResolvedValue(openRoom());
  await pass(1000);
  expect(deps.backups.add.mock.calls).toEqual([['the backup']]);
});

test('a failed backup makes the room unhealthy until the next attempt, but the page stays open', async () => {
  const { deps, page, lines, pass } = start();
  deps.backups.isDue.mockResolvedValue(true);
  deps.backups.add.mockRejectedValueOnce(new Error('ENOSPC: no space left on device'));
  await pass(59_750);
  expect(lines).toEqual(['starting', 'no-backup: The backup failed: The disk is full.']);
  await pass(250);
  expect(lines.at(-1)).toBe('ready');
  expect(page.close).not.toHaveBeenCalled();
});

test('a crash during a backup is reported as a page failure', async () => {
  const { deps, page, lines, pass } = start();
  deps.backups.isDue.mockResolvedValue(true);
  page.export.mockRejectedValueOnce(new Error('crashed')).mockRejectedValueOnce(new Error('crashed'));
  page.poll.mockResolvedValueOnce(openRoom()).mockRejectedValueOnce(new Error('crashed'));
  await pass(500);
  expect(lines).toEqual(['starting', 'failed: crashed', 'ready']);
});

test('a page failure on a full disk is reported as disk-full', async () => {
  const { deps, page, lines, pass } = start();
  deps.diskSpace.mockReturnValueOnce('full');
  page.poll.mockRejectedValueOnce(new Error('crashed'));
  await pass(500);
  expect(lines).toEqual(['starting', expect.stringMatching(/^disk-full/), 'ready']);
});

test('a stopped room closes its page, and reports no failure', async () => {
  const { room, running, page, lines, pass } = start();
  await pass(0);
  await room.stop();
  expect(page.close).toHaveBeenCalledOnce();
  page.poll.mockRejectedValue(new Error('closed'));
  await Promise.all([running, pass(1000)]);
  expect(lines).toEqual(['starting', 'ready']);
});

test('a room that stops while its page opens closes that page, and loads nothing', async () => {
  const { deps, page, pass } = keptRoomRig();
  let open: (page: RoomPage) => void = () => undefined;
  deps.newPage.mockReturnValue(new Promise((resolve) => (open = resolve)));
  const room = new KeptRoom(deps);
  void room.run();
  const closedAtStop = room.stop().then(() => page.close.mock.calls.length);
  await pass(1000);
  open(page);
  expect(await closedAtStop).toBeGreaterThan(0);
  await pass(60_000);
  expect(page.load).not.toHaveBeenCalled();
  expect(deps.newPage).toHaveBeenCalledOnce();
});

test('a backup on demand needs a page with data, but no quorum', async () => {
  const { room, deps, page, pass } = start();
  deps.backups.add.mockResolvedValue('the path');
  await expect(room.backUp()).rejects.toThrow('No page has the room');
  page.poll.mockResolvedValue(openRoom({ phase: 'joining', node: { appliedIndex: 0 } }));
  await pass(250);
  await expect(room.backUp()).rejects.toThrow('no data');
  page.poll.mockResolvedValue(openRoom({ phase: 'no-quorum', node: { appliedIndex: 5 } }));
  await pass(250);
  expect(room.diagnosis?.phase).toBe('no-quorum');
  await expect(room.backUp()).resolves.toEqual({ file: 'the path', isLinearizable: false });
  page.poll.mockResolvedValue(openRoom());
  await pass(250);
  page.export.mockRejectedValueOnce(new Error('The quorum has just gone.'));
  await expect(room.backUp()).resolves.toEqual({ file: 'the path', isLinearizable: false });
  expect(page.export.mock.calls).toEqual([['local'], [], ['local']]);
});

test('a room is ready only once its page has loaded the room’s actions', async () => {
  const { page, lines, pass } = start();
  for (const state of [
    openRoom({}, 'unknown'),
    openRoom({}, 'some'),
    openRoom({ actions: { version: 1, highestVersion: null } }, 'some'),
  ]) {
    page.poll.mockResolvedValue(state);
    await pass(1000);
  }
  expect(lines).toEqual(['starting']);
  page.poll.mockResolvedValue(openRoom({ actions: { version: 1, highestVersion: 1 } }, 'some'));
  await pass(250);
  expect(lines).toEqual(['starting', 'ready']);
});

test('errors are printed ten times a minute at most, and the others are counted', async () => {
  const { room, page, errors, pass } = start();
  await pass(0);
  const fail = (times: number): void => {
    for (let at = 0; at < times; at += 1) page.onError('Boom');
  };
  const minuteOf = (omitted: number) => [
    ...Array<string>(10).fill('Boom'),
    `Additional errors suppressed in the last minute: ${omitted}.`,
  ];
  fail(500);
  await pass(59_750);
  fail(1);
  await pass(250);
  expect(errors.splice(0)).toEqual(minuteOf(491));
  fail(10);
  await pass(60_000);
  expect(errors.splice(0)).toHaveLength(10);
  fail(11);
  await room.stop();
  expect(errors).toEqual(minuteOf(1));
});

test('a printed error has no link and no control character', async () => {
  const { page, errors, pass } = start();
  await pass(0);
  page.onError(`${LINK.url} ${SECRET}\n\u001b[2J\u202e\u2028%23g%3D${OTHER_SECRET}`);
  expect(errors).toEqual(['https://app.test … [2J %23g%3D…']);
});

test('backing up a room that is still opening reports that state, not a rollback failure', async () => {
  const { room, page, pass } = start();
  page.poll.mockResolvedValue({ kind: 'opening' });
  page.rollbacks.mockRejectedValue(new Error('The page has no room.'));
  await pass(500);
  await expect(room.backUp()).rejects.toThrow('No page has the room open.');
});
