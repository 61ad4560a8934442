import fc from 'fast-check';
import { expect, test } from 'vitest';
import { BatchReader } from '../../../../src/rooms/library/actions/executor/batch-reader.ts';
import { PAGE_LIMITS } from '../../../../src/rooms/library/platform.ts';
import { isWithin, rangeOfPrefix, type KeyRange } from '../../../../src/core/kv/range.ts';

/** Each read of the worker takes `tripMs`. */
function readerOf(keys: readonly string[], tripMs = 30, value = 'x') {
  const items = keys.toSorted().map((key) => ({ key, value, revision: 1, createdRevision: 1, version: 1 }));
  const time = { now: 0 };
  const asked: (readonly string[] | KeyRange)[] = [];
  const find = (of: readonly string[] | KeyRange) => {
    if (!('from' in of)) return items.filter(({ key }) => of.includes(key));
    const within = items.filter(({ key }) => isWithin(of, key));
    let chars = 0;
    const fits = (item: (typeof items)[number]) => {
      const before = chars;
      chars += item.key.length + item.value.length;
      return before < (of.maxChars ?? Infinity);
    };
    return (of.isReversed ? within.reverse() : within).slice(0, of.limit).filter(fits);
  };
  const read = async (of: readonly string[] | KeyRange) => {
    asked.push(of);
    const doneAt = time.now + tripMs;
    await new Promise((resolve) => setImmediate(resolve));
    time.now = doneAt;
    return find(of);
  };
  return {
    reader: new BatchReader({ read, limits: PAGE_LIMITS, clock: { now: () => time.now } } as never),
    asked,
    find,
  };
}

const idsOf = (count: number) => Array.from({ length: count }, (_, at) => `guest-${(at * 7919) % 10_007}`);

async function answerAll(reader: BatchReader, ids: readonly string[]) {
  for (const id of ids) {
    reader.beginAction();
    await reader.item('round');
    expect(await reader.item(`players/${id}`)).toMatchObject({ key: `players/${id}` });
    expect(await reader.range(rangeOfPrefix(`answers/${id}/`))).toEqual([]);
  }
}

test('on a busy page, 200 actions on separate keys need as many round trips as two actions', async () => {
  const ids = idsOf(200);
  const { reader } = readerOf(ids.map((id) => `players/${id}`));
  await answerAll(reader, ids);
  expect(reader).toMatchObject({ trips: 5, waitedMs: 150, isReading: false });
});

const padded = Array.from({ length: 5000 }, (_, at) => `p/${String(at).padStart(4, '0')}`);
const unrelated = Array.from({ length: 200 }, (_, at) => String.fromCharCode(0x100 + at));

test.each([
  ['without a common prefix', unrelated, unrelated],
  ['out of 5,000 in ascending order', padded, padded.filter((_, at) => at % 25 === 0)],
  ['out of 5,000 in descending order', padded, padded.filter((_, at) => at % 25 === 0).reverse()],
  ['scattered among 5,000', idsOf(5000), idsOf(200)],
])('one action reads 200 keys %s in a few round trips', async (_, stored, wanted) => {
  const { reader } = readerOf(stored);
  for (const key of wanted) expect(await reader.item(key)).toMatchObject({ key });
  expect(reader.trips).toBeLessThan(25);
});

test('on an idle page, a batch does not prefetch', async () => {
  const ids = idsOf(5);
  const { reader, asked } = readerOf(
    ids.map((id) => `players/${id}`),
    0.1,
  );
  await answerAll(reader, ids);
  expect(asked).toHaveLength(11);
});

test('keys requested together are fetched in one read', async () => {
  const { reader, asked } = readerOf(['a']);
  const found = await Promise.all(['a', 'b', 'a'].map((key) => reader.item(key)));
  expect([found.map((item) => item?.key), asked]).toEqual([['a', undefined, 'a'], [['a', 'b']]]);
});

test.each([
  [1100, 1],
  [20, 60_000],
])(
  'a batch finds all %i keys with %i-character values, although they exceed the prefetch limit',
  async (count, chars) => {
    const ids = idsOf(count);
    const { reader } = readerOf(
      ids.map((id) => `players/${id}`),
      30,
      'x'.repeat(chars),
    );
    await answerAll(reader, ids);
    expect(reader.trips).toBeGreaterThan(5);
  },
);

test('random key and range reads match the worker’s data', async () => {
  const key = fc.string({ unit: fc.constantFrom('a', 'b', '/'), minLength: 1, maxLength: 4 });
  const range = fc.record({
    from: key,
    to: fc.option(key),
    limit: fc.integer({ min: 1, max: 9 }),
    isReversed: fc.boolean(),
  });
  const actions = fc.array(fc.array(fc.oneof(key, key, range), { maxLength: 12 }), { minLength: 8 });
  const check = async (keys: string[], all: (string | KeyRange)[][], chars: number) => {
    const { reader, find } = readerOf(keys, 30, 'x'.repeat(chars));
    for (const reads of all) {
      reader.beginAction();
      for (const of of reads)
        if (typeof of === 'string') expect(await reader.item(of)).toBe(find([of])[0]);
        else
          expect((await reader.range(of)).map((item) => item.key)).toEqual(find(of).map((item) => item.key));
    }
  };
  const keys = fc.uniqueArray(key, { minLength: 20, maxLength: 40 });
  await fc.assert(fc.asyncProperty(keys, actions, fc.constantFrom(1, 100_000), check), { seed: 1 });
});

test('a failed read rejects, and marks the reader as failed', async () => {
  const read = () => Promise.reject(new Error('Gone.'));
  const reader = new BatchReader({ read, clock: { now: () => 0 } } as never);
  await expect(reader.item('a')).rejects.toThrow('Gone.');
  expect(reader).toMatchObject({ hasFailed: true, isReading: false });
});
