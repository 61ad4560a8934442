import { describe, expect, it } from 'vitest';
import { DecodeError } from '../../../../../src/core/common/bytes.ts';
import {
  differenceOf,
  judgeCopy,
  type CopySummary,
} from '../../../../../src/rooms/library/worker/copies/comparison.ts';
import { MARKED_TERMS, marksInState } from '../../../../../src/rooms/library/worker/copies/marks.ts';
import {
  decodeSummary,
  encodeSummary,
} from '../../../../../src/rooms/library/worker/copies/summary-codec.ts';

type Mark = readonly [index: number, term: number, run: number];

/** A copy whose first leader all have in common. Its log is committed up to its end, at 20. */
function copy(later: readonly Mark[], more: Partial<CopySummary> = {}): CopySummary {
  const marks = [[3, 2, 1] as const, ...later].map(([index, term, run]) => ({ index, term, run }));
  const term = marks.at(-1)?.term ?? 0;
  const known = { votedTerm: 0, storedIndex: 0, isAbandoned: false };
  return {
    term,
    lastTerm: term,
    commitIndex: 20,
    lastIndex: 20,
    lastWrite: 9,
    marks,
    run: 5,
    ...known,
    ...more,
  };
}

function verdicts(one: CopySummary, other: CopySummary, isSameMember = false): string {
  const judge = (own: CopySummary, peer: CopySummary) =>
    judgeCopy(own, peer, differenceOf(own, peer), isSameMember);
  return `${judge(one, other)} ${judge(other, one)}`;
}

const X: Mark = [10, 3, 7];
const Y: Mark = [10, 4, 8];
const WROTE = { lastWrite: 10 };
const endsAt = (lastIndex: number, commitIndex = lastIndex) => ({ lastIndex, commitIndex });

describe('comparing two replicas', () => {
  it.each([
    ['one lags', copy([], endsAt(9)), copy([X], WROTE), 'shared shared'],
    ['a deposed leader has uncommitted entries', copy([X], endsAt(20, 9)), copy([Y]), 'shared shared'],
    [
      'uncommitted entries have a later term than a committed entry (Figure 8)',
      copy([Y], endsAt(20, 9)),
      copy([X], { term: 5 }),
      'shared shared',
    ],
    [
      'a later leader lacks a committed entry',
      copy([Y], endsAt(10, 9)),
      copy([X], { term: 4 }),
      'parted prevails',
    ],
    [
      'they have committed different entries at the same index',
      copy([X], { ...endsAt(10), term: 9 }),
      copy([Y], { ...endsAt(11, 10), term: 9 }),
      'parted prevails',
    ],
    [
      'a term has two leaders',
      copy([X], endsAt(10, 9)),
      copy([[10, 3, 8]], endsAt(11, 9)),
      'parted prevails',
    ],
    [
      'the old leader keeps writing in one of them',
      copy([X], endsAt(30)),
      copy([], WROTE),
      'parted prevails',
    ],
    ['only their random numbers differ', copy([X], { run: 4 }), copy([Y]), 'parted prevails'],
    ['both have accepted writes', copy([X], WROTE), copy([Y], WROTE), 'forked forked'],
    [
      'one has been abandoned',
      copy([X], { ...WROTE, isAbandoned: true }),
      copy([Y], WROTE),
      'forked prevails',
    ],
    ['one has forgotten a vote', copy([], endsAt(9)), copy([X], { votedTerm: 3 }), 'behind shared'],
    [
      'one remembers its vote',
      copy([], { ...endsAt(9), term: 3 }),
      copy([X], { votedTerm: 3 }),
      'shared shared',
    ],
    [
      'one has lost an entry that it had stored',
      copy([], endsAt(9)),
      copy([], { storedIndex: 10 }),
      'behind shared',
    ],
    [
      'one has a different entry from the one it had stored',
      copy([X], endsAt(20, 9)),
      copy([Y], { storedIndex: 10 }),
      'behind shared',
    ],
    [
      'one still has the entry that it had stored',
      copy([X], endsAt(20, 9)),
      copy([Y], { storedIndex: 9 }),
      'shared shared',
    ],
  ])('gives the expected verdicts if %s', (_, one, other, expected) => {
    expect(verdicts(one, other)).toBe(expected);
  });

  it('of the same member prefers the more up-to-date one', () => {
    expect(verdicts(copy([], endsAt(20, 9)), copy([X], endsAt(10)), true)).toBe('behind prevails');
    expect(verdicts(copy([], { ...endsAt(19), run: 6 }), copy([]), true)).toBe('behind prevails');
    expect(verdicts(copy([]), copy([]), true)).toBe('prevails prevails');
    expect(verdicts(copy([], { run: 4 }), copy([]), true)).toBe('behind prevails');
  });

  it('finds no conflict if one has discarded its oldest history mark', () => {
    const newer = copy([X, [30, 2 + MARKED_TERMS, 9]], endsAt(40));
    expect(verdicts(copy([X]), { ...newer, marks: newer.marks.slice(1) })).toBe('shared shared');
  });

  it('reports a fork if they have no history mark in common', () => {
    const late = (mark: Mark) => copy([mark], { marks: copy([mark]).marks.slice(1), lastWrite: 1 });
    expect(verdicts(late(X), late(Y))).toBe('forked forked');
  });
});

it('a summary round-trips through its encoding, and a truncated one is rejected', () => {
  const summary = copy([X, [2 ** 25, 9, 2 ** 32 - 1]], {
    run: 2 ** 31,
    votedTerm: 3,
    storedIndex: 4,
    isAbandoned: true,
  });
  expect(decodeSummary(encodeSummary(summary))).toEqual(summary);
  expect(() => decodeSummary(encodeSummary(summary).subarray(0, -1))).toThrow(DecodeError);
});

it('a stored history mark from a much earlier term is ignored', () => {
  const item = { value: '5 77 a b', created: 8, modified: 9, version: 1, owner: 0 };
  const values = { item: (key: string) => (key.endsWith('/5') ? item : null) };
  expect(marksInState(values, 4 + MARKED_TERMS)).toEqual([
    { index: 9, term: 5, run: 77, voters: ['a', 'b'] },
  ]);
  expect(marksInState(values, 5 + MARKED_TERMS)).toEqual([]);
});
