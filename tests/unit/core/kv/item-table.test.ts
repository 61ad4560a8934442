import fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { concatenate, DecodeError, encoded, Reader, Writer } from '../../../../src/core/common/bytes.ts';
import { ItemTable, type TableView } from '../../../../src/core/kv/item-table.ts';
import { entryBytes, type Item } from '../../../../src/core/kv/item.ts';
import { ArrivingItems, itemChunks } from '../../../../src/core/kv/chunks.ts';
import { OrderedKeys } from '../../../../src/core/kv/ordered-keys.ts';
import { RecordBlock } from '../../../../src/core/kv/record-block.ts';

const ALL = { from: '', to: null, limit: Number.POSITIVE_INFINITY, isReversed: false };

const itemOf = (value: string, modified = 1): Item => ({ value, created: 1, modified, version: 2, owner: 0 });

function chunksOf(view: TableView, hasRevisions = true): Uint8Array[] {
  return [...itemChunks(new Writer(), view, hasRevisions, 16_384)];
}

/** The items as every release has them in a snapshot. */
function bytesOf(items: ReadonlyMap<string, Item>, hasRevisions = true): Uint8Array {
  return encoded((writer) => {
    writer.integer(items.size);
    for (const [key, { value, created, modified, version, owner }] of items) {
      writer.text(key);
      writer.text(value);
      if (hasRevisions) for (const number of [created, modified, version, owner]) writer.integer(number);
    }
  });
}

function tableOf(bytes: Uint8Array, hasRevisions = true): ItemTable {
  const arriving = new ArrivingItems(hasRevisions);
  arriving.read(new Reader(bytes));
  expect(arriving.isComplete).toBe(true);
  return arriving.items;
}

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

describe('the item table', () => {
  /** Sets or deletes neighbouring keys, except each `spared`th. 500 characters lie at the limit of small records. */
  const step = fc.record({
    from: fc.nat(600),
    count: fc.nat(400),
    spared: fc.constantFrom(2, 7, 50, 1000),
    length: fc.constantFrom(null, null, null, 0, 3, 20, 497, 700),
    letter: fc.constantFrom('x', 'ü'),
    isViewed: fc.boolean(),
  });

  it('behaves like a Map, and each view keeps the contents from when it was created', () => {
    fc.assert(
      fc.property(fc.array(step, { minLength: 4, maxLength: 16 }), (steps) => {
        const table = new ItemTable();
        const model = new Map<string, Item>();
        const views: [TableView, Uint8Array][] = [];
        let revision = 0;
        for (const { from, count, spared, length, letter, isViewed } of steps) {
          for (let at = from; at < from + count; at += 1) {
            if (at % spared === 0) continue;
            revision += 1;
            for (const map of [table, model])
              if (length === null) map.delete(`key ${at}`);
              else map.set(`key ${at}`, itemOf(letter.repeat(length + (at % 3)), revision));
          }
          if (isViewed) views.push([table.view(), bytesOf(model)]);
        }
        for (const [view, bytes] of views) expect(hex(concatenate(chunksOf(view)))).toBe(hex(bytes));
        const keys = Array.from({ length: 1000 }, (_, at) => `key ${at}`);
        expect(keys.map((key) => table.get(key))).toEqual(keys.map((key) => model.get(key)));
        expect(table.range(ALL).map(([key]) => key)).toEqual([...model.keys()].sort());
        expect([...table.view().entries()]).toEqual([...model].map(([key, { value }]) => [key, value]));
        expect(table.bytes).toBe(
          [...model].reduce((sum, [key, { value }]) => sum + entryBytes(key, value), 0),
        );
        // A restored table has other blocks, but the same chunks.
        expect(chunksOf(tableOf(bytesOf(model)).view()).map(hex)).toEqual(chunksOf(table.view()).map(hex));
      }),
      { numRuns: 60 },
    );
  });

  it('copies only the modified block when it is written to after creating a view', () => {
    const table = new ItemTable();
    for (let at = 0; at < 2000; at += 1) table.set(`key ${at}`, itemOf('old'));
    const before = table.view().blocks;
    table.set('key 1000', itemOf('new'));
    expect(before).toHaveLength(16);
    expect(table.view().blocks.filter((block) => !before.includes(block))).toHaveLength(1);
  });

  it('does not grow when keys are repeatedly added and deleted', () => {
    const table = new ItemTable();
    for (let at = 0; at < 20_000; at += 1) {
      table.set(`job ${at}`, itemOf('waits'));
      if (at % 1000 !== 0) table.delete(`job ${at}`);
    }
    expect([table.size, table.view().blocks.length]).toEqual([20, 1]);
  });

  it('keeps its buffer while a value grows and shrinks', () => {
    const block = new RecordBlock(0);
    const buffers = new Set<ArrayBufferLike>();
    for (let at = 0; at < 100; at += 1) {
      block.put(0, new Uint8Array([40, 30, 25][at % 3] ?? 0), false);
      buffers.add(block.record(0).buffer);
    }
    expect(buffers.size).toBe(1);
  });

  it('gives written and restored items the same revisions at the first cluster version', () => {
    const model = new Map([['a', itemOf('1', 3)]]).set('b', itemOf('2'.repeat(900), 4));
    const written = new ItemTable();
    for (const [key, item] of model) written.set(key, item);
    const first = concatenate(chunksOf(written.view(), false));
    expect(first).toEqual(bytesOf(model, false));
    for (const [key, item] of model) model.set(key, { ...item, created: 9, modified: 9, version: 1 });
    model.set('c', itemOf('3', 10));
    for (const table of [written, tableOf(first, false)]) {
      table.startRevisionsAt(9);
      table.set('c', itemOf('3', 10));
      expect(table.range(ALL)).toEqual([...model]);
      expect(concatenate(chunksOf(table.view()))).toEqual(bytesOf(model));
    }
  });

  it.each([5, 1003])('rejects a snapshot with a value of %i bytes that is not UTF-8', (length) => {
    const sound = bytesOf(new Map([['k', itemOf('x'.repeat(length))]]));
    const start = sound.indexOf('x'.charCodeAt(0));
    for (let at = start; at < start + length; at += 1)
      expect(() => tableOf(sound.with(at, 0xff))).toThrow(new DecodeError('a text is not UTF-8'));
  });

  it('retains a snapshot chunk in memory only if one value fills much of it', () => {
    const bytes = bytesOf(new Map([['a', itemOf('x'.repeat(60_000))]]).set('b', itemOf('x'.repeat(2000))));
    const [block] = tableOf(bytes).view().blocks;
    expect([0, 1].map((slot) => block?.record(slot).buffer === bytes.buffer)).toEqual([true, false]);
  });
});

describe.each([100, 3000, 5000, 7500, 20_000])('chunks of 16 KB with values of %i bytes', (length) => {
  it.each(['', '/body'])(
    'mostly stay unchanged when the first key is deleted, if keys end with a number and "%s"',
    (end) => {
      const table = new ItemTable();
      for (let at = 0; at < 2e6 / length; at += 1)
        table.set(`page/${10_000 + at}${end}`, itemOf('x'.repeat(length)));
      const before = new Set(chunksOf(table.view()).map(hex));
      table.delete(`page/10000${end}`);
      expect(before.size).toBeGreaterThan(80);
      expect(chunksOf(table.view()).filter((chunk) => !before.has(hex(chunk))).length).toBeLessThan(10);
    },
  );
});

it('listing a folder’s keys does not scan every key in its subfolders', () => {
  const table = new ItemTable();
  const deeper = Array.from({ length: 50 }, (_, at) => `a/deep/${at}`);
  for (const key of ['a', 'a/1', ...deeper, 'a/deep0', 'a0']) table.set(key, itemOf(''));
  const seek = vi.spyOn(OrderedKeys.prototype, 'upwards');
  expect(table.keysIn('a/')).toEqual(['a/1', 'a/deep0']);
  expect(seek).toHaveBeenCalledTimes(4);
  seek.mockRestore();
});
