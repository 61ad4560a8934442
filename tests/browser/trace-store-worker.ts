import * as Comlink from 'comlink';
import type { MemberId } from '../../src/core/common/ids.ts';
import { deleteStoredTrace, openOpfsTrace } from '../../src/instruments/trace/log/opfs-store.ts';
import type { TraceChunk, TraceStore } from '../../src/instruments/trace/log/store.ts';

/** Only workers may open files for themselves. */
const CLUSTER = 'cluster-of-tests';
let store: TraceStore | null = null;

function opened(): TraceStore {
  if (store === null) throw new Error('open it first');
  return store;
}

async function fileOf(node: MemberId, name: string): Promise<FileSystemSyncAccessHandle> {
  const root = await navigator.storage.getDirectory();
  const traces = await root.getDirectoryHandle('tabraft-trace');
  const directory = await (await traces.getDirectoryHandle(CLUSTER)).getDirectoryHandle(node);
  return (await directory.getFileHandle(name)).createSyncAccessHandle();
}

const api = {
  async open(node: MemberId, maxBytes: number): Promise<void> {
    store = await openOpfsTrace(CLUSTER, node, maxBytes);
  },
  run: (): number => opened().run,
  append: (chunk: TraceChunk): void => opened().append(chunk),
  next: (after: number, skipsIdle?: boolean): TraceChunk | null => opened().next(after, skipsIdle),
  close: (): void => opened().close(),
  wipe: (node: MemberId): Promise<void> => deleteStoredTrace(CLUSTER, node),
  /** From now on files take one byte of what they are given, as on a disk that is full. */
  fillDisk(): void {
    const { prototype } = FileSystemSyncAccessHandle;
    const write = Object.getOwnPropertyDescriptor(prototype, 'write')?.value as typeof prototype.write;
    prototype.write = function (bytes, options) {
      return write.call(this, (bytes as Uint8Array<ArrayBuffer>).subarray(0, 1), options);
    };
  },
  /** From now on, a read of `length` bytes reads nothing. */
  failReads(length: number): void {
    const { prototype } = FileSystemSyncAccessHandle;
    const read = Object.getOwnPropertyDescriptor(prototype, 'read')?.value as typeof prototype.read;
    prototype.read = function (bytes, options) {
      return bytes.byteLength === length ? 0 : read.call(this, bytes, options);
    };
  },
  async damageHead(node: MemberId): Promise<void> {
    const head = await fileOf(node, 'head');
    head.write(new Uint8Array(8).fill(0xff), { at: 0 });
    head.close();
  },
  /** Writes a chunk with the bytes 1, 2, 3 and the last event 1, as releases up to 1.0.0 stored it. */
  async storeAsReleased(node: MemberId): Promise<void> {
    const file = await fileOf(node, '0');
    file.write(Uint8Array.of(0, 0, 0, 3, 0x3f, 0xf0, 0, 0, 0, 0, 0, 0, 1, 2, 3), { at: 0 });
    file.close();
  },
  /** As a process leaves it that is killed in the middle of a chunk. */
  async tear(node: MemberId): Promise<void> {
    const file = await fileOf(node, '0');
    // It says that a hundred bytes follow.
    file.write(Uint8Array.of(0, 0, 0, 100, 0, 0, 0, 0, 0, 0, 0, 0, 42), { at: file.getSize() });
    file.close();
  },
};

export type TraceStoreWorker = typeof api;
Comlink.expose(api);
