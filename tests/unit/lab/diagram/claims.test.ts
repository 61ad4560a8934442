import { expect, test } from 'vitest';
import { labelsOf } from '../../../../src/lab/common/entry-label.ts';
import { copyClaimOf, writeClaimOf } from '../../../../src/lab/diagram/findings/columns.ts';
import { partlySeenWrite } from '../../../../src/lab/texts/stage.ts';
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
  ['a reachable node is known to lack the write', { A: {}, B: behind }, 'committed', ['A'], []],
  ['an offline node last seen without the write may have it', { A: {}, B: gone }, 'committed', ['A'], ['B']],
  [
    'an offline node last seen with the write still has it',
    { A: uncommitted, B: { state: 'gone' } },
    'committed',
    ['A', 'B'],
    [],
  ],
  [
    'a write that is only in memory does not count as stored',
    { A: {}, B: { log: logOf(3, { durableIndex: 2 }) } },
    'committed',
    ['A'],
    [],
  ],
  [
    'pending if the leader of its term has not committed it',
    { A: { ...uncommitted, role: 'leader' }, B: gone },
    'pending',
    ['A'],
    ['B'],
  ],
  [
    'unknown if a later leader has not committed it',
    { A: { ...uncommitted, role: 'leader', term: 3 }, B: gone },
    'unknown',
    ['A'],
    ['B'],
  ],
  [
    'pending if all nodes are reachable and none has committed it',
    { A: uncommitted, B: behind },
    'pending',
    ['A'],
    [],
  ],
  ['unknown if a node has restarted', { A: reloaded, B: uncommitted }, 'unknown', ['A', 'B'], []],
  [
    'still committed once the page has seen the commit',
    { A: remembering, B: gone },
    'committed',
    ['A'],
    ['B'],
  ],
])('the diagram reports the latest write’s commit status: %s', (_, members, commit, stored, unseen) => {
  const claim = writeClaimOf(drawn(momentWith(members)).figures, observed, labelsOf(entries));
  expect(claim).toEqual({ index: 3, changedNothing: false, term: 2, label: 'x=new', commit, stored, unseen });
});

test('the caption names a lesson’s write only until the log has the lesson’s cleanup', () => {
  const cleanup = { ...written(4, 'lesson:x', ''), run: { by: 'lesson', from: 3 } } as const;
  const known = [written(2, 'x', 'mine'), written(3, 'lesson:x', '1'), cleanup];
  const labelAt = (last: number): string | undefined =>
    writeClaimOf(drawn(momentWith({ A: { log: logOf(last) } })).figures, { entries: known }, labelsOf(known))
      ?.label;
  expect([3, 4].map(labelAt)).toEqual(['†x=1', 'x=mine']);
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
