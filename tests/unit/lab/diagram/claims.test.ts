import { expect, test } from 'vitest';
import { labelsOf } from '../../../../src/lab/common/entry-label.ts';
import { copyClaimOf, writeClaimOf } from '../../../../src/lab/diagram/findings/claims.ts';
import { partlySeenWrite } from '../../../../src/lab/diagram/texts/stage/logs.ts';
import { drawn, logOf, momentWith, written, type Member } from './support.ts';

const entries = [written(2, 'x', 'old'), written(3, 'x', 'new')];
const observed = { entries, isObserved: true } as const;
const uncommitted = { log: logOf(3, { commitIndex: 2 }) };
const behind = { log: logOf(2) };
const gone = { ...behind, state: 'gone' } as const;
const disk = { entries: 3, registers: 0 };
const reloaded = {
  ...uncommitted,
  copy: { key: 'x', value: 'old' },
  restored: { ...disk, unapplied: { index: 3, value: 'new' } },
};
const remembering = { ...reloaded, log: logOf(3, { commitIndex: 2, seenCommitted: 3 }) };

test.each<[string, Record<string, Member>, string, string[], string[]]>([
  ['a disk that is seen can lack it', { A: {}, B: behind }, 'committed', ['A'], []],
  ['a disk that was last seen without it may have it', { A: {}, B: gone }, 'committed', ['A'], ['B']],
  [
    'a disk that was last seen with it has it',
    { A: uncommitted, B: { state: 'gone' } },
    'committed',
    ['A', 'B'],
    [],
  ],
  ['memory is no disk', { A: {}, B: { log: logOf(3, { durableIndex: 2 }) } }, 'committed', ['A'], []],
  [
    'its leader knows that it waits',
    { A: { ...uncommitted, role: 'leader' }, B: gone },
    'pending',
    ['A'],
    ['B'],
  ],
  [
    'a later leader does not know',
    { A: { ...uncommitted, role: 'leader', term: 3 }, B: gone },
    'unknown',
    ['A'],
    ['B'],
  ],
  ['all nodes together know that it waits', { A: uncommitted, B: behind }, 'pending', ['A'], []],
  ['a restarted node does not know', { A: reloaded, B: uncommitted }, 'unknown', ['A', 'B'], []],
  ['a commit that the page has seen stays', { A: remembering, B: gone }, 'committed', ['A'], ['B']],
])('the diagram reports the latest write’s commit status: %s', (_, members, commit, stored, unseen) => {
  const claim = writeClaimOf(drawn(momentWith(members)).figures, observed, labelsOf(entries));
  expect(claim).toEqual({ index: 3, term: 2, label: 'x=new', commit, stored, unseen });
});

test('the simulator shows a stopped node’s stored state', () => {
  const { figures } = drawn(momentWith({ A: uncommitted, B: gone }));
  expect(writeClaimOf(figures, { entries }, labelsOf(entries))).toMatchObject({
    commit: 'pending',
    unseen: [],
  });
});

test('a card shows the stored value, and shows a key as absent only if that is known', () => {
  const copy = { key: 'x', value: null };
  const unsure = { ...remembering, restored: { ...disk, unapplied: { index: 3 } } };
  const { figures } = drawn(
    momentWith({ A: remembering, B: reloaded, C: { copy }, D: { ...gone, copy }, E: unsure }),
  );
  expect(figures.map((figure) => copyClaimOf(figure, observed))).toEqual([
    { knowledge: 'seen', copy: { key: 'x', value: 'new' }, isConfirmed: true },
    { knowledge: 'seen', copy: { key: 'x', value: 'new' }, isConfirmed: false },
    { knowledge: 'seen', copy, isConfirmed: true },
    { knowledge: 'last-seen', copy: undefined, isConfirmed: true },
    { knowledge: 'seen', copy: undefined, isConfirmed: true },
  ]);
});

test.each([
  ['x=1 is committed.', 'committed', 1, false],
  ['x=1 is on at least 2 of 3 disks and committed.', 'committed', 2, false],
  ['x=1 is on disk but not committed yet.', 'pending', 1, false],
  ['x=1 is on 3 of 3 disks and may be committed.', 'unknown', 3, true],
] as const)('the log caption reads: %s', (expected, commit, disks, isExact) => {
  expect(partlySeenWrite({ label: 'x=1', commit, disks, members: 3, isExact })).toBe(expected);
});
