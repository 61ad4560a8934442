import { expect, it } from 'vitest';
import type { LogSummary } from '../../../../src/lab/node/contract.ts';
import { KnownEntries } from '../../../../src/lab/tabs/known-entries.ts';

/** A log whose entries up to 3 have term 1. */
function setUp(): {
  known: KnownEntries;
  reads: number[][];
  grow: (last: number, term?: number) => Promise<boolean>;
} {
  const reads: number[][] = [];
  let newestTerm = 1;
  const known = new KnownEntries((from, to) => {
    reads.push([from, to]);
    const indexes = Array.from({ length: to - from + 1 }, (_, at) => from + at);
    return Promise.resolve(
      indexes.map((index) => ({ index, term: index <= 3 ? 1 : newestTerm, kind: 'noop', data: null })),
    );
  });
  const grow = (last: number, term = 1): Promise<boolean> => {
    newestTerm = term;
    const terms: LogSummary['terms'] = [
      [1, 1],
      [4, term],
    ];
    return known.follow({
      first: 1,
      last,
      snapshotIndex: 0,
      commitIndex: 0,
      appliedIndex: 0,
      durableIndex: 0,
      terms,
    });
  };
  return { known, reads, grow };
}

it('the page reads each entry once, and nothing while the log is idle', async () => {
  const { reads, grow } = setUp();
  expect([await grow(3), await grow(3), await grow(5)]).toEqual([true, false, true]);
  expect(reads).toEqual([
    [1, 3],
    [4, 5],
  ]);
});

it('the page keeps an entry that was overwritten, because other logs may still have it', async () => {
  const { known, grow } = setUp();
  await grow(4);
  await grow(4, 2);
  expect(known.list.filter(({ index }) => index === 4).map(({ term }) => term)).toEqual([1, 2]);
});

it('a busy log costs a bounded read and bounded memory', async () => {
  const { known, reads, grow } = setUp();
  for (let turn = 1; turn <= 20; turn += 1) await grow(turn * 1000);
  expect([reads.at(-1), known.list.length]).toEqual([[19_977, 20_000], 256]);
});
