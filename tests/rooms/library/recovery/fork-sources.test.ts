import { expect, test } from 'vitest';
import { forkSourcesOf } from '../../../../src/rooms/library/recovery/fork-sources.ts';
import { BASE, NEXT } from '../successors/support.ts';
import { fakeTab, sideOf, type Arrange } from './support.ts';

const SUCCESSOR = { secret: NEXT, base: BASE };
const WINNER = sideOf('started-anew', SUCCESSOR, true);
const NOTHING = {
  reported: null,
  otherSide: null,
  knowsSuccessor: false,
  isSuccessorOlder: false,
  hasSeveralSides: false,
  move: null,
};

test('a tab without a node or a fork has nothing to report', () => {
  expect(forkSourcesOf(null)).toEqual(NOTHING);
  expect(forkSourcesOf(fakeTab().handle)).toEqual(NOTHING);
});

test.each<[string, Arrange, object]>([
  [
    'a fork is reported with its kind',
    ({ lineage }) => lineage.reportFork('started-anew'),
    { reported: 'started-anew' },
  ],
  [
    'a recorded successor is known',
    ({ lineage }) => lineage.setSuccessor(SUCCESSOR),
    { knowsSuccessor: true },
  ],
  [
    'a prevailing side counts as a successor',
    ({ forks }) => (forks.otherSide = WINNER),
    { otherSide: WINNER, knowsSuccessor: true },
  ],
  ['one other side is not several', ({ forks }) => (forks.sides.all = [WINNER]), {}],
  [
    'two other sides are several',
    ({ forks }) => (forks.sides.all = [WINNER, WINNER]),
    { hasSeveralSides: true },
  ],
  ['a successor from the newest log is not older', ({ run }) => (run.newestLog = BASE), {}],
  [
    'a successor that lacks an entry is older',
    ({ run }) => (run.newestLog = { ...BASE, lastIndex: 10 }),
    { isSuccessorOlder: true },
  ],
  [
    'joining a conflicting replica drops writes',
    ({ run }) => (run.replica.sourcePage = 'page'),
    { move: 'drop-writes' },
  ],
  ['a tab without a quorum tries to join first', ({ run }) => run.setStatus({ hasQuorum: false }), {}],
])('%s', (_, arrange, expected) => {
  const tab = fakeTab();
  tab.run.destination = SUCCESSOR;
  arrange(tab);
  expect(forkSourcesOf(tab.handle)).toEqual({ ...NOTHING, move: 'join-other-side', ...expected });
});

test.each([
  ['start-anew', false, true],
  ['follow-message', true, true],
  ['drop-writes', true, false],
])(
  'the move is %s if the other side was behind (quorum: %s, ranked by generation: %s)',
  (move, hasQuorum, ranksByGeneration) => {
    const { run, handle, lineage, forks } = fakeTab();
    run.destination = SUCCESSOR;
    run.setStatus({ hasQuorum });
    forks.ranksByGeneration = ranksByGeneration;
    lineage.setFailed(NEXT, 'newer-copy');
    lineage.setFailed(NEXT, 'behind');
    expect(forkSourcesOf(handle).move).toBe(move);
  },
);
