import { decodeRegister } from '../../core/abd/codec.ts';
import type { Register } from '../../core/abd/register.ts';
import { DecodeError } from '../../core/common/bytes.ts';
import { crc32 } from '../../core/raft/checksum.ts';
import { decodeEntries, decodeSnapshotMetadata, isUnknown } from '../../core/raft/entry-codec.ts';
import type {
  LogEntry,
  HardState,
  HeldSnapshot,
  RaftSnapshot,
  SnapshotMetadata,
} from '../../core/raft/log-entry.ts';
import { corrupt, newerVersion } from './errors.ts';
import type { LogExtent } from './extent.ts';

/** Decodes and checks data from a disk. Every function here throws a `StorageError` for invalid data. */

/** A contiguous run of entries that were written together. */
export interface StoredRun {
  readonly first: number;
  readonly last: number;
  readonly bytes: Uint8Array;
  /** The commit index, if it was stored with this run to save a separate write of the hard state. */
  readonly commitIndex?: number;
}

export interface StoredSnapshot {
  readonly metadata: Uint8Array;
  readonly data: Uint8Array;
}

export function decodeSnapshot({ metadata: bytes, data }: StoredSnapshot): RaftSnapshot {
  const metadata = decodeMetadata(bytes);
  if (metadata.bytes === data.length && metadata.checksum === crc32(data)) return { metadata, data };
  throw corrupt('its snapshot cannot be decoded');
}

export function decodeMetadata(bytes: Uint8Array): SnapshotMetadata {
  return parsed('its snapshot cannot be decoded', () => decodeSnapshotMetadata(bytes));
}

export function decodeStoredRegister(key: string, bytes: Uint8Array): Register {
  const what = `the register "${key}" cannot be decoded`;
  const register = parsed(what, () => decodeRegister(bytes));
  if (register.key === key) return register;
  throw corrupt(what);
}

export function decodeRun({ first, last, bytes }: StoredRun): LogEntry[] {
  const what = `the run from entry ${first} is damaged`;
  const entries = parsed(what, () => decodeEntries(bytes));
  if (isUnknown(entries.at(-1)?.payload)) throw newerVersion();
  if (entries[0]?.index === first && entries.at(-1)?.index === last) return entries;
  throw corrupt(what);
}

/** Returns the stored hard state, or null. Its commit index is raised if one of the runs stores a higher one. */
export function hardStateOf(stored: HardState | undefined, runs: readonly StoredRun[]): HardState | null {
  if (stored === undefined) return null;
  let { commitIndex } = stored;
  for (const run of runs) commitIndex = Math.max(commitIndex, run.commitIndex ?? 0);
  return { ...stored, commitIndex };
}

/** The extent of a loaded log. Throws if an entry is missing between others, or right after the snapshot. */
export function extentOf(snapshot: HeldSnapshot | null, entries: readonly LogEntry[]): LogExtent {
  const snapshotIndex = snapshot?.metadata.index ?? 0;
  const firstIndex = entries[0]?.index ?? snapshotIndex + 1;
  const gap = entries.findIndex((entry, position) => entry.index !== firstIndex + position);
  if (gap >= 0) throw corrupt(`entry ${firstIndex + gap} is missing`);
  if (firstIndex > snapshotIndex + 1) throw corrupt(`entry ${snapshotIndex + 1} is missing`);
  const lastIndex = entries.at(-1)?.index ?? snapshotIndex;
  if (lastIndex < snapshotIndex) throw corrupt('it ends before the end of its snapshot');
  return { snapshotIndex, firstIndex, lastIndex };
}

export function parsed<T>(what: string, parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    if (error instanceof DecodeError) throw corrupt(what);
    throw error;
  }
}
