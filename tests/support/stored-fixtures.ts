import { KeyValueMachine } from '../../src/core/kv/machine.ts';
import { SessionMachine } from '../../src/core/session/machine.ts';
import { applyEntry } from '../../src/node/driver/state-machine.ts';
import { wholeSnapshot } from '../../src/node/storage/extent.ts';
import type { Storage, StoreIdentity } from '../../src/node/storage/storage.ts';
import type firstDatabase from '../fixtures/0.0.1/indexeddb.json';

const memberOf = (commit: string): StoreIdentity => ({
  clusterId: `cluster-of-${commit}`,
  memberId: `member-of-${commit}`,
});

/** The member whose storage is in each folder of tests/fixtures. Checksums cover these ids, so they cannot be renamed. */
export const FIXTURE_MEMBERS = {
  '0.0.1': memberOf('dc71417'),
  'opfs-log-2': memberOf('2ed3fa9'),
};

/** The content of the storage in tests/fixtures/0.0.1, as `stateOf` returns it. */
export const WRITTEN = {
  values: {
    ...Object.fromEntries([2, 3, 4, 5, 6, 7, 8].map((n) => [`before/${n}`, `value ${n}`])),
    ...Object.fromEntries([1, 2, 3, 4].map((n) => [`after/${n}`, `значение ${n}`])),
  },
  registers: { r: 'register' },
  replica: { ready: 1, sealed: 0 },
  lastIndex: 16,
};

/** Everything that a node finds in this storage. */
export async function stateOf(storage: Storage): Promise<typeof WRITTEN> {
  const { snapshot, entries } = await storage.load();
  const { registers, state: replica } = await storage.loadRegisters();
  const machine = new KeyValueMachine();
  const sessions = new SessionMachine(machine);
  if (snapshot !== null) sessions.restore(wholeSnapshot(snapshot).data);
  for (const entry of entries) if (entry.index > (snapshot?.metadata.index ?? 0)) applyEntry(sessions, entry);
  return {
    values: Object.fromEntries(machine.entries()),
    registers: { r: registers.find(({ key }) => key === 'r')?.value ?? '' },
    replica,
    lastIndex: entries.at(-1)?.index ?? 0,
  };
}

/** Creates the database anew, record by record. */
export async function restoreDatabase({ name, version, stores }: typeof firstDatabase): Promise<void> {
  const request = indexedDB.open(name, version);
  await new Promise<void>((resolve, reject) => {
    request.onupgradeneeded = () => {
      for (const [store, records] of Object.entries(stores)) {
        const created = request.result.createObjectStore(store);
        for (const { key, value } of records) created.put(revived(value), key);
      }
    };
    request.onsuccess = () => resolve();
    request.onerror = () => reject(request.error ?? new Error('no reason'));
  });
  request.result.close();
}

function revived(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if ('base64' in value) return Uint8Array.from(atob(String(value.base64)), (letter) => letter.charCodeAt(0));
  return Object.fromEntries(Object.entries(value).map(([key, held]) => [key, revived(held)]));
}
