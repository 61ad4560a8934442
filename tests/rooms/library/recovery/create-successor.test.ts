import { describe, expect, test } from 'vitest';
import { DEPARTURE_INTENTS } from '../../../../src/core/session/voting.ts';
import { REVISION_GAP } from '../../../../src/rooms/library/contract/fingerprint.ts';
import { createSuccessor } from '../../../../src/rooms/library/recovery/create-successor.ts';
import { NO_LINK } from '../../../../src/rooms/library/recovery/join-other-side.ts';
import { Lineage, NO_BASE } from '../../../../src/rooms/library/successors/lineage.ts';
import { entryOf } from '../rollbacks/support.ts';
import { BASE, NEXT, OLD, OWN, stateOf, TWIN, type FakePeer } from '../successors/support.ts';
import { CREATED, fakeTab, sideOf } from './support.ts';

function inOutage() {
  const tab = fakeTab();
  tab.setStatus({ hasQuorum: false });
  const create = (mayJoin = true) => tab.clock.finish(createSuccessor(tab.deps, mayJoin));
  return { ...tab, create, election: tab.run.survivors.election };
}

test('a tab saves its writes before and after stopping its node, and redirects the old link last', async () => {
  const { clock, platform, catalog, steps, create } = inOutage();
  platform.rollbacks.entries = [entryOf('saved', 'own')];
  expect(await create()).toBeNull();
  expect(steps).toEqual([
    'close stand-ins',
    'examine own',
    'stop own',
    'examine own',
    'create',
    'update rollbacks',
    'redirect',
  ]);
  expect(catalog.redirect).toHaveBeenCalledWith(OWN, CREATED, [
    { clusterId: 'own', member: 'own-member', seenIndex: 0 },
  ]);
  expect(clock.now()).toBe(0);
});

test('the successor inherits the predecessors', async () => {
  const { platform, lineage, create } = inOutage();
  lineage.setPredecessor(OLD, null);
  await create(false);
  expect(new Lineage(platform, 'created').predecessors).toMatchObject([
    { secret: OWN, base: BASE },
    { secret: OLD },
  ]);
});

test('a tab with a quorum starts no election', async () => {
  const { setStatus, election, create } = inOutage();
  setStatus({ hasQuorum: true });
  await expect(create()).rejects.toThrow('still available');
  expect(election.agree).not.toHaveBeenCalled();
});

test('nothing is created if the quorum returns after the election', async () => {
  const { clock, setStatus, election, create } = inOutage();
  clock.after(0, () => setStatus({ hasQuorum: true }));
  await expect(create()).rejects.toThrow('still available');
  expect(election.giveUp).toHaveBeenCalledOnce();
});

test('another tab’s successor is returned instead of creating one', async () => {
  const { election, create } = inOutage();
  election.agree.mockResolvedValue({ secret: NEXT, base: BASE });
  expect(await create()).toEqual({ secret: NEXT, base: BASE });
});

test('an open copy or backup prevents a successor, unless the caller wants a separate cluster', async () => {
  const { forks, create } = inOutage();
  forks.otherSide = sideOf('copied-browser');
  expect(await create()).toBe('other-copy');
  forks.otherSide = sideOf('restored-backup');
  await expect(create()).rejects.toThrow(NO_LINK);
  expect(await create(false)).toBeNull();
});

test.each([
  ['is used if its term is later', stateOf(3, 1), true],
  ['is used if its log is longer', stateOf(2, 10), true],
  ['is ignored if its term is earlier', stateOf(1, 50), false],
  ['is ignored if its log is the same', stateOf(2, 9, Uint8Array.of(0)), false],
  ['is ignored if it cannot be read', null, false],
])('the replica of a failed stand-in %s', async (_, closed, isUsed) => {
  const { run, standIns, create } = inOutage();
  standIns.broken.set('closed', 'Removed.');
  run.node.closedState.mockResolvedValue(closed);
  await create();
  expect(run.node.successorState).toHaveBeenCalledWith(isUsed ? closed : stateOf(2, 9), OWN);
});

test('a tab without data needs a closed replica to start from', async () => {
  const { run, standIns, election, create } = inOutage();
  election.agree.mockResolvedValue(null);
  await expect(create()).rejects.toThrow('holds no data');
  standIns.broken.set('closed', 'Removed.');
  run.node.closedState.mockResolvedValue(stateOf(1, 1));
  expect(await create()).toBeNull();
});

test('nothing is created if there is no space to save a last-moment write', async () => {
  const { run, steps, create } = inOutage();
  run.node.discardOwn.mockResolvedValueOnce('discarded').mockResolvedValue('no-space');
  await expect(create()).rejects.toMatchObject({ code: 'too-large' });
  expect(steps).not.toContain('create');
});

test('the old link is not redirected if a replica could not be examined', async () => {
  const { run, catalog, create } = inOutage();
  run.node.discardOwn.mockResolvedValue('unknown');
  await create();
  expect(catalog.redirect).not.toHaveBeenCalled();
});

test('the old link is not redirected if the tab has stayed in its room', async () => {
  const { supervisor, catalog, create } = inOutage();
  supervisor.startAnew.mockResolvedValue();
  await create();
  expect(catalog.redirect).not.toHaveBeenCalled();
});

test('a failed redirect is only a warning if the successor is running', async () => {
  const { catalog, onNotice, create } = inOutage();
  catalog.redirect.mockRejectedValue(new Error('Disk full.'));
  await create();
  expect(onNotice).toHaveBeenCalledWith({
    level: 'warning',
    text: expect.stringContaining('Keep the new link. Disk full.') as string,
  });
});

test('a failed redirect is an error if the successor has no node', async () => {
  const { run, catalog, create } = inOutage();
  catalog.redirect.mockRejectedValue(new Error('Disk full.'));
  run.hasNode = false;
  await expect(create()).rejects.toThrow('Disk full.');
});

describe('the search for a related cluster', () => {
  const LIVE = { type: 'successor', secret: NEXT, isLive: true };
  const PRESENCE = {
    type: 'presence',
    member: OLD,
    presence: { wish: DEPARTURE_INTENTS[0], ageMs: 0, stored: [], closed: [] },
  };

  /** Two rooms send their page lists after 10 ms. The room `OLD` has `peer`, which sends `messages`. */
  function searching(peer: FakePeer | null, ...messages: object[]) {
    const tab = inOutage();
    for (const secret of [OLD, TWIN]) tab.lineage.setPredecessor(secret, BASE);
    tab.supervisor.startAnew.mockResolvedValue();
    tab.clock.after(10, () => {
      for (const mesh of tab.meshes) mesh.onSignaling({ state: 'connected' });
      if (peer !== null) tab.meshIn(OLD).pages.set('page', peer);
      for (const message of messages) tab.meshIn(OLD).onMessage('page', message);
    });
    return tab;
  }

  test('visits the oldest ancestor, the six latest and the fork, and leaves them again', async () => {
    const { run, ancestors, lineage, meshes, visitedRooms, create } = inOutage();
    run.signaling.state = 'failed';
    ancestors.push(...Array.from('abcdefghi', (secret) => ({ secret, base: null })));
    lineage.setTwin('z');
    await create();
    expect(meshes.map(({ options }) => options.keys.secret).join('')).toBe('aihgfedz');
    expect(visitedRooms()).toEqual([]);
  });

  test('covers the ancestors in another tab’s state, if this tab knows none', async () => {
    const { run, election, meshes, create } = inOutage();
    run.signaling.state = 'failed';
    run.node.ancestorsIn.mockResolvedValue(Array.from('abcdefghi', (secret) => ({ secret, base: null })));
    election.agree
      .mockResolvedValue({ secret: NEXT, base: BASE })
      .mockResolvedValueOnce(stateOf(2, REVISION_GAP));
    expect(await create()).toEqual({ secret: NEXT, base: BASE });
    expect(meshes.map(({ options }) => options.keys.secret).join('')).toBe('aihgfed');
  });

  test.each([
    ['the room has no ancestors', 9, [], true],
    ['this tab knows the ancestors', REVISION_GAP, [{ secret: OLD, base: null }], true],
    ['the caller wants a separate cluster', REVISION_GAP, [], false],
  ])('does not fetch the state twice if %s', async (_, index, known, mayJoin) => {
    const { run, ancestors, election, create } = inOutage();
    run.signaling.state = 'failed';
    ancestors.push(...known);
    election.agree.mockResolvedValue(stateOf(2, index));
    await create(mayJoin);
    expect(election.agree).toHaveBeenCalledOnce();
  });

  test('is skipped if the caller wants a separate cluster', async () => {
    const { meshes, create } = searching(null);
    await create(false);
    expect(meshes).toEqual([]);
  });

  test.each<[number, string, FakePeer | null, object[]]>([
    [250, 'a cluster is found', {}, [LIVE]],
    [1500, 'the rooms are empty', null, []],
    [9500, 'a page stays silent', {}, []],
    [60_000, 'a page never connects', { state: 'connecting' }, []],
  ])('ends after %i ms if %s', async (durationMs, _, peer, messages) => {
    const { clock, create } = searching(peer, ...messages);
    await create();
    expect(clock.now()).toBe(durationMs);
  });

  test.each<[string, FakePeer, object[], string | null]>([
    ['records the first live successor', {}, [LIVE, { ...LIVE, secret: TWIN }], NEXT],
    ['ignores second-hand news', {}, [{ ...LIVE, isLive: false }], null],
    ['ignores the tab’s own cluster', {}, [{ ...LIVE, secret: OWN }], null],
    ['records a predecessor with a quorum', {}, [PRESENCE], OLD],
    ['ignores a predecessor without a quorum', {}, [{ ...PRESENCE, log: { ...BASE, ballot: [] } }], null],
  ])('%s', async (_, peer, messages, secret) => {
    const { lineage, create } = searching(peer, ...messages);
    await create();
    expect(lineage.successor).toEqual(secret && { secret, base: NO_BASE });
  });

  test('keeps the known base of the cluster that it finds', async () => {
    const { lineage, create } = searching({}, LIVE);
    lineage.setSuccessor({ secret: NEXT, base: BASE });
    lineage.setSuccessor(null);
    await create();
    expect(lineage.successor).toEqual({ secret: NEXT, base: BASE });
  });
});
