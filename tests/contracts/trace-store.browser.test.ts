import * as Comlink from 'comlink';
import { afterEach, expect, it } from 'vitest';
import type { MemberId } from '../../src/core/common/ids.ts';
import { traceStoreContract, type StoreUnderTest } from './trace-store-suite.ts';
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
  ['the head of a chunk', 12],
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
