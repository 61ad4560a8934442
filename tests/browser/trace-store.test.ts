import * as Comlink from 'comlink';
import { afterEach, expect, it } from 'vitest';
import type { MemberId } from '../../src/core/common/ids.ts';
import { readStoredTrace } from '../../src/instruments/trace/log/opfs-store.ts';
import { traceStoreContract, type StoreUnderTest } from '../contracts/trace-store-suite.ts';
import type { TraceStoreWorker } from './trace-store-worker.ts';

const FIRST = { last: 1, bytes: Uint8Array.of(1, 2, 3) };
const SECOND = { last: 7, bytes: Uint8Array.of(7) };

const workers: Worker[] = [];
afterEach(() => {
  for (const worker of workers.splice(0)) worker.terminate();
});

let nextNode = 0;
const freshNode = (): MemberId => {
  nextNode += 1;
  return `member-of-traces-${Date.now()}-${nextNode}` as MemberId;
};

function spawn(): { readonly worker: Worker; readonly store: Comlink.Remote<TraceStoreWorker> } {
  const worker = new Worker(new URL('./trace-store-worker.ts', import.meta.url), { type: 'module' });
  workers.push(worker);
  return { worker, store: Comlink.wrap<TraceStoreWorker>(worker) };
}

async function open(node: MemberId, maxBytes: number): Promise<StoreUnderTest> {
  const { store } = spawn();
  await store.open(node, maxBytes);
  return store;
}

traceStoreContract('private file system', () => {
  const node = freshNode();
  return (maxBytes) => open(node, maxBytes);
});

it('a trace survives if its worker is killed without closing the files', async () => {
  const node = freshNode();
  const { worker, store } = spawn();
  await store.open(node, 100_000);
  await store.append(FIRST);
  worker.terminate();
  const again = await open(node, 100_000);
  expect([await again.run(), await again.next(0)]).toEqual([2, FIRST]);
});

it('a chunk that 1.0.0 stored is read, and is not taken for idle', async () => {
  const node = freshNode();
  const { store } = spawn();
  await store.open(node, 100_000);
  await store.close();
  await store.storeAsReleased(node);
  await store.open(node, 100_000);
  await store.append(SECOND);
  expect(await store.next(0, true)).toEqual(FIRST);
});

it('a trace of several megabytes is found again, by its next run and by the page', async () => {
  const node = freshNode();
  const { store } = spawn();
  await store.open(node, 3_000_000);
  // The 16th chunk's head straddles the end of the first megabyte, and the files have turned twice at the end.
  const length = 69_893;
  for (let last = 1; last <= 60; last += 1)
    await store.append({ last, bytes: new Uint8Array(length).fill(last), isIdle: last !== 59 });
  await store.close();
  const chunks = await readStoredTrace('cluster-of-tests', node);
  expect(chunks.map(({ last, bytes, isIdle }) => [last, bytes[0], bytes.length, isIdle])).toEqual(
    Array.from({ length: 39 }, (_, at) => [at + 22, at + 22, length, at + 22 !== 59]),
  );
  await store.open(node, 3_000_000);
  expect([(await store.next(0))?.last, (await store.next(0, true))?.last]).toEqual([22, 59]);
  await expect(readStoredTrace('cluster-of-tests', freshNode())).rejects.toThrow('only in memory');
});

it('an incomplete chunk at the end of a trace is discarded', async () => {
  const node = freshNode();
  const { store } = spawn();
  await store.open(node, 100_000);
  await store.append(FIRST);
  await store.close();
  await store.tear(node);
  await store.open(node, 100_000);
  await store.append(SECOND);
  expect(await store.next(0)).toEqual(FIRST);
  expect(await store.next(1)).toEqual(SECOND);
});

it('a chunk that does not fit on a full disk is not reported as stored', async () => {
  const node = freshNode();
  const { store } = spawn();
  await store.open(node, 100_000);
  await store.append(FIRST);
  await store.fillDisk();
  await expect(store.append(SECOND)).rejects.toThrow('no space left');
  expect([await store.next(0), await store.next(1)]).toEqual([FIRST, null]);
});

it('a chunk that the browser does not read is not returned as zeros', async () => {
  const { store } = spawn();
  await store.open(freshNode(), 100_000);
  await store.append(FIRST);
  await store.failReads(FIRST.bytes.length);
  await expect(store.next(0)).rejects.toThrow('returned 0 for a read of 3 bytes');
});

it.each([
  ['the run number', 9],
  ['the chunks', 15],
])(
  'a trace store does not open if the browser does not read %s, and keeps its content',
  async (_, length) => {
    const node = freshNode();
    const { store } = spawn();
    await store.open(node, 100_000);
    await store.append(FIRST);
    await store.close();
    await store.failReads(length);
    await expect(store.open(node, 100_000)).rejects.toThrow(`returned 0 for a read of ${length} bytes`);
    const again = await open(node, 100_000);
    expect(await again.run()).toBeGreaterThan(1);
    expect(await again.next(0)).toEqual(FIRST);
  },
);

it('a trace store that fails to open releases its files, so it can be wiped and recreated', async () => {
  const node = freshNode();
  const { store } = spawn();
  await store.open(node, 100_000);
  await store.append(FIRST);
  await store.close();
  await store.damageHead(node);
  await expect(store.open(node, 100_000)).rejects.toThrow('its head is damaged');
  await store.wipe(node);
  await store.open(node, 100_000);
  expect([await store.run(), await store.next(0)]).toEqual([1, null]);
});

it('wiping a node deletes its trace', async () => {
  const node = freshNode();
  const { store } = spawn();
  await store.open(node, 100_000);
  await store.append(FIRST);
  await store.close();
  await store.wipe(node);
  await store.wipe(node);
  await store.open(node, 100_000);
  expect([await store.run(), await store.next(0)]).toEqual([1, null]);
});
