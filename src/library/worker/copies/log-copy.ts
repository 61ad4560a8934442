import { concatenate, encoded, Reader } from '../../../core/common/bytes.ts';
import { crc32 } from '../../../core/raft/checksum.ts';
import {
  readEntries,
  readSnapshotMetadata,
  writeEntries,
  writeSnapshotMetadata,
} from '../../../core/raft/entry-codec.ts';
import type { HardState, LogEntry, RaftSnapshot } from '../../../core/raft/log-entry.ts';
import { configurationUpTo } from '../../../core/raft/state.ts';
import type { Replica } from '../../../node/replica/replica.ts';

/** A node's state and log. Another node of the cluster adopts them when it has had to abandon its own. */
export interface LogCopy {
  readonly hardState: HardState;
  readonly snapshot: RaftSnapshot;
  /** The entries after the snapshot. The node does not know them to be committed, but they may be. */
  readonly entries: readonly LogEntry[];
}

/**
 * Encodes a fresh snapshot of the applied state, and the entries after it. Another node fetches this to replace its own
 * copy. Null: this node has applied nothing yet, or its log no longer knows the term of the last applied entry
 * (`delivered`).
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
 * Decodes a fetched copy, for this node to store. The sender's vote is not copied, because it is not the adopter's.
 * Only the snapshot is known to be committed. Throws if the bytes cannot be parsed, or the snapshot's checksum is
 * wrong.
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
