/** The areas of mutation testing: names for the code to edit. */

/** Folders, whole files, or only the declarations of a file whose names match. */
export type Area = readonly (string | readonly [string, RegExp])[];

/** The default areas. Each is a folder of `src`. */
export const LAYERS = [
  'core',
  'base',
  'runtime',
  'storage',
  'transport',
  'node',
  'cluster',
  'actions',
  'testing',
];

const data = (...names: string[]): string[] => names.map((name) => `src/cluster/data/${name}.ts`);

export const AREAS: Readonly<Record<string, Area>> = {
  ...Object.fromEntries(LAYERS.map((layer) => [layer, [`src/${layer}`]])),
  locks: [
    'src/core/kv/locks.ts',
    'src/runtime/calls/held-locks.ts',
    ['src/node/operations/subscriptions.ts', /^(handle|#onLock)$/],
    ...data('locks/locks', 'locks/lock-request', 'locks/lock-arguments'),
  ],
  watches: [
    'src/core/kv/history.ts',
    'src/node/operations/watches.ts',
    ['src/node/operations/subscriptions.ts', /^#watch$/],
    ['src/cluster/data/writes/shared-data.ts', /^(watch|open|scopeOf|#feed)$/],
    ...data('reads/watch', 'reads/watch-formats'),
  ],
  leases: [
    'src/runtime/session/lease.ts',
    'src/runtime/session/expiry.ts',
    'src/core/kv/owner-index.ts',
    ...data('locks/lease-guard'),
  ],
  snapshots: [
    'src/core/kv/chunks.ts',
    'src/core/session/restoring.ts',
    'src/core/raft/snapshots.ts',
    'src/core/raft/snapshot-sender.ts',
    'src/core/raft/snapshot-receiver.ts',
    'src/runtime/driver/snapshot-taker.ts',
    'src/runtime/driver/snapshot-decoder.ts',
    'src/runtime/driver/snapshot-receiver.ts',
    ['src/runtime/driver/driver.ts', /^(#sendChunk|snapshotDeps)$/],
    'src/storage/common/chunks.ts',
    ['src/storage/wal/log.ts', /^(stage|discard|read|#readChunk|snapshotOf)$/],
    'src/node/replica/load-state.ts',
  ],
};
