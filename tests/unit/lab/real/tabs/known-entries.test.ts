import { expect, it } from 'vitest';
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
