import { describe, expect, it } from 'vitest';
import { concatenate, encoded, Reader, Writer } from '../../../../src/core/common/bytes.ts';
import { KeyValueMachine } from '../../../../src/core/kv/machine.ts';
import { ArrivingItems } from '../../../../src/core/kv/chunks.ts';
import { FIRST_CLUSTER_VERSION, CLUSTER_VERSION } from '../../../../src/core/common/cluster-version.ts';
import { crc32 } from '../../../../src/core/raft/checksum.ts';
import { ChunkedRestoring } from '../../../../src/core/session/restoring.ts';
import { entryAt } from '../../../support/entry-context.ts';

/** `raisedAt`: so many keys are written before the cluster has revisions. */
function machineOf(count: number, valueBytes: (at: number) => number, raisedAt = 0): KeyValueMachine {
  const machine = new KeyValueMachine();
  for (let at = 0; at < count; at += 1) {
    if (at === raisedAt) machine.upgrade(FIRST_CLUSTER_VERSION, CLUSTER_VERSION, 2 * at + 1);
    const val = `${at}`.padEnd(valueBytes(at), '.');
    machine.transact([{ op: 'SET', key: `key ${at}`, val }], entryAt(2 * at + 2));
  }
  return machine;
}

const chunksOf = (machine: KeyValueMachine, chunkBytes: number, clusterVersion = CLUSTER_VERSION) => [
  ...machine.capture(new Writer(), clusterVersion, chunkBytes),
];

function restored(chunks: readonly Uint8Array[], clusterVersion: number): KeyValueMachine {
  const machine = new KeyValueMachine();
  const restoring = new ChunkedRestoring(() => machine.restoring(clusterVersion));
  for (const chunk of chunks) restoring.add(chunk);
  restoring.finish();
  return machine;
}

describe('snapshot chunks', () => {
  it.each([
    ['small values', 6000, 20, 32_768],
    ['small values and a small target', 600, 20, 200],
    ['large values', 200, 6000, 32_768],
  ])(
    'with %s are close to the target size, and deleting a key changes few of them',
    (_, count, valueBytes, chunkBytes) => {
      const machine = machineOf(count, () => valueBytes);
      const items = chunksOf(machine, chunkBytes).slice(1, -1);
      const sizes = items.slice(0, -1).map(({ length }) => length);
      const mean = sizes.reduce((sum, size) => sum + size) / sizes.length;
      expect(mean / chunkBytes).toBeGreaterThan(0.6);
      expect(mean / chunkBytes).toBeLessThan(1.1);
      expect(Math.max(...sizes)).toBeLessThan(2 * chunkBytes + valueBytes + 30);
      if (valueBytes < 100) expect(Math.min(...sizes)).toBeGreaterThanOrEqual(chunkBytes / 2);
      else expect(Math.min(...sizes)).toBeLessThan(chunkBytes / 2);

      machine.transact([{ op: 'SET', key: 'key 3', val: null }], entryAt(1e6));
      const known = new Set(items.map((chunk) => crc32(chunk)));
      const changed = chunksOf(machine, chunkBytes).filter((chunk) => !known.has(crc32(chunk)));
      expect(changed.length).toBeLessThanOrEqual(5);
    },
  );

  it('end at the same keys as in earlier releases, so stored chunks stay in use', () => {
    const machine = machineOf(400, (at) => (at % 9 === 0 ? 1100 + 7 * at : at % 50));
    expect(
      chunksOf(machine, 8192)
        .map(({ length }) => length)
        .join(),
    ).toMatchInlineSnapshot(
      `"2,4130,3015,17829,2290,4985,4981,5265,5923,8628,15835,6905,7151,7185,7725,20029,4529,125674"`,
    );
  });

  it.each([
    ['without revisions', Infinity, FIRST_CLUSTER_VERSION],
    ['with keys written before revisions were enabled', 300, CLUSTER_VERSION],
    ['with revisions', 0, CLUSTER_VERSION],
  ])('%s restore the same keys at any chunk size', (_, raisedAt, clusterVersion) => {
    const machine = machineOf(700, (at) => (at % 100 === 0 ? 3000 : 5), raisedAt);
    const whole = concatenate(chunksOf(machine, 1e9, clusterVersion));
    for (const chunkBytes of [100, 5000, 1e9]) {
      const chunks = chunksOf(machine, chunkBytes, clusterVersion);
      expect(chunks.every(({ length }) => length > 0)).toBe(true);
      expect(crc32(concatenate(chunks))).toBe(crc32(whole));
      const copy = restored(chunks, clusterVersion);
      expect([copy.size, [...copy.owners()]]).toEqual([700, []]);
      const before = clusterVersion === FIRST_CLUSTER_VERSION ? { created: 0, modified: 0, version: 0 } : {};
      for (const key of ['key 0', 'key 299', 'key 699'])
        expect(copy.item(key)).toEqual({ ...machine.item(key), ...before });
    }
  });
});

describe('items restored from a snapshot', () => {
  it('are limited to thirty million', () => {
    const read = (count: number) => () =>
      new ArrivingItems(true).read(new Reader(encoded((writer) => writer.integer(count))));
    expect(read(30_000_000)).not.toThrow();
    expect(read(30_000_001)).toThrow('the limit is 30000000');
  });

  it('reference their chunk if they fill much of it, and are copied otherwise', () => {
    const chunks = chunksOf(
      machineOf(2, (at) => (at === 0 ? 9000 : 2000)),
      1e9,
    );
    const machine = restored(chunks, CLUSTER_VERSION);
    for (const chunk of chunks) chunk.set(chunk.map((byte) => (byte === 46 ? 33 : byte)));
    expect([machine.get('key 0')?.at(-1), machine.get('key 1')?.at(-1)]).toEqual(['!', '.']);
  });
});

describe('restoring from chunks', () => {
  it('retries a long header only when the buffered bytes have doubled, then streams the items', () => {
    const attempts: number[] = [];
    const reads: number[] = [];
    const restoring = new ChunkedRestoring((reader) => {
      attempts.push(reader.rest.length);
      for (let left = 100; left > 0; left -= 1) reader.byte();
      const read = (rest: Reader): void => {
        reads.push(rest.rest.length);
        while (!rest.isAtEnd) rest.byte();
      };
      return { read, finish: read };
    });
    for (let left = 18; left > 0; left -= 1) restoring.add(new Uint8Array(10));
    restoring.finish();
    expect([attempts, reads]).toEqual([
      [10, 20, 40, 80, 160],
      [60, 10, 10, 0],
    ]);
  });

  it('rejects a snapshot without a header', () => {
    expect(() => restored([], CLUSTER_VERSION)).toThrow('lacks its start');
  });
});
