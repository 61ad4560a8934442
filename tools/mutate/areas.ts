/** The areas of mutation testing: names for the code to edit. */

/** Folders, whole files, or only the declarations of a file whose names match. */
export type Area = readonly (string | readonly [string, RegExp])[];

const ROOM_LAYERS = ['library', 'test-kits'];

/** The default areas. Each is a folder of `src` or `src/rooms`. */
export const LAYERS = ['core', 'shared', 'node', 'tab', ...ROOM_LAYERS];

const data = (...names: string[]): string[] => names.map((name) => `src/tab/data/${name}.ts`);

export const AREAS: Readonly<Record<string, Area>> = {
  ...Object.fromEntries(
    LAYERS.map((layer) => [layer, [`src/${ROOM_LAYERS.includes(layer) ? 'rooms/' : ''}${layer}`]]),
  ),
  base: ['src/shared/base'],
  runtime: ['src/node/driver', 'src/node/session', 'src/node/calls', 'src/node/round-trips'],
  storage: ['src/node/storage'],
  transport: ['src/node/transport'],
  cluster: ['src/tab', 'src/rooms/library'],
  actions: ['src/rooms/library/actions'],
  testing: ['src/rooms/test-kits'],
  locks: [
    'src/core/kv/locks.ts',
    'src/node/calls/held-locks.ts',
    ['src/node/operations/subscriptions.ts', /^(handle|#onLock)$/],
    ...data('locks/locks', 'locks/lock-request', 'locks/lock-arguments'),
  ],
  watches: [
    'src/core/kv/history.ts',
    'src/node/operations/watches.ts',
    ['src/node/operations/subscriptions.ts', /^#watch$/],
    ['src/tab/data/writes/shared-data.ts', /^(watch|open|scopeOf|#feed)$/],
    ...data('reads/watch', 'reads/watch-formats'),
  ],
  leases: [
    'src/node/session/lease.ts',
    'src/node/session/expiry.ts',
    'src/core/kv/owner-index.ts',
    ...data('locks/lease-guard'),
  ],
  snapshots: [
    'src/core/kv/chunks.ts',
    'src/core/session/restoring.ts',
    'src/core/raft/snapshots.ts',
    'src/core/raft/snapshot-sender.ts',
    'src/core/raft/snapshot-receiver.ts',
    'src/node/driver/snapshot-taker.ts',
    'src/node/driver/snapshot-decoder.ts',
    'src/node/driver/snapshot-receiver.ts',
    ['src/node/driver/driver.ts', /^(#sendChunk|snapshotDeps)$/],
    'src/node/storage/chunks.ts',
    ['src/node/storage/wal/log.ts', /^(stage|discard|read|#readChunk|snapshotOf)$/],
    'src/node/replica/load-state.ts',
  ],
};
