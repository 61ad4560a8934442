import { concatenate, encoded, Reader } from '../../../../core/common/bytes.ts';
import { crc32 } from '../../../../core/raft/checksum.ts';
import {
  readEntries,
  readSnapshotMetadata,
  writeEntries,
  writeSnapshotMetadata,
} from '../../../../core/raft/entry-codec.ts';
import type { HardState, LogEntry, RaftSnapshot } from '../../../../core/raft/log-entry.ts';
import { configurationUpTo } from '../../../../core/raft/state.ts';
import type { Replica } from '../../../../node/replica/replica.ts';

/** A node's state and log, as sent to another node that must replace its abandoned replica. */
export interface LogCopy {
  readonly hardState: HardState;
  readonly snapshot: RaftSnapshot;
  /** The entries after the snapshot. The node does not know them to be committed, but they may be. */
  readonly entries: readonly LogEntry[];
}

/**
 * Encodes a fresh snapshot of the applied state, and the entries after it. Another node fetches the result to replace
 * its own copy. Returns null if this node has applied nothing yet, or if its log no longer has the term of the last
 * applied entry (`raft.delivered`).
 */
export function encodeLogCopy({ raft, machine }: Pick<Replica, 'raft' | 'machine'>): Uint8Array | null {
  const { log } = raft;
  const { index, timeMs } = raft.delivered;
  const term = log.termAt(index);
  if (index === 0 || term === null) return null;
  const { index: configurationIndex, configuration } = configurationUpTo(raft, index);
  const data = machine.snapshot();
  const content = { bytes: data.length, checksum: crc32(data) };
  const head = encoded((writer) => {
    writer.integer(raft.term);
    writeSnapshotMetadata(writer, { index, term, timeMs, configuration, configurationIndex, ...content });
    writeEntries(writer, log.range(index + 1, log.lastIndex));
  });
  return concatenate([head, data]);
}

/**
 * Decodes a fetched copy, so that this node can store it. The result records no vote, because the sender's vote belongs
 * to another member. Its commit index is the snapshot's, because later entries may be uncommitted. Throws if the bytes
 * cannot be parsed, or the snapshot's checksum is wrong.
 */
export function decodeLogCopy(bytes: Uint8Array): LogCopy {
  const reader = new Reader(bytes);
  const term = reader.integer();
  const metadata = readSnapshotMetadata(reader);
  const entries = readEntries(reader);
  const data = reader.rest.slice();
  if (crc32(data) !== metadata.checksum) throw new Error('The other tab’s copy has arrived damaged.');
  return {
    hardState: { term, votedFor: null, commitIndex: metadata.index },
    snapshot: { metadata, data },
    entries,
  };
}
