import { expect, test } from 'vitest';
import type { LogSummary } from '../../../../../src/lab/node/contract.ts';
import { LastSeen } from '../../../../../src/lab/real/tabs/last-seen.ts';
import { committedUpTo, withSeenCommits } from '../../../../../src/lab/model/seen-commits.ts';
import { hintStorage } from '../../../../../src/rooms/simulated-browser/device/browser.ts';
import { logOf, momentWith } from '../../diagram/support.ts';

const NOTHING = { nodes: [], entries: [] };

test('a tab remembers the persisted state of its own cluster’s nodes, but not their roles', () => {
  const storage = hintStorage(new Map());
  const nodes = momentWith({ A: { role: 'leader' } }).nodes.map((node) => ({
    ...node,
    memberId: 'A'.repeat(22),
  }));
  const entries = [{ index: 3, term: 2, kind: 'noop', data: null }];
  new LastSeen(storage, 'one').save({ nodes, entries });
  expect(new LastSeen(storage, 'one').load()).toMatchObject({
    nodes: [{ role: 'stopped', isRemembered: true, detail: { log: logOf(3) } }],
    entries,
  });
  expect(new LastSeen(storage, 'other').load()).toEqual(NOTHING);
});

test.each([null, '{', 'null', '{"clusterId":"one","nodes":[{}],"entries":[]}'])(
  'a tab treats the stored value %s as empty',
  (stored) => {
    expect(new LastSeen({ getItem: () => stored, setItem: () => undefined }, 'one').load()).toEqual(NOTHING);
  },
);

test.each<[string, LogSummary, number]>([
  ['up to another log’s commit index', logOf(9, { commitIndex: 4 }), 4],
  ['up to the last commit that the page saw', logOf(9, { commitIndex: 1, seenCommitted: 5 }), 5],
  ['only up to its last restored entry', logOf(9), 6],
  [
    'only up to a conflict',
    logOf(9, {
      terms: [
        [1, 2],
        [4, 3],
      ],
    }),
    3,
  ],
  ['no entries if the other log’s terms were compacted away', logOf(9, { first: 9, terms: [[9, 2]] }), 0],
])('a restarted log counts as committed %s', (_, other, expected) => {
  const restored = { entries: 6, registers: 0 };
  const detail = { votedFor: null, timer: null, progress: [], log: logOf(7, { commitIndex: 0 }), restored };
  expect(committedUpTo(withSeenCommits(detail, [other]).log)).toBe(expected);
});
