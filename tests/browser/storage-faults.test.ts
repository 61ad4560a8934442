import { afterEach, beforeEach, vi } from 'vitest';
import { openIndexedDbStorage } from '../../src/node/storage/indexeddb/indexeddb.ts';
import { storageFaults, type FaultyDisk } from '../contracts/storage-faults-suite.ts';
import { gateCount } from '../support/gate-sample.ts';

type Method = (this: unknown, ...args: unknown[]) => unknown;

let onStep: (() => void) | null = null;

function intercept(prototype: object, name: string): void {
  const methods = prototype as Record<string, Method>;
  const original = methods[name];
  vi.spyOn(methods, name).mockImplementation(function (this: unknown, ...args) {
    onStep?.();
    return original?.apply(this, args);
  });
}

beforeEach(() => {
  intercept(IDBObjectStore.prototype, 'put');
  intercept(IDBObjectStore.prototype, 'delete');
  intercept(IDBTransaction.prototype, 'commit');
});
afterEach(() => vi.restoreAllMocks());

const disk: FaultyDisk = (step) => {
  onStep = step;
  const identity = { clusterId: 'cluster-of-faults', memberId: crypto.randomUUID() };
  const onLost = (error: Error): never => {
    throw error;
  };
  let openings = 0;
  const open = () => {
    openings += 1;
    return openIndexedDbStorage(identity, onLost, openings > 1);
  };
  return { open, inspect: open };
};

storageFaults('IndexedDB', disk, gateCount(2, 6));
