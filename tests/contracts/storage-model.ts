import fc from 'fast-check';
import { NO_REGISTERS, type Register, type ReplicaState } from '../../src/core/abd/register.ts';
import type { MemberId } from '../../src/core/common/ids.ts';
import type { HardState, LogEntry, RaftSnapshot } from '../../src/core/raft/log-entry.ts';
import type { Storage, WriteBatch } from '../../src/node/storage/storage.ts';
import { entries, snapshotAt } from './storage-suite.ts';

/** What a store must hold. It may also keep entries that the snapshot covers. */
export interface Content {
  readonly hardState: HardState | null;
  readonly snapshot: RaftSnapshot | null;
  readonly entries: readonly LogEntry[];
  readonly registers: Readonly<Record<string, Register>>;
  readonly replica: ReplicaState;
}

export const EMPTY: Content = {
  hardState: null,
  snapshot: null,
  entries: [],
  registers: {},
  replica: NO_REGISTERS.state,
};

const MEMBER = 'member-A00000000' as MemberId;

/** Describes a batch relative to the stored content, so that it is valid whatever became of earlier batches. */
export const changes = fc.record({
  hardState: fc.constantFrom('same', 'commit', 'vote', 'term'),
  removed: fc.constantFrom(0, 0, 0, 1, 3),
  added: fc.nat(4),
  snapshot: fc.constantFrom('none', 'none', 'none', 'taken', 'compacted', 'installed', 'adopted'),
  isStaged: fc.boolean(),
  register: fc.constantFrom(null, null, 'x', 'y'),
});
export type Change = typeof changes extends fc.Arbitrary<infer T> ? T : never;
export type WholeBatch = WriteBatch & { readonly snapshot: RaftSnapshot | null };

export function batchFor(change: Change, stored: Content): WholeBatch {
  const covered = stored.snapshot?.metadata.index ?? 0;
  const end = covered + stored.entries.length;
  const old = stored.hardState ?? { term: 1, votedFor: null, commitIndex: 0 };
  const hardState = {
    same: null,
    commit: { ...old, commitIndex: old.commitIndex + 1 },
    vote: { ...old, votedFor: MEMBER },
    term: { ...old, term: old.term + 1, votedFor: null },
  }[change.hardState];
  const { term } = hardState ?? old;
  const isInstalled = change.snapshot === 'installed';
  const isAdopted = change.snapshot === 'adopted';
  const ownEnd = isInstalled ? end + 2 : Math.max(covered, end - change.removed);
  const kept = isAdopted ? Math.max(1, covered - change.removed) : ownEnd;
  const hasSnapshot = isAdopted || (change.snapshot !== 'none' && kept > covered);
  const counter = stored.replica.ready + 1;
  return {
    hardState,
    snapshot: hasSnapshot ? snapshotAt(kept, term) : null,
    compactTo: hasSnapshot && change.snapshot === 'compacted' ? kept : null,
    ...(change.snapshot === 'compacted' && { isSnapshotOptional: true }),
    ...(isAdopted && { replacesHistory: true }),
    truncateFrom: isInstalled || isAdopted ? 1 : kept < end ? kept + 1 : null,
    entries: entries(kept + 1, kept + change.added, term),
    ...(change.register !== null && {
      registers: [
        { key: change.register, tag: { counter, writer: MEMBER, operation: 1 }, value: `${counter}` },
      ],
      replica: { ready: counter, sealed: 0 },
    }),
  };
}

export function contentAfter(stored: Content, batch: WholeBatch): Content {
  const snapshot = batch.snapshot ?? stored.snapshot;
  const kept = stored.entries.filter(({ index }) => index < (batch.truncateFrom ?? Infinity));
  return {
    hardState: batch.hardState ?? stored.hardState,
    snapshot,
    entries: uncovered([...kept, ...batch.entries], snapshot),
    registers: { ...stored.registers, ...byKey(batch.registers ?? []) },
    replica: batch.replica ?? stored.replica,
  };
}

export async function contentOf(storage: Storage): Promise<Content> {
  const { hardState, snapshot: held, entries: log } = await storage.load();
  const { state, registers } = await storage.loadRegisters();
  const data =
    held && (held.data ?? (await storage.staging?.read(held.metadata.index, 0, held.metadata.bytes)));
  const snapshot = held && { metadata: held.metadata, data: data ?? new Uint8Array() };
  return {
    hardState,
    snapshot,
    entries: uncovered(log, snapshot),
    registers: byKey(registers),
    replica: state,
  };
}

function uncovered(log: readonly LogEntry[], snapshot: RaftSnapshot | null): LogEntry[] {
  return log.filter(({ index }) => index > (snapshot?.metadata.index ?? 0));
}

function byKey(registers: readonly Register[]): Record<string, Register> {
  return Object.fromEntries(registers.map((register) => [register.key, register]));
}
