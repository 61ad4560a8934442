import { expect, test, vi } from 'vitest';
import type { MessageOf } from '../../../../src/rooms/library/common/departure-messages.ts';
import { Survivors } from '../../../../src/rooms/library/successors/survivors.ts';
import { BASE, fakeRun, NEXT, stateOf, type FakePeer } from './support.ts';

const SUCCESSOR = { secret: NEXT, base: BASE };
const RESPONSE = { type: 'survivor', lastTerm: 2, lastIndex: 9, hasQuorum: false, isAhead: false } as const;

function survivor() {
  const tab = fakeRun();
  const { clock, mesh } = tab;
  tab.setStatus({ hasQuorum: false });
  const survivors = new Survivors(tab.deps);
  const responses = new Map<string, Partial<MessageOf<'survivor'>>>();
  mesh.onSend = (page, { type }) => {
    const response = responses.get(page);
    if (type !== 'survey' || response === undefined) return;
    responses.delete(page);
    clock.after(10, () => survivors.onMessage(page, { ...RESPONSE, ...response }));
  };
  const isSearching = vi.fn(() => false);
  return {
    ...tab,
    survivors,
    isSearching,
    fetch: vi.spyOn(survivors.transfer, 'fetch').mockResolvedValue(stateOf(3, 1)),
    agree: (mayJoin = true) => clock.finish(survivors.election.agree(isSearching, mayJoin)),
    surveyFrom: (page: string) => survivors.onMessage(page, { type: 'survey' }),
    /** Connects a page that answers one survey after 10 ms. */
    addPeer: (page: string, response: Partial<MessageOf<'survivor'>> = {}) => {
      mesh.pages.set(page, {});
      responses.set(page, response);
    },
  };
}

test('a tab waits until the majority has been missing for five seconds', async () => {
  const { clock, survivors, setStatus, agree } = survivor();
  setStatus({ hasQuorum: true });
  survivors.onChange();
  await clock.pass(60_000);
  setStatus({ hasQuorum: false });
  survivors.onChange();
  await clock.pass(1000);
  survivors.onChange();
  expect(await agree()).toEqual(stateOf(2, 9));
  expect(clock.now()).toBe(65_000);
});

test('the time that a node needs to start counts as time without a majority', async () => {
  const { clock, survivors, run, agree } = survivor();
  const { status } = run;
  run.status = null;
  survivors.onChange();
  run.status = status;
  await agree();
  expect(clock.now()).toBe(5000);
});

test.each<[string, (tab: ReturnType<typeof survivor>) => unknown]>([
  ['the signaling server', ({ run }) => (run.signaling.state = 'connecting')],
  ['a connecting page', ({ mesh }) => mesh.pages.set('a', { state: 'connecting' })],
  ['a page whose member is unknown', ({ mesh }) => mesh.pages.set('a', { state: 'failed', memberId: null })],
  ['a page’s first message', ({ run }) => (run.awaitsAnnouncement = true)],
  ['its stand-ins', ({ isSearching }) => isSearching.mockReturnValue(true)],
])('a tab waits up to 20 seconds for %s', async (_, arrange) => {
  const tab = survivor();
  arrange(tab);
  await tab.agree();
  expect(tab.clock.now()).toBe(20_000);
});

test('a tab stops waiting when it learns of a successor', async () => {
  const { clock, run, agree } = survivor();
  clock.after(10, () => (run.destination = SUCCESSOR));
  expect(await agree()).toBe(SUCCESSOR);
  expect(clock.now()).toBe(10);
});

test('a tab does not join a successor that was behind it', async () => {
  const { run, lineage, agree } = survivor();
  run.destination = SUCCESSOR;
  lineage.setFailed(NEXT, 'behind');
  expect(await agree()).toEqual(stateOf(2, 9));
});

test('a tab that wants a separate cluster ignores successors and other creators', async () => {
  const { clock, run, surveyFrom, agree } = survivor();
  run.destination = SUCCESSOR;
  surveyFrom('a');
  expect(await agree(false)).toEqual(stateOf(2, 9));
  expect(clock.now()).toBe(5000);
});

test.each([
  ['before', 10],
  ['during', 5010],
])('the election fails at once if the quorum returns %s the survey', async (_, at) => {
  const { clock, setStatus, addPeer, agree } = survivor();
  addPeer('a');
  clock.after(at, () => setStatus({ hasQuorum: true }));
  await expect(agree()).rejects.toThrow('This tab reaches a majority');
  expect(clock.now()).toBe(at);
});

test('the election fails if any other tab has a quorum', async () => {
  const { addPeer, agree } = survivor();
  addPeer('a');
  addPeer('b', { hasQuorum: true });
  await expect(agree()).rejects.toThrow('Another tab reaches a majority');
});

test.each([
  [0, 3000],
  [400, 3800],
  [60_000, 20_000],
])('with a slowest round trip of %i ms, a survey times out after %i ms', async (roundTripMs, timeoutMs) => {
  const { clock, mesh, setStatus, addPeer, agree } = survivor();
  setStatus({ links: [{ roundTripMs: null }, { roundTripMs }] });
  addPeer('a');
  mesh.pages.set('silent', {});
  await agree();
  expect(clock.now()).toBe(5000 + timeoutMs);
});

test.each<[string, FakePeer]>([
  ['has a conflicting replica', { isApart: true }],
  ['has not greeted', { hasGreeted: false }],
])('a survey does not wait for a page that %s', async (_, peer) => {
  const { clock, mesh, agree } = survivor();
  mesh.pages.set('a', peer);
  await agree();
  expect(clock.now()).toBe(5000);
});

test('a survey stops waiting for a page that disconnects', async () => {
  const { clock, mesh, agree } = survivor();
  mesh.pages.set('a', {});
  clock.after(5100, () => mesh.pages.clear());
  await agree();
  expect(clock.now()).toBe(5100);
});

test('the successor starts from the newest log among the responses', async () => {
  const { addPeer, fetch, agree } = survivor();
  addPeer('a');
  addPeer('b', { lastTerm: 3, lastIndex: 1 });
  addPeer('c', { lastIndex: 50 });
  expect(await agree()).toEqual(stateOf(3, 1));
  expect(fetch).toHaveBeenCalledExactlyOnceWith('b');
});

test('a tab uses its own state if its refreshed log is as new as the others', async () => {
  const { clock, run, setStatus, addPeer, agree } = survivor();
  addPeer('a', { lastIndex: 10 });
  run.refresh = () => clock.delay(50, { lastIndex: 10 }).then(setStatus);
  expect(await agree()).toEqual(stateOf(2, 9));
});

test('a tab surveys again if the tab with the newest log disconnects', async () => {
  const { addPeer, fetch, agree } = survivor();
  addPeer('a', { lastIndex: 10 });
  fetch.mockResolvedValueOnce(null);
  expect(await agree()).toEqual(stateOf(2, 9));
});

test('a tab defers to a creator with priority for 20 seconds and 20 round trips', async () => {
  const { clock, mesh, setStatus, addPeer, agree } = survivor();
  setStatus({ links: [{ roundTripMs: 100 }] });
  addPeer('a', { isAhead: true });
  addPeer('b');
  clock.after(6000, () => mesh.pages.clear());
  await agree();
  expect(clock.now()).toBe(5010 + 22_000);
});

test('another tab’s repeated survey postpones this tab’s survey', async () => {
  const { clock, mesh, addPeer, surveyFrom, agree } = survivor();
  addPeer('b');
  surveyFrom('z');
  clock.after(10_000, () => surveyFrom('z'));
  await agree();
  expect(clock.now()).toBe(30_010);
  expect(mesh.sentTo('b')).toHaveLength(1);
});

test.each([
  ['defers to', 'a', false],
  ['has priority over', 'z', true],
])('page m %s page %s if both survey at once', async (_, page, isAhead) => {
  const { clock, mesh, addPeer, surveyFrom, agree } = survivor();
  addPeer('b');
  clock.after(5005, () => surveyFrom(page));
  await agree();
  expect(mesh.sentTo(page)).toEqual([{ ...RESPONSE, isAhead }]);
  expect(clock.now() < 25_000).toBe(isAhead);
});

test('a survey response has the node’s refreshed status', async () => {
  const { clock, mesh, run, setStatus, surveyFrom } = survivor();
  const changes = { lastIndex: 10, hasQuorum: true };
  run.refresh = () => clock.delay(50, changes).then(setStatus);
  surveyFrom('z');
  await clock.pass(50);
  expect(mesh.sentTo('z')).toEqual([{ ...RESPONSE, ...changes }]);
});

test('a node that is still starting reports no quorum', async () => {
  const { clock, mesh, run, surveyFrom } = survivor();
  run.status = null;
  surveyFrom('z');
  await clock.pass();
  expect(mesh.sentTo('z')).toMatchObject([{ hasQuorum: false }]);
});
