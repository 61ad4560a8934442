import { expect, test } from 'vitest';
import { KeptRoom } from '../../../src/rooms/keeper/kept-room.ts';
import type { PageState } from '../../../src/rooms/keeper/page/page-agent.ts';
import { TrialSlots } from '../../../src/rooms/keeper/trial.ts';
import { fakePage, keptRoomRig, LINK, openRoom } from '../../support/kept-room.ts';

const withActions = (version: number, highestVersion: number | null = 1, changes: object = {}): PageState =>
  openRoom({ actions: { version, highestVersion }, ...changes }, 'some');
const NO_ACTIONS = openRoom({}, 'some');

/** A room whose first page shows `serving`. Checks are 10 s apart, and the timeout is 5 s. */
async function start(serving = withActions(1), slots = new TrialSlots()) {
  const rig = keptRoomRig();
  const room = new KeptRoom(rig.deps, slots);
  rig.page.poll.mockResolvedValue(serving);
  void room.run();
  await rig.pass(0);
  /** The server has this code from now on. Returns the page that each further load gives. */
  const deploy = (code: string[], shown = withActions(1)) => {
    const page = fakePage();
    page.poll.mockResolvedValue(shown);
    rig.deps.deploys.findNewCode.mockImplementation((asking) => Promise.resolve(asking === page ? [] : code));
    rig.deps.newPage.mockResolvedValue(page);
    return page;
  };
  return { ...rig, room, deploy };
}

test.each([
  ['the same actions', withActions(1), withActions(1)],
  ['newer actions', withActions(1), withActions(2)],
  ['no actions before or after it', openRoom(), openRoom()],
  ['the app’s first actions', openRoom(), openRoom({ actions: { version: 1, highestVersion: null } })],
])('a deploy with %s replaces the page once it has worked for two seconds', async (_name, old, shown) => {
  const { page, deps, lines, pass, deploy } = await start(old);
  const next = deploy(['new'], shown);
  await pass(12_000);
  expect(next.load.mock.calls).toEqual([[LINK, 'trial']]);
  expect(next.endTrial).not.toHaveBeenCalled();
  expect(page.close).not.toHaveBeenCalled();
  await pass(500);
  expect(next.endTrial).toHaveBeenCalledBefore(page.close);
  await pass(600_000);
  expect(lines).toEqual(['starting', 'ready', 'ready: The app has a new version.', 'ready']);
  expect(deps.newPage).toHaveBeenCalledTimes(2);
  expect(next.close).not.toHaveBeenCalled();
});

test.each<[string, PageState]>([
  ['has not called withActions', NO_ACTIONS],
  ['has not called withActions', openRoom()],
  ['actions did not load', withActions(1, null)],
  ['even when reverting', withActions(0)],
  ['did not open a room', { kind: 'no-room' }],
  ['older tabraft', { kind: 'failed', reason: 'older tabraft' }],
  ['corrupt', withActions(1, 1, { phase: 'stopped', message: 'corrupt' })],
  ['did not become ready', withActions(1, 1, { phase: 'no-quorum' })],
  ['signaling server', withActions(1, 1, { signaling: 'lost' })],
])('a deploy fails with "%s", and the old page stays', async (cause, shown) => {
  const { page, lines, pass, deploy } = await start();
  const next = deploy(['new'], shown);
  await pass(16_000);
  expect(lines.at(-1)).toMatch(new RegExp(`^bad-deploy: .*${cause}`));
  expect(next.close).toHaveBeenCalledOnce();
  expect(next.endTrial).not.toHaveBeenCalled();
  expect(page.close).not.toHaveBeenCalled();
});

test('a deploy that hangs just after loading its actions fails, and its errors are labelled', async () => {
  const { page, lines, errors, pass, deploy } = await start();
  const next = deploy(['new'], withActions(2));
  await pass(11_500);
  next.onError('Boom');
  next.poll.mockRejectedValue(new Error('The page is not responding.'));
  await pass(1000);
  expect(lines.at(-1)).toMatch(/^bad-deploy: .*is not responding/);
  expect(errors).toEqual(['In the second page: Boom']);
  expect(page.close).not.toHaveBeenCalled();
});

test('a new page gets ten timeout periods to sync its replica and one more to load its actions', async () => {
  const { page, pass, deploy } = await start();
  const next = deploy(['new'], openRoom({ phase: 'joining' }));
  await pass(55_000);
  next.poll.mockResolvedValue(NO_ACTIONS);
  await pass(4000);
  next.poll.mockResolvedValue(withActions(1));
  await pass(2500);
  expect(page.close).toHaveBeenCalledOnce();
});

test('a new page fails if its replica never syncs', async () => {
  const { lines, pass, deploy } = await start();
  deploy(['new'], openRoom({ phase: 'joining' }));
  await pass(66_000);
  expect(lines.at(-1)).toMatch(/^bad-deploy/);
});

test('a deploy needs no connection or quorum to replace a page that also has neither', async () => {
  const cutOff = withActions(1, 1, { phase: 'no-quorum', signaling: 'lost' });
  const { page, pass, deploy } = await start(cutOff);
  deploy(['new'], cutOff);
  await pass(13_000);
  expect(page.close).toHaveBeenCalledOnce();
});

test('a bad deploy is retried with backoff and logged once, and a new deploy is tried immediately', async () => {
  const { page, lines, pass, deploy } = await start();
  const bad = deploy(['bad'], { kind: 'failed', reason: 'Broken.' });
  await pass(60_000 * (1 + 2 + 4 + 8 + 15));
  expect(bad.load).toHaveBeenCalledTimes(5);
  await pass(20_000);
  expect(bad.load).toHaveBeenCalledTimes(6);
  deploy(['good']);
  await pass(13_000);
  expect(page.close).toHaveBeenCalledOnce();
  expect(lines.slice(3)).toEqual([expect.stringMatching(/^bad-deploy: .*Broken.$/), 'ready']);
});

test('only a rollback clears the bad-deploy state, after which the same deploy can be tried again', async () => {
  const { deps, lines, pass, deploy } = await start();
  deploy(['bad'], NO_ACTIONS).lastError = 'typo is not defined';
  await pass(16_000);
  deps.deploys.findNewCode.mockResolvedValueOnce(null).mockRejectedValueOnce(new Error('down'));
  await pass(25_000);
  expect(lines.slice(3)).toEqual([expect.stringMatching(/^bad-deploy: .*typo is not defined$/)]);
  deploy([]);
  await pass(10_000);
  expect(lines.at(-1)).toBe('ready');
  const again = deploy(['bad']);
  await pass(10_500);
  expect(again.load).toHaveBeenCalledOnce();
});

test('a first page that lacks the room’s actions stays open but not ready until a good deploy', async () => {
  const { page, lines, pass, deploy } = await start(NO_ACTIONS);
  deploy([], NO_ACTIONS);
  page.lastError = 'typo is not defined';
  await pass(1000);
  expect(lines.at(-1)).toMatch(/^no-actions/);
  await pass(29_000);
  expect(lines).toEqual(['starting', expect.stringMatching(/^no-actions: .*typo is not defined$/)]);
  expect(page.close).not.toHaveBeenCalled();
  deploy(['good']);
  await pass(13_000);
  expect(lines.at(-1)).toBe('ready');
});

test('an outdated page triggers a trial immediately and then every five minutes', async () => {
  const { page, lines, pass, deploy } = await start();
  const next = deploy([], withActions(1, 2));
  page.poll.mockResolvedValue(withActions(1, 2));
  await pass(300_000);
  expect(next.load).toHaveBeenCalledOnce();
  expect(lines.slice(2)).toEqual([expect.stringMatching(/^outdated: The page has version 1 .* requires 2/)]);
  next.poll.mockResolvedValue(withActions(2, 2));
  await pass(3000);
  expect(lines.slice(3)).toEqual(['ready']);
});

test('a page outdated by a bad deploy reports both the required version and the failed deploy', async () => {
  const { page, lines, pass, deploy } = await start();
  deploy(['bad'], { kind: 'failed', reason: 'Broken.' });
  await pass(11_000);
  page.poll.mockResolvedValue(withActions(1, 2));
  await pass(250);
  expect(lines.at(-1)).toMatch(/^outdated: .*requires 2.*deploy failed.*Broken.$/);
});

test('at most two rooms have a trial page open at a time', async () => {
  const slots = new TrialSlots();
  slots.take();
  const first = await start(withActions(1), slots);
  const second = await start(withActions(1), slots);
  first.deploy(['new'], NO_ACTIONS);
  const waiting = second.deploy(['new']);
  await first.pass(11_000);
  await second.pass(20_000);
  expect(waiting.load).not.toHaveBeenCalled();
  await first.pass(5000);
  await second.pass(250);
  expect(waiting.load).toHaveBeenCalledOnce();
});

test('a room that stops during a trial closes both pages', async () => {
  const { room, page, pass, deploy } = await start();
  const next = deploy(['new']);
  await pass(11_000);
  await room.stop();
  expect([page.close.mock.calls.length, next.close.mock.calls.length]).toEqual([1, 1]);
  await pass(5000);
  expect(room.diagnosis).toBeNull();
});

test('a serving page that fails during a trial is replaced by one new page', async () => {
  const { deps, page, lines, pass, deploy } = await start();
  const next = deploy(['new']);
  await pass(11_000);
  const third = deploy([]);
  page.poll.mockRejectedValue(new Error('crashed'));
  await pass(5000);
  expect(next.close).toHaveBeenCalled();
  expect(third.load.mock.calls).toEqual([[LINK, 'keep']]);
  expect(deps.newPage).toHaveBeenCalledTimes(3);
  expect(lines.slice(-2)).toEqual(['failed: crashed', 'ready']);
});

test('the third failed check in a row is reported, and the room stays healthy', async () => {
  const { deps, lines, pass } = await start();
  deps.deploys.findNewCode.mockRejectedValue(new Error('Failed to fetch'));
  await pass(29_000);
  expect(lines).toEqual(['starting', 'ready']);
  await pass(20_000);
  deps.deploys.findNewCode.mockResolvedValue([]);
  await pass(10_000);
  expect(lines.slice(2)).toEqual(['ready: The deploy check keeps failing: Failed to fetch', 'ready']);
});

/** Changes the room's link, and returns the page that the new link gives. */
function relink(room: KeptRoom, url: string, shown = withActions(1)) {
  const page = fakePage();
  page.poll.mockResolvedValue(shown);
  room.relink({ link: { ...LINK, url }, newPage: () => Promise.resolve(page) });
  return page;
}

test.each([
  ['path', LINK.url.replace('#', 'moved#'), 0],
  ['origin', LINK.url.replace('app.test', 'moved.test'), 1],
])('a link with another %s replaces the page once, after a trial', async (_part, url, leaves) => {
  const { room, page, lines, pass } = await start();
  const next = relink(room, url);
  await pass(1000);
  expect(page.close).not.toHaveBeenCalled();
  await pass(600_000);
  expect(next.load.mock.calls).toEqual([[{ ...LINK, url }, 'trial']]);
  expect(page.close).toHaveBeenCalledOnce();
  expect(page.leave).toHaveBeenCalledTimes(leaves);
  expect(lines.at(-1)).toBe('ready');
});

test('a link that does not work is retried after a minute, and reported until it is reverted', async () => {
  const { room, page, lines, pass } = await start();
  const url = LINK.url.replace('#', 'typo#');
  const next = relink(room, url, { kind: 'no-room' });
  await pass(50_000);
  expect(lines.at(-1)).toMatch(/^bad-deploy: .*did not open a room/);
  expect(next.load).toHaveBeenCalledOnce();
  await pass(30_000);
  expect(next.load).toHaveBeenCalledTimes(2);
  relink(room, LINK.url);
  await pass(1000);
  expect(lines.at(-1)).toBe('ready');
  expect(page.close).not.toHaveBeenCalled();
  const fixed = relink(room, url);
  await pass(1000);
  expect(fixed.load).toHaveBeenCalledOnce();
});

test('the room stays at its old origin if the old page cannot hand over its vote', async () => {
  const { room, page, deps, pass } = await start();
  const next = relink(room, LINK.url.replace('app.test', 'moved.test'));
  page.leave.mockRejectedValueOnce(new Error('not handed over'));
  next.close.mockImplementationOnce(() => {
    next.poll.mockRejectedValueOnce(new Error('The page has closed.'));
    return Promise.resolve();
  });
  await pass(30_000);
  expect(deps.newPage).toHaveBeenCalledTimes(2);
  expect(page.load.mock.calls.at(-1)).toEqual([LINK, 'keep']);
  expect(page.leave).toHaveBeenCalledTimes(2);
  expect(next.close).toHaveBeenCalledOnce();
});

const EMPTY = openRoom({ phase: 'joining', name: null, node: { lastIndex: 0 }, links: [] });

test('a room without a quorum stays open at its old origin, and moves once it has one', async () => {
  const { room, page, pass } = await start(openRoom({ phase: 'no-quorum' }));
  const next = relink(room, LINK.url.replace('app.test', 'moved.test'), EMPTY);
  await pass(300_000);
  expect(page.leave).not.toHaveBeenCalled();
  expect(page.close).not.toHaveBeenCalled();
  for (const { poll } of [page, next]) poll.mockResolvedValue(openRoom());
  await pass(900_000);
  expect(page.leave).toHaveBeenCalledOnce();
  expect(page.close).toHaveBeenCalledOnce();
});

test('a keeper without a replica moves to another origin without a quorum', async () => {
  const { room, page, pass } = await start(EMPTY);
  const next = relink(room, LINK.url.replace('app.test', 'moved.test'), EMPTY);
  await pass(10_000);
  expect(page.close).toHaveBeenCalledOnce();
  expect(next.close).not.toHaveBeenCalled();
});

test('an empty member does not move without a quorum while another opening may have the replica', async () => {
  const { room, page, pass } = await start({ ...EMPTY, hasUnfinishedOpening: true });
  relink(room, LINK.url.replace('app.test', 'moved.test'), EMPTY);
  await pass(300_000);
  expect(page.leave).not.toHaveBeenCalled();
  expect(page.close).not.toHaveBeenCalled();
});

test('an empty member does not move without a quorum if it has skipped an unreadable replica', async () => {
  const storage = { unreadableReplicas: 1 };
  const { room, page, pass } = await start(
    openRoom({ phase: 'joining', name: null, node: { lastIndex: 0 }, links: [], storage }),
  );
  relink(room, LINK.url.replace('app.test', 'moved.test'), EMPTY);
  await pass(300_000);
  expect(page.leave).not.toHaveBeenCalled();
  expect(page.close).not.toHaveBeenCalled();
});

test('a failed page is reopened with the new link if that link has the same origin', async () => {
  const { room, page, pass } = await start();
  const url = LINK.url.replace('#', 'moved#');
  page.poll.mockRejectedValue(new Error('The page has crashed.'));
  const next = relink(room, url);
  await pass(5000);
  expect(next.load.mock.calls).toEqual([[{ ...LINK, url }, 'keep']]);
});

test('a page that fails after a move to another origin is replaced at the new origin', async () => {
  const { room, page, pass } = await start();
  const url = LINK.url.replace('app.test', 'moved.test');
  const next = relink(room, url);
  await pass(60_000);
  next.poll.mockRejectedValueOnce(new Error('The page has crashed.'));
  await pass(10_000);
  expect(next.load.mock.calls.at(-1)).toEqual([{ ...LINK, url }, 'keep']);
  expect(page.load).toHaveBeenCalledOnce();
});
