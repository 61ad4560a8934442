import { describe, expect, test } from 'vitest';
import { parseDeparture } from '../../../../src/rooms/library/common/departure-messages.ts';
import { NO_BASE } from '../../../../src/rooms/library/successors/lineage.ts';
import { STORAGE_KEYS } from '../../../../src/shared/base/storage-keys.ts';
import { BASE, DATE, fakeRun, NEXT, OLD, secretOf, TWIN, WEEK_MS } from './support.ts';

describe('a successor', () => {
  test('keeps its base when it is announced again without one', () => {
    const { lineage } = fakeRun();
    lineage.setSuccessor({ secret: NEXT, base: BASE });
    lineage.setSuccessor({ secret: NEXT, base: null });
    lineage.setTwin(NEXT);
    expect(lineage.successor).toEqual({ secret: NEXT, base: BASE });
  });

  test('has its base stored under the key that earlier releases read', () => {
    const { lineage, hints } = fakeRun();
    lineage.setSuccessor({ secret: NEXT, base: BASE });
    expect(hints.get(STORAGE_KEYS.base.key('own', NEXT))).toBe('2 9 7');
  });

  test('needs no checksum in its stored base, or in its announcement', () => {
    const { lineage, hints } = fakeRun();
    const base = { lastTerm: 2, lastIndex: 9 };
    hints.set(STORAGE_KEYS.base.key('own', NEXT), '2 9');
    expect(lineage.baseOf(NEXT)).toEqual({ ...base, checksum: 0 });
    expect(parseDeparture({ type: 'successor', secret: NEXT, base })).toMatchObject({
      base: { ...base, checksum: 0 },
    });
  });

  test('reports a fork without the constants that 2.0.0 requires', () => {
    const message = { type: 'fork', from: { secret: NEXT, generation: 1 } };
    expect(parseDeparture(message)).toEqual(message);
  });

  test('of the same predecessor gets an empty base', () => {
    const { lineage } = fakeRun();
    lineage.setTwin(TWIN);
    expect(lineage.fork).toEqual({ secret: TWIN, base: { lastTerm: 0, lastIndex: 0, checksum: 0 } });
  });

  test('becomes a fork when the quorum returns', () => {
    const { lineage } = fakeRun();
    lineage.setSuccessor({ secret: NEXT, base: null });
    lineage.onQuorum();
    lineage.onQuorum();
    expect(lineage).toMatchObject({ successor: null, fork: { secret: NEXT, base: null }, isForked: true });
  });

  test('does not reopen a dismissed report', () => {
    const { lineage } = fakeRun();
    lineage.endFork();
    lineage.setSuccessor({ secret: NEXT, base: null });
    lineage.onQuorum();
    expect(lineage.isForked).toBe(false);
  });

  test.each([
    ['still', 'no-leader', true],
    ['no longer', 'newer-copy', false],
  ] as const)('%s counts as behind after a join fails with %s', (_, code, isBehind) => {
    const { lineage } = fakeRun();
    lineage.setFailed(NEXT, 'behind');
    lineage.setFailed(NEXT, code);
    expect(lineage.hasFailed(NEXT, 'behind')).toBe(isBehind);
  });
});

describe('a predecessor', () => {
  test('expires a week after the move', async () => {
    const { clock, lineage } = fakeRun();
    lineage.setPredecessor(OLD, BASE);
    await clock.pass(WEEK_MS - 1);
    expect(lineage.predecessors).toEqual([{ secret: OLD, base: BASE, leftMs: 1 }]);
    expect(lineage.predecessor).toEqual({ secret: OLD, base: null, leftMs: 1 });
    await clock.pass(1);
    expect(lineage.predecessors).toEqual([]);
  });

  test('that release 0.5.0 stored is listed', () => {
    const { hints, lineage } = fakeRun();
    hints.set(STORAGE_KEYS.predecessor.key('own'), `${OLD} ${DATE + 5}`);
    expect(lineage.predecessors).toEqual([{ secret: OLD, base: null, leftMs: 5 }]);
  });

  test('is listed once, by its latest move', () => {
    const { lineage } = fakeRun();
    for (const secret of [OLD, TWIN, OLD]) lineage.setPredecessor(secret, null);
    expect(lineage.predecessors).toMatchObject([{ secret: OLD }, { secret: TWIN }]);
  });

  test('is neither changed nor evicted by reports, which fill the list up to six', () => {
    const { lineage } = fakeRun();
    lineage.setPredecessor(OLD, BASE);
    const reported = ['old', 'a', 'b', 'c', 'd', 'e', 'f'].map((name) => ({
      secret: secretOf(name),
      base: NO_BASE,
      leftMs: 5,
    }));
    lineage.addPredecessors(reported);
    expect(lineage.predecessors).toEqual([
      { secret: OLD, base: BASE, leftMs: WEEK_MS },
      ...reported.slice(1, 6),
    ]);
  });

  test('that has expired stays stored after a report without news', async () => {
    const { clock, lineage } = fakeRun();
    lineage.addPredecessors([{ secret: OLD, base: BASE, leftMs: 5 }]);
    await clock.pass(10);
    lineage.addPredecessors([]);
    expect(lineage.allPredecessors).toHaveLength(1);
  });

  test('comes before the other ancestors, which are listed latest first', () => {
    const { lineage, ancestors } = fakeRun();
    ancestors.push(...['first', OLD, 'third'].map((secret) => ({ secret, base: null })));
    for (const secret of [OLD, TWIN]) lineage.setPredecessor(secret, null);
    expect(lineage.earlierRooms.map(({ secret }) => secret)).toEqual([TWIN, OLD, 'third', 'first']);
  });

  test('has a known age, unlike other ancestors', async () => {
    const { clock, lineage, ancestors } = fakeRun();
    ancestors.push({ secret: 'first', base: null }, { secret: OLD, base: null });
    lineage.setPredecessor(OLD, null);
    await clock.pass(5);
    expect(lineage.moves).toEqual([
      { secret: 'first', agoMs: -Infinity },
      { secret: OLD, agoMs: 5 },
    ]);
  });
});

describe('a fork report', () => {
  test('is neither open nor ended in a new room, even if the date is 1970', () => {
    const { lineage, hints } = fakeRun();
    hints.set(STORAGE_KEYS.clockOffset.key('own'), String(-DATE));
    expect(lineage).toMatchObject({ record: { stamp: 0, leftMs: 0 }, isForked: false, hasEndedFork: false });
  });

  test('lasts a week', async () => {
    const { clock, lineage } = fakeRun();
    lineage.reportFork('copied-browser');
    await clock.pass(WEEK_MS - 1);
    expect(lineage).toMatchObject({
      record: { stamp: DATE + 1, kind: 'copied-browser', leftMs: 1 },
      isForked: true,
      hasEndedFork: false,
    });
    await clock.pass(1);
    expect(lineage.isForked).toBe(false);
  });

  test('counts as ended for a week', async () => {
    const { clock, lineage } = fakeRun();
    lineage.endFork();
    await clock.pass(WEEK_MS - 1);
    expect(lineage.hasEndedFork).toBe(true);
    await clock.pass(1);
    expect(lineage.hasEndedFork).toBe(false);
  });

  test('stays ended when the device’s date is set back', () => {
    const { clock, lineage } = fakeRun();
    lineage.endFork();
    Object.assign(clock, { deviceNow: () => 0 });
    expect(lineage.isForked).toBe(false);
  });

  test('is stamped with the cluster time', () => {
    const { lineage, hints } = fakeRun();
    hints.set(STORAGE_KEYS.clockOffset.key('own'), '101');
    lineage.reportFork('started-anew');
    expect(lineage.record.stamp).toBe(DATE + 101);
  });

  test('gets a higher stamp with each change, even if the clock is behind', () => {
    const { lineage } = fakeRun();
    lineage.endFork(DATE + 100);
    lineage.endFork();
    expect(lineage.record.stamp).toBe(DATE + 102);
  });

  test('of release 0.5.0 gets its stamp from its expiry time', () => {
    const { lineage, hints } = fakeRun();
    hints.set(STORAGE_KEYS.forkedUntil.key('own'), String(DATE + 5));
    expect(lineage.record).toEqual({ stamp: DATE + 5 - WEEK_MS, kind: 'unknown', leftMs: 5 });
  });

  test('is not extended by an echo with the same stamp', () => {
    const { lineage } = fakeRun();
    for (const leftMs of [5, 50]) lineage.mergeRecord({ stamp: 1, kind: 'unknown', leftMs });
    expect(lineage.record.leftMs).toBe(5);
  });

  test('is reopened only by a sighting after its dismissal', () => {
    const { lineage } = fakeRun();
    lineage.endFork(100);
    lineage.reportSighting(100);
    expect(lineage.isForked).toBe(false);
    lineage.reportSighting(201);
    expect(lineage.record).toEqual({ stamp: 201, kind: 'started-anew', leftMs: WEEK_MS });
  });

  test.each([201, 202, 203, 210])('that was dismissed at %i is not reopened by an earlier sighting', (at) => {
    const { lineage } = fakeRun();
    lineage.reportSighting(100);
    lineage.endFork(at);
    lineage.reportSighting(at - 1);
    expect(lineage.isForked).toBe(false);
  });

  test('is renewed by an earlier sighting only once it has expired', async () => {
    const { clock, lineage } = fakeRun();
    lineage.reportSighting(201);
    lineage.reportSighting(100);
    expect(lineage.record.stamp).toBe(201);
    await clock.pass(WEEK_MS);
    lineage.reportSighting(100);
    expect(lineage.isForked).toBe(true);
  });

  test('is opened once for each closed replica', () => {
    const { lineage } = fakeRun();
    lineage.reportClosedCopy('a');
    lineage.endFork();
    lineage.reportClosedCopy('a');
    expect(lineage.isForked).toBe(false);
    lineage.reportClosedCopy('b');
    expect(lineage.isForked).toBe(true);
  });
});

test.each(['successor', 'predecessor'] as const)('another page never reads a %s without its base', (kind) => {
  const { lineage, hints } = fakeRun();
  const bases = new Set<string>();
  const store = hints.set.bind(hints);
  hints.set = (key, value) => {
    store(key, value);
    const record = kind === 'successor' ? lineage.successor : lineage.predecessors[0];
    if (record) bases.add(JSON.stringify(record.base));
    return hints;
  };
  if (kind === 'successor') lineage.setSuccessor({ secret: NEXT, base: BASE });
  else lineage.setPredecessor(OLD, BASE);
  expect([...bases]).toEqual([JSON.stringify(BASE)]);
});
