import { describe, expect, test } from 'vitest';
import { REVISION_GAP } from '../../../../src/rooms/library/contract/fingerprint.ts';
import { Forks, type OtherSide } from '../../../../src/rooms/library/successors/forks.ts';
import { NO_BASE } from '../../../../src/rooms/library/successors/lineage.ts';
import type { OpenSide } from '../../../../src/rooms/library/successors/open-sides.ts';
import { BASE, fakeRun, fingerprintOf, NEXT, OLD, OWN, TWIN } from './support.ts';

const IDLE = fingerprintOf('idle', 5);
const WRITTEN = fingerprintOf('written', 20);

function detecting() {
  const tab = fakeRun();
  const forks = new Forks(tab.deps);
  const announce = (changes: Partial<OpenSide> = {}, page = 'announcer') => {
    tab.mesh.pages.set(page, { state: 'closed' });
    forks.onAnnouncer(page, {
      secret: NEXT,
      base: BASE,
      generation: 1,
      fingerprint: WRITTEN,
      isSuccessor: true,
      ...changes,
    });
    forks.onChange();
    return tab.clock.pass();
  };
  const report = (page: string, otherSide: OtherSide | null, weight = '') =>
    forks.onLineageMessage(page, {
      type: 'lineage',
      record: tab.lineage.record,
      predecessors: [],
      otherSide,
      weight,
    });
  return { ...tab, forks, announce, report };
}

function sideOf(secret: string, prevails: boolean): OtherSide {
  return { kind: 'started-anew', cluster: { secret, base: BASE }, prevails };
}

test('a cluster derives its generation from its last index', () => {
  const { forks, setStatus } = detecting();
  setStatus({ lastIndex: 2 * REVISION_GAP + 5 });
  expect(forks.self).toEqual({ secret: OWN, base: null, generation: 2, isSuccessor: false });
});

describe('an announced cluster', () => {
  test('prevails only once the sides have been compared', async () => {
    const { forks, announce } = detecting();
    const comparing = announce();
    expect(forks.seen).toEqual(sideOf(NEXT, false));
    await comparing;
    expect(forks.seen).toEqual(sideOf(NEXT, true));
  });

  test('does not prevail if it is behind', async () => {
    const { forks, run, announce } = detecting();
    run.node.fingerprint.mockResolvedValue(WRITTEN);
    await announce({ fingerprint: IDLE });
    expect(forks.seen).toEqual(sideOf(NEXT, false));
  });

  test('is open only while its page is present and disconnected', async () => {
    const { forks, mesh, announce } = detecting();
    await announce();
    mesh.pages.set('announcer', {});
    expect(forks.seen).toBeNull();
    mesh.pages.clear();
    expect(forks.seen).toBeNull();
  });

  test.each([true, false])(
    'prevails over an empty replica only as its successor (%s)',
    async (isSuccessor) => {
      const { forks, setStatus, announce } = detecting();
      setStatus({ lastIndex: 0 });
      await announce({ isSuccessor });
      expect(forks.seen?.prevails).toBe(isSuccessor);
    },
  );

  test('is ranked by its writes if this side has no quorum', async () => {
    const { forks, setStatus, announce } = detecting();
    setStatus({ hasQuorum: false });
    await announce();
    await announce({ secret: TWIN, generation: 2, fingerprint: IDLE }, 'second');
    expect(forks.seen).toEqual(sideOf(NEXT, true));
    expect(forks.ranksByGeneration).toBe(true);
  });

  test('without a fingerprint makes all sides rank by generation', async () => {
    const { forks, announce } = detecting();
    await announce();
    expect(forks.ranksByGeneration).toBe(false);
    await announce({ secret: TWIN, fingerprint: undefined }, 'second');
    expect(forks.ranksByGeneration).toBe(true);
  });

  test.each([
    ['is stored as the fork', TWIN, { secret: TWIN, base: NO_BASE }],
    ['is not stored if it is a predecessor', OLD, null],
  ])('that is a twin %s', (_, secret, fork) => {
    const { forks, lineage, onChange } = detecting();
    for (const each of [OLD, NEXT]) lineage.setPredecessor(each, null);
    const twin = { secret, generation: 1, fingerprint: IDLE };
    forks.onTwin('page', { type: 'successor', ...twin, base: BASE, isLive: true }, () => true);
    expect(lineage.fork).toEqual(fork);
    expect(forks.sides.all).toEqual([{ ...twin, base: NO_BASE, isSuccessor: false }]);
    expect(onChange).toHaveBeenCalledOnce();
  });
});

describe('a guest', () => {
  test.each<[string, Partial<OpenSide>, number, boolean]>([
    ['moves if its invitation is in the common history', {}, 9, true],
    ['stays if its invitation is newer', {}, 10, false],
    ['stays on the winning side', { generation: 0, fingerprint: IDLE }, 1, false],
    [
      'moves to a side without a fingerprint whose base has its invitation',
      { fingerprint: undefined },
      9,
      true,
    ],
    ['stays if that base lacks its invitation', { fingerprint: undefined }, 10, false],
    ['moves to a successor with an unknown base', { fingerprint: undefined, base: null }, 10, true],
    [
      'does not move to a twin without a fingerprint',
      { fingerprint: undefined, isSuccessor: false },
      1,
      false,
    ],
  ])('%s', async (_, side, revision, moves) => {
    const { forks, announce } = detecting();
    await announce(side);
    expect(forks.sendsGuestsOn(revision)).toBe(moves);
  });
});

describe('a peer’s report', () => {
  test('counts only while the peer is connected and on this side', () => {
    const { forks, mesh, report } = detecting();
    mesh.pages.set('quiet', {}).set('peer', {});
    report('quiet', null);
    report('peer', sideOf(NEXT, false));
    forks.onChange();
    expect(forks.otherSide).toEqual(sideOf(NEXT, false));
    mesh.pages.set('peer', { isApart: true });
    expect(forks.otherSide).toBeNull();
    mesh.pages.clear();
    forks.onChange();
    expect(forks.otherSide).toBeNull();
  });

  test.each([
    ['of another prevailing cluster is preferred', sideOf(TWIN, true), sideOf(TWIN, true)],
    ['of a losing cluster is ignored', sideOf(TWIN, false), sideOf(NEXT, false)],
    ['of the cluster that this tab sees is ignored', sideOf(NEXT, true), sideOf(NEXT, false)],
    ['without a cluster is ignored', { ...sideOf(TWIN, true), cluster: null }, sideOf(NEXT, false)],
  ])('%s', async (_, reported, expected) => {
    const { forks, announce, report } = detecting();
    await announce({ generation: 0, fingerprint: IDLE });
    report('peer', reported);
    expect(forks.otherSide).toEqual(expected);
  });

  test('never overrides a prevailing cluster that this tab sees', async () => {
    const { forks, announce, report } = detecting();
    await announce();
    report('peer', sideOf(TWIN, true));
    expect(forks.otherSide).toEqual(sideOf(NEXT, true));
  });
});

describe('a side with a conflicting log', () => {
  function conflicting(hasQuorum = true) {
    const tab = detecting();
    tab.setStatus({ hasQuorum, copies: { isForked: true } });
    tab.mesh.pages.set('x', {}).set('a', {}).set('z', { isApart: true });
    tab.run.replica.forkedPages = ['silent', 'z'];
    return tab;
  }

  test('is ranked by its quorum, its number of tabs and their ids', () => {
    expect(conflicting().forks.weight).toBe('1.0003.x.m');
    expect(conflicting(false).forks.weight).toBe('0.0003.x.m');
  });

  test('is the only kind of side that has a rank', () => {
    expect(detecting().forks.weight).toBe('');
  });

  test.each([
    ['joins', '1.0004.z.z', true],
    ['does not join', '1.0002.z.z', false],
  ])('%s a side of rank %s', (_, weight, prevails) => {
    const { forks, report } = conflicting();
    report('z', null, weight);
    expect(forks.seen).toEqual({ kind: 'copied-browser', cluster: null, prevails });
  });

  test('is not told to move while a page is connecting', () => {
    const { forks, mesh, report } = conflicting();
    report('z', null, '1.0004.z.z');
    mesh.pages.set('b', { state: 'connecting' });
    expect(forks.seen?.prevails).toBe(false);
  });

  test.each(['awaitsAnnouncement', 'hearsOfLeader'] as const)(
    'has no rank while it lacks a quorum and %s',
    (flag) => {
      const { forks, run, setStatus } = conflicting(false);
      run[flag] = true;
      expect(forks.weight).toBe('');
      setStatus({ hasQuorum: true });
      expect(forks.weight).not.toBe('');
    },
  );

  test('does not join a tab that has sent no rank', () => {
    expect(conflicting(false).forks.seen?.prevails).toBe(false);
  });

  test('reports the fork even without a quorum', () => {
    const { forks, lineage } = conflicting(false);
    forks.onChange();
    expect(lineage.record.kind).toBe('copied-browser');
  });
});

describe('a fork', () => {
  test.each<[string, (tab: ReturnType<typeof detecting>) => unknown]>([
    ['has no quorum', ({ setStatus }) => setStatus({ hasQuorum: false })],
    ['has stopped', ({ run }) => (run.isRunning = false)],
    ['is starting', ({ run }) => (run.status = null)],
  ])('is neither reported nor compared by a node that %s', async (_, arrange) => {
    const tab = detecting();
    arrange(tab);
    tab.lineage.setSuccessor({ secret: NEXT, base: BASE });
    await tab.announce();
    expect(tab.lineage.isForked).toBe(false);
    expect(tab.run.node.fingerprint).not.toHaveBeenCalled();
  });

  test('with a closed successor is reported without hashing the data', () => {
    const { forks, lineage, run } = detecting();
    lineage.setSuccessor({ secret: NEXT, base: BASE });
    forks.onChange();
    expect(lineage.isForked).toBe(true);
    expect(run.node.fingerprint).not.toHaveBeenCalled();
  });

  test('with a closed replica of this browser is reported', () => {
    const { forks, lineage, setStatus } = detecting();
    setStatus({ forkedSiblings: ['closed'] });
    forks.onChange();
    expect(lineage.isForked).toBe(true);
  });

  test('renews an existing report once', async () => {
    const { forks, lineage, announce } = detecting();
    lineage.reportFork('unknown');
    await announce();
    const { stamp } = lineage.record;
    forks.onChange();
    expect(lineage.record).toMatchObject({ stamp, kind: 'started-anew' });
  });

  test('is reported again after a dismissal if the other side is still open', async () => {
    const { forks, lineage, announce } = detecting();
    await announce();
    forks.end();
    expect(lineage.isForked).toBe(false);
    forks.onChange();
    expect(lineage.isForked).toBe(true);
  });

  test('that a guest has seen is reported at once', () => {
    const { forks, lineage, onChange } = detecting();
    forks.onSighting(101);
    expect(lineage.record.stamp).toBe(101);
    expect(onChange).toHaveBeenCalledOnce();
  });

  test('is no longer compared after the run closes', async () => {
    const { clock, forks, announce } = detecting();
    await announce();
    forks.close();
    expect(clock.pendingTimers).toBe(0);
  });
});

describe('a restored backup', () => {
  test.each([
    [8000, true],
    [30_000, false],
  ])('is open for %i ms after the last contact (quorum: %s)', async (openMs, hasQuorum) => {
    const { clock, forks, setStatus, onChange } = detecting();
    setStatus({ hasQuorum });
    forks.onOtherOrigin();
    await clock.pass(100);
    forks.onOtherOrigin();
    await clock.pass(openMs - 1);
    expect(forks.seen).toEqual({ kind: 'restored-backup', cluster: null, prevails: false });
    await clock.pass(1);
    expect(forks.seen).toBeNull();
    expect(onChange).toHaveBeenCalledTimes(3);
  });

  test('is forgotten when the fork is dismissed', () => {
    const { clock, forks, onChange } = detecting();
    forks.onOtherOrigin();
    forks.end();
    expect(forks.seen).toBeNull();
    expect(clock.pendingTimers).toBe(0);
    expect(onChange).toHaveBeenCalledTimes(2);
  });
});
