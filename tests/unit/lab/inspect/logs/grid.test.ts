import { describe, expect, it } from 'vitest';
import type { MemberStatus } from '../../../../../src/lab/model/api.ts';
import {
  visibleColumns,
  lastIndexOf,
  logRows,
  type LogRow,
} from '../../../../../src/lab/inspect/logs/grid.ts';
import { compareLogs } from '../../../../../src/lab/inspect/logs/comparison.ts';
import { columnOf, foldsOf, runAt } from '../../../../../src/lab/inspect/logs/folds.ts';
import { comparison } from '../../../../../src/lab/inspect/texts/logs/logs.ts';
import { cellText } from '../../../../../src/lab/inspect/texts/logs/grid.ts';
import { cellAt } from '../../../../../src/lab/model/cells.ts';
import type { LiveNode } from '../../../../../src/lab/model/view.ts';

const member = (name: string): MemberStatus => ({ id: `id-${name}`, name, kind: 'voter', reachable: true });

const LOG: LiveNode['detail']['log'] = {
  first: 4,
  last: 12,
  snapshotIndex: 3,
  commitIndex: 8,
  appliedIndex: 7,
  durableIndex: 10,
  terms: [
    [4, 1],
    [6, 2],
    [11, 5],
  ],
};

const node = (
  name: string,
  role: LiveNode['role'],
  term: number,
  matched: [string, number, number][] = [],
): LiveNode => ({
  memberId: `id-${name}`,
  role,
  term,
  leader: null,
  at: 0,
  seq: 0,
  detail: {
    votedFor: null,
    timer: null,
    log: LOG,
    progress: matched.map(([other, matchIndex, nextIndex]) => ({
      name: other,
      state: 'replicate',
      matchIndex,
      nextIndex,
    })),
  },
});

describe('the log grid', () => {
  it('shows each entry’s status and term', () => {
    const cells = [0, 3, 4, 7, 8, 9, 10, 11, 12, 13].map((index) => cellAt(LOG, index));
    expect(cells.map(({ kind, term }) => `${kind} ${term}`)).toEqual([
      'none null',
      'compacted null',
      'applied 1',
      'applied 2',
      'committed 2',
      'stored 2',
      'stored 2',
      'volatile 5',
      'volatile 5',
      'none null',
    ]);
    expect(cellText('B', 9, cellAt(LOG, 9))).toBe('B, entry 9, term 2, not committed');
    expect(cellAt(null, 3)).toEqual({ kind: 'none', term: null });
  });

  it('takes the match and next indexes from the leader with the highest term', () => {
    const members = ['A', 'B', 'C'].map(member);
    const nodes = [
      node('A', 'leader', 2, [['B', 3, 4]]),
      node('B', 'leader', 3, [
        ['A', 9, 13],
        ['C', 12, 20],
      ]),
    ];
    const rows = logRows(members, nodes);
    expect(
      rows.map(({ name, isLeader, matchIndex, nextIndex }) => [name, isLeader, matchIndex, nextIndex]),
    ).toEqual([
      ['A', false, 9, 13],
      ['B', true, null, null],
      ['C', false, 12, 20],
    ]);
    expect(rows[2]?.log).toBeNull();
    expect(lastIndexOf(rows)).toBe(19);
  });

  it('renders only the visible columns plus a margin', () => {
    expect(visibleColumns(0, 400, 40, 5000)).toEqual({ first: 1, last: 16 });
    expect(visibleColumns(40_000, 400, 40, 5000)).toEqual({ first: 995, last: 1016 });
    expect(visibleColumns(199_600, 400, 40, 5000)).toEqual({ first: 4985, last: 5000 });
  });
});

type LogChange = Partial<typeof LOG> | null;

/** The rows of A, B and so on. Null: the member has not reported. */
function rowsWith(...logs: LogChange[]): LogRow[] {
  const members = logs.map((_, at) => member('ABC'.charAt(at)));
  return logRows(members, []).map((row, at) => ({
    ...row,
    log: logs[at] === null ? null : { ...LOG, ...logs[at] },
  }));
}

it.each<[string, LogChange[]]>([
  ['No member has reported its log yet.', [null]],
  ['A and C have every entry up to 12.', [{}, null, {}]],
  ['A and B have every entry up to 12.', [{}, { first: 13, terms: [] }]],
  ['B is 1 entry behind.', [{}, { last: 11 }]],
  ['A and C are up to 5 entries behind.', [{ last: 7 }, {}, { last: 11 }]],
  ['B and C have conflicting logs.', [{ last: 7 }, {}, { last: 11, terms: [[6, 2]] }]],
])('the log summary reads "%s" for %j', (sentence, logs) => {
  expect(comparison(compareLogs(rowsWith(...logs)))).toBe(sentence);
});

describe('internal entries', () => {
  const applied = { first: 1, appliedIndex: 12, durableIndex: 12, terms: [[1, 1]] } as const;
  const entries = Array.from({ length: 12 }, (_, at) => ({
    index: at + 1,
    term: 1,
    kind: at === 4 ? 'transaction' : 'epoch',
    data: at === 4 ? [{ op: 'SET', key: 'x', val: '1' }] : null,
  }));

  it.each<[string, LogChange, string]>([
    ['is the same', {}, '1-4 6-12'],
    ['is unknown', null, '1-4 6-12'],
    ['is shorter', { last: 8 }, '1-4 6-8 9-12'],
    ['has not stored the last entry', { durableIndex: 11 }, '1-4 6-11'],
    [
      'has entries of unknown content',
      {
        terms: [
          [1, 1],
          [9, 2],
        ],
      },
      '1-4 6-8',
    ],
  ])('collapse around a write without hiding differences if another log %s', (_, other, expected) => {
    const folds = foldsOf(rowsWith(applied, other && { ...applied, ...other }), entries);
    expect(folds.map(({ from, to }) => `${from}-${to}`).join(' ')).toBe(expected);
  });

  it('do not collapse across a term boundary', () => {
    const terms = [
      [1, 1],
      [9, 2],
    ] as const;
    const ofTwoTerms = entries.map((entry) => ({ ...entry, term: entry.index < 9 ? 1 : 2 }));
    expect(foldsOf(rowsWith({ ...applied, terms }), ofTwoTerms).map(({ to }) => to)).toEqual([4, 8, 12]);
  });

  it('share a column, and each other entry has its own', () => {
    const folds = [
      { from: 2, to: 4 },
      { from: 5, to: 6 },
    ];
    expect([1, 2, 3, 4, 5, 6, 7].map((index) => columnOf(folds, index))).toEqual([1, 2, 2, 2, 3, 3, 4]);
    expect([1, 2, 3, 4].map((column) => runAt(folds, column))).toEqual([
      { from: 1, to: 1 },
      ...folds,
      { from: 7, to: 7 },
    ]);
  });
});
