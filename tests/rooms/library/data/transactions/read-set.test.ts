import fc from 'fast-check';
import { expect, it } from 'vitest';
import {
  WriteOverlay,
  type Write,
} from '../../../../../src/rooms/library/data/transactions/write-overlay.ts';
import { ReadSet } from '../../../../../src/rooms/library/data/transactions/read-set.ts';
import { NotYetError, RANGE_VERSION } from '../../../../../src/core/common/cluster-version.ts';
import {
  checkTransaction,
  encodeTransaction,
  type Instruction,
} from '../../../../../src/core/kv/instruction.ts';
import { KeyValueMachine } from '../../../../../src/core/kv/machine.ts';
import type { KeyRange } from '../../../../../src/core/kv/range.ts';
import { RESERVED } from '../../../../../src/core/kv/reserved.ts';
import { decodeResult } from '../../../../../src/core/kv/transaction.ts';
import { itemView } from '../../../../../src/node/contract/item-view.ts';
import { entryAt } from '../../../../support/entry-context.ts';

const KEYS = ['a', 'a\0', 'ab', 'b', 'c', '😀', `${RESERVED}x`, '\uffff\uffff'];
const writes = fc.array(
  fc.record({
    op: fc.constant('SET' as const),
    key: fc.constantFrom(...KEYS),
    val: fc.constantFrom('1', '2', null),
  }),
  { maxLength: 6 },
);
const bound = fc.constantFrom('', 'a', 'a\0', 'b', 'bb', '\ud83d', '\uffff');
const ranges = fc.record({
  from: bound,
  to: fc.option(bound),
  limit: fc.integer({ min: 1, max: 8 }),
  isReversed: fc.boolean(),
});

function createStore(clusterVersion = RANGE_VERSION) {
  const machine = new KeyValueMachine();
  machine.upgrade(1, clusterVersion, 1);
  const apply = (instructions: readonly Instruction[]) =>
    decodeResult(
      machine.apply(encodeTransaction(instructions), entryAt(machine.revision + 1, clusterVersion)),
    ).applied;
  const range = (of: KeyRange) => machine.range(of).map(([key, item]) => itemView(key, item, true));
  return { machine, apply, range };
}

const contentOf = (items: readonly { key: string; value: string }[]) =>
  items.map(({ key, value }) => [key, value]);
const byKey = (list: readonly Write[]) => new Map(list.map((write) => [write.key, write]));

it('a range read’s conditions pass after in-flight writes, and fail if another write changes the result', async () => {
  await fc.assert(
    fc.asyncProperty(writes, writes, writes, writes, ranges, async (stored, inFlight, own, others, range) => {
      const store = createStore();
      for (const write of stored) store.apply([write]);
      const reads = new ReadSet(
        { item: () => expect.unreachable(), range: (range) => Promise.resolve(store.range(range)) },
        byKey(inFlight),
      );
      const seen = contentOf(await new WriteOverlay(reads, byKey(own)).range(range));
      store.apply(inFlight);
      expect(store.apply(reads.conditions)).toBe(true);
      store.apply(others);
      const holds = store.apply([...reads.conditions, ...own]);
      if (holds) expect(contentOf(store.range(range))).toEqual(seen);
      if (others.every(({ key }) => key < range.from || key.startsWith(RESERVED))) expect(holds).toBe(true);
    }),
    { numRuns: 3000 },
  );
});

it('a range that has reached its limit does not depend on the keys beyond it', async () => {
  for (const [isReversed, beyond] of [
    [false, 'b\0'],
    [true, 'a'],
  ] as const) {
    const store = createStore();
    store.apply([{ op: 'SET', key: 'b', val: '' }]);
    const reads = new ReadSet({
      item: () => expect.unreachable(),
      range: (range) => Promise.resolve(store.range(range)),
    });
    await reads.range({ from: '', to: null, limit: 1, isReversed });
    store.apply([{ op: 'SET', key: beyond, val: '' }]);
    expect(store.apply(reads.conditions)).toBe(true);
    expect(store.apply([{ op: 'SET', key: 'b', val: '' }, ...reads.conditions])).toBe(false);
  }
});

it('a 0.2.0 cluster does not support range conditions, and deletes reserved keys along with other keys', () => {
  const condition = { op: 'ASSERT_RANGE', key: '', from: '', to: null, count: 0, revision: 0 } as const;
  expect(() => checkTransaction(encodeTransaction([condition]), RANGE_VERSION - 1)).toThrow(NotYetError);
  const sizes = [RANGE_VERSION - 1, RANGE_VERSION].map((version) => {
    const { apply, machine } = createStore(version);
    apply([{ op: 'SET', key: `${RESERVED}x`, val: '' }]);
    apply([{ op: 'DELETE_PREFIX', key: '' }]);
    return machine.size;
  });
  expect(sizes).toEqual([0, 1]);
});

it('reading a key twice returns the same item and adds one condition, even if the replica changes', async () => {
  let revision = 0;
  const item = (key: string) =>
    Promise.resolve({ key, value: 'x', revision: (revision += 1), createdRevision: 1, version: 1 });
  const reads = new ReadSet({ item, range: () => Promise.resolve([]) });
  expect(await reads.item('a')).toEqual(await reads.item('a'));
  expect(reads.conditions).toEqual([{ op: 'ASSERT_REVISION', key: 'a', revision: 1 }]);
});
