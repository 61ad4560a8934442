import { describe, expect, it } from 'vitest';
import type { BriefEntry, LastWrite } from '../../../../../src/lab/node/contract.ts';
import { KnownEntries } from '../../../../../src/lab/real/tabs/known-entries.ts';
import { liveNode } from '../../../../ui/fake-controller.ts';

interface Report {
  readonly from: number;
  readonly to: number;
  readonly term?: number;
  readonly lastWrite?: LastWrite;
}

function report(known: KnownEntries, member: string, { from, to, term = 1, lastWrite }: Report): void {
  const entries = Array.from({ length: to - from + 1 }, (_, at): BriefEntry => ({
    index: from + at,
    term,
    kind: 'noop',
    data: null,
  }));
  const log = { ...liveNode('A').detail.log, last: to, appliedIndex: to, terms: [[1, term] as const] };
  known.take(member, log, { entries, lastWrite: lastWrite ?? null });
}

it('a poll includes the last entry that the member has applied', () => {
  const known = new KnownEntries();
  report(known, 'a', { from: 1, to: 5, term: 2 });
  expect(known.knownOf('a').logEnd).toEqual({ index: 5, term: 2 });
  expect(known.knownOf('b').logEnd).toBeNull();
});

it('the list keeps its array identity until an entry is added', () => {
  const known = new KnownEntries();
  report(known, 'a', { from: 1, to: 3 });
  const { list } = known;
  report(known, 'b', { from: 1, to: 3 });
  expect(known.list).toBe(list);
});

it('the page keeps an entry that was overwritten, because other logs may still have it', () => {
  const known = new KnownEntries();
  report(known, 'a', { from: 4, to: 4 });
  report(known, 'a', { from: 4, to: 4, term: 2 });
  expect(known.list.map(({ term }) => term)).toEqual([1, 2]);
});

it('a busy log uses bounded memory, and does not evict a lagging log’s entries', () => {
  const known = new KnownEntries();
  report(known, 'behind', { from: 1, to: 3 });
  for (let turn = 1; turn <= 40; turn += 1)
    report(known, 'busy', { from: turn * 1000 - 15, to: turn * 1000 });
  expect(known.list).toHaveLength(3 + 256);
  expect(known.list.slice(0, 3).map(({ index }) => index)).toEqual([1, 2, 3]);
});

it('the last write is taken from the highest term among the remaining members', () => {
  const known = new KnownEntries();
  report(known, 'deposed', { from: 9, to: 9, lastWrite: { index: 9, term: 1, key: 'old' } });
  report(known, 'leader', { from: 6, to: 6, term: 2, lastWrite: { index: 6, term: 2, key: 'new' } });
  expect(known.knownOf('deposed').lastWrite?.key).toBe('new');
  known.forget('leader');
  expect(known.knownOf('deposed').lastWrite?.key).toBe('old');
});

describe('an entry that was reported before it was applied', () => {
  const swap: BriefEntry = {
    index: 5,
    term: 1,
    kind: 'transaction',
    data: [{ op: 'SET', key: 'x', val: '1' }],
  };
  const take = (
    known: KnownEntries,
    member: string,
    appliedIndex: number,
    entries: BriefEntry[],
    term = 1,
  ): void => {
    const log = { ...liveNode('A').detail.log, last: 100, appliedIndex, terms: [[1, term] as const] };
    known.take(member, log, { entries, lastWrite: null });
  };

  it('is forgotten if a burst of entries hides its effect, until another member reports it', () => {
    const known = new KnownEntries();
    take(known, 'a', 4, [swap]);
    take(known, 'b', 4, []);
    expect(known.list).toEqual([swap]);
    take(known, 'a', 5, []);
    expect(known.list).toEqual([]);
    take(known, 'b', 5, [swap]);
    expect(known.list).toEqual([swap]);
  });

  it.each([
    ['a member has reported its effect', swap, [swap], 1],
    ['another entry was applied in its place', swap, [], 2],
    ['it is no write', { ...swap, kind: 'noop', data: null }, [], 1],
    ['it ends a test’s run', { ...swap, run: { by: 'test', from: 2 } } satisfies BriefEntry, [], 1],
  ])('is kept if %s', (_, entry, reported, term) => {
    const known = new KnownEntries();
    take(known, 'a', 4, [entry]);
    take(known, 'a', 5, reported, term);
    take(known, 'b', 100, [], term);
    expect(known.list).toEqual([entry]);
  });

  it('is kept while a lagging member reports it', () => {
    const known = new KnownEntries();
    take(known, 'a', 5, []);
    take(known, 'behind', 4, [swap]);
    take(known, 'a', 100, []);
    expect(known.list).toEqual([swap]);
  });
});
