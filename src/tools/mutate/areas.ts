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

const COORDINATION = simulator('--algorithm coordination --seeds 10');

export const AREAS: Readonly<Record<string, Area>> = {
  locks: {
    files: ['src/core/kv/locks.ts', 'src/runtime/held-locks.ts', 'src/cluster/data/locks.ts'],
    checks: [{ tests: unit('node/node-locks') }, COORDINATION],
  },
  watches: {
    files: ['src/core/kv/history.ts', 'src/node/watches.ts', 'src/cluster/data/watch.ts'],
    checks: [{ tests: unit('cluster/data/watch') }, COORDINATION],
  },
  leases: {
    files: ['src/runtime/lease.ts', 'src/runtime/expiry.ts', 'src/core/kv/owner-index.ts'],
    checks: [{ tests: unit('runtime/lease', 'node/node-locks') }, COORDINATION],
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
          ...unit('storage/pieces', 'runtime/arriving-snapshots', 'core/raft/large-snapshots'),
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
