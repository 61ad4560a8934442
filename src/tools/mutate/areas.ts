/** The areas of mutation testing: the code to edit, and the checks that must notice an edit. */

/** One process. Test files run in the given order and share their modules, so they cannot use `vi.mock`. */
export type Check =
  | { readonly tests: readonly string[] }
  /** A source file to run, and its arguments. */
  | { readonly command: readonly [string, ...string[]] };

export interface Area {
  /** Whole files, or only the declarations whose names match. */
  readonly files: readonly (string | readonly [string, RegExp])[];
  /** The cheapest comes first. */
  readonly checks: readonly Check[];
}

const unit = (...names: string[]): string[] => names.map((name) => `tests/unit/${name}.test.ts`);
const simulator = (args: string): Check => ({ command: ['src/tools/cli/sim.ts', ...args.split(' ')] });

const data = (...names: string[]): string[] => names.map((name) => `src/cluster/data/${name}.ts`);

const SEEDS = [simulator('--algorithm tabs --seeds 5'), simulator('--algorithm coordination --seeds 3')];
const LOCK_CHECKS: readonly Check[] = [
  {
    tests: unit(
      'runtime/held-locks',
      'runtime/lease',
      'runtime/expiry',
      'cluster/data/locks',
      'cluster/data/lease-guard',
      'node/subscriptions',
      'core/kv/lock-table',
      'core/kv/coordination',
    ),
  },
  {
    tests: [
      'tests/contracts/locks.node.test.ts',
      ...unit('cluster/data/call-order', 'cluster/data/lock-faults'),
    ],
  },
  ...SEEDS,
];

export const AREAS: Readonly<Record<string, Area>> = {
  locks: {
    files: [
      'src/core/kv/locks.ts',
      'src/runtime/held-locks.ts',
      ['src/node/subscriptions.ts', /^(handle|#onLock)$/],
      ...data('locks', 'lock-request', 'lock-arguments'),
    ],
    checks: LOCK_CHECKS,
  },
  watches: {
    files: [
      'src/core/kv/history.ts',
      'src/node/watches.ts',
      ['src/node/subscriptions.ts', /^#watch$/],
      ['src/cluster/data/shared-data.ts', /^(watch|open|scopeOf|#feed)$/],
      ...data('watch', 'watch-formats'),
    ],
    checks: [
      {
        tests: unit(
          'cluster/data/watch-port',
          'node/watches',
          'node/subscriptions',
          'core/kv/history',
          'core/kv/coordination',
          'cluster/data/watch-calls',
          'cluster/data/watch',
        ),
      },
      ...SEEDS,
    ],
  },
  leases: {
    files: [
      'src/runtime/lease.ts',
      'src/runtime/expiry.ts',
      'src/core/kv/owner-index.ts',
      ...data('lease-guard'),
    ],
    checks: LOCK_CHECKS,
  },
  snapshots: {
    files: [
      'src/core/kv/pieces.ts',
      'src/core/session/restoring.ts',
      'src/core/raft/snapshots.ts',
      'src/core/raft/snapshot-sender.ts',
      'src/core/raft/snapshot-receiver.ts',
      'src/runtime/snapshot-taker.ts',
      'src/runtime/snapshot-receiver.ts',
      ['src/runtime/driver.ts', /^(#sendPart|snapshotDeps)$/],
      'src/storage/pieces.ts',
      ['src/storage/wal/log.ts', /^(stage|discard|read|#readPiece|snapshotOf)$/],
      'src/node/load-state.ts',
    ],
    checks: [
      {
        tests: [
          ...unit('storage/pieces', 'core/raft/snapshot-steps', 'runtime/snapshot-faults', 'core/kv/pieces'),
          ...unit('runtime/arriving-snapshots', 'core/raft/large-snapshots', 'storage/wal/full-disk'),
          'tests/paper/section-7-compaction.test.ts',
          ...unit(
            'core/raft/slow-links',
            'core/raft/raft-effects',
            'runtime/driver',
            'node/load-state',
            'runtime/snapshot-taker',
          ),
          'tests/contracts/storage.node.test.ts',
        ],
      },
      simulator('--algorithm raft --seeds 16'),
    ],
  },
};
