import { concatenate } from '../common/bytes.ts';
import type { MemberId } from '../common/ids.ts';
import {
  FIRST_CLUSTER_VERSION,
  isVersionOnlySnapshot,
  versionOfSnapshot,
} from '../common/cluster-version.ts';
import { crc32 } from './checksum.ts';
import { findMember } from './configuration.ts';
import { checkClusterVersion } from './cluster-versions.ts';
import { MAX_SNAPSHOT_BYTES, type HeldSnapshot, type SnapshotMetadata } from './log-entry.ts';
import type { SnapshotRequest } from './message.ts';
import { followLeader, respondAccepted } from './replication.ts';
import { abandonWaiters } from './requests.ts';
import { isSameSnapshot, reject, send, trace, type IncomingSnapshot, type Raft } from './state.ts';

/**
 * The receiver's side of InstallSnapshot (§7, Figure 13). The receiver collects a small snapshot in memory. It stores
 * each chunk of a large snapshot before it acknowledges that chunk. All servers have the same snapshot at an index, so
 * another leader may send the remaining chunks.
 */

export function handleSnapshotRequest(raft: Raft, message: SnapshotRequest): void {
  if (followLeader(raft, message)) receiveChunk(raft, message);
}

/** Handles a snapshot chunk from this server's leader or, on an observer, from its parent. */
export function receiveChunk(raft: Raft, message: SnapshotRequest): void {
  const { metadata, offset, part, from } = message;
  if (isCovered(raft, { ...metadata, term: committedTerm(raft, message) })) {
    raft.snapshots.incoming = null;
    respondAccepted(raft, from, raft.commitIndex);
    return;
  }
  if (metadata.bytes > MAX_SNAPSHOT_BYTES) {
    reject(raft, from, message.type, `a snapshot of ${metadata.bytes} bytes is too large`);
    return;
  }
  if (raft.snapshots.incoming === null || !isSameSnapshot(raft.snapshots.incoming.metadata, metadata)) {
    raft.snapshots.incoming = { metadata, chunks: [], receivedBytes: 0, stagedBytes: 0, checksum: 0 };
  }
  const { incoming } = raft.snapshots;
  const isNext = offset === incoming.receivedBytes && part.length > 0;
  if (isNext) {
    incoming.receivedBytes += part.length;
    incoming.checksum = crc32(part, incoming.checksum);
  }
  if (metadata.bytes > (raft.options.chunkBytes ?? Number.POSITIVE_INFINITY)) {
    if (isNext) raft.effects.push({ type: 'stagePart', metadata, offset, part });
    else respondReceived(raft, from, metadata.index, incoming.stagedBytes);
    return;
  }
  if (isNext) incoming.chunks.push(part);
  if (incoming.receivedBytes >= metadata.bytes) installCollected(raft, from, incoming);
  else respondReceived(raft, from, metadata.index, incoming.receivedBytes);
}

/**
 * The term to use when checking whether the log covers a snapshot. The term of a version-only snapshot is ignored,
 * because its index is the leader's last, which may be uncommitted.
 */
function committedTerm({ rules }: Raft, { metadata, part }: SnapshotRequest): number {
  const isVersionOnly = part.length === metadata.bytes && isVersionOnlySnapshot(part);
  return isVersionOnly ? rules.termOfVersionOnlySnapshot(metadata.term) : metadata.term;
}

/**
 * Whether this server already has all entries that the snapshot covers. If so, this also commits them, because a
 * snapshot covers only committed entries.
 */
function isCovered(raft: Raft, { index, term }: SnapshotMetadata): boolean {
  if (index > raft.commitIndex && raft.log.termAt(index) !== term) return false;
  raft.commitIndex = Math.max(raft.commitIndex, index);
  return true;
}

/** Drops the incoming snapshot if entries have arrived that cover it. */
export function forgetCovered(raft: Raft): void {
  if (raft.snapshots.incoming !== null && raft.snapshots.incoming.metadata.index <= raft.commitIndex)
    raft.snapshots.incoming = null;
}

function respondReceived(raft: Raft, to: MemberId, index: number, receivedBytes: number): void {
  send(raft, { type: 'snapshotResponse', from: raft.id, to, term: raft.term, index, receivedBytes });
}

/** Handles the storage's report that the first `bytes` of the incoming snapshot are durable. */
export function handleChunkStaged(raft: Raft, metadata: SnapshotMetadata, bytes: number): void {
  const { leader } = raft;
  const { incoming } = raft.snapshots;
  if (incoming === null || !isSameSnapshot(incoming.metadata, metadata)) return;
  if (bytes > incoming.receivedBytes) return;
  // Ignore repeated reports, except for the last chunk. If the transfer was restarted, the first report for that chunk
  // may have come from the previous attempt, so the snapshot must be loaded again.
  if (bytes <= incoming.stagedBytes && bytes < metadata.bytes) return;
  incoming.stagedBytes = bytes;
  if (bytes >= metadata.bytes) {
    if (!isIntact(raft, leader, incoming)) return;
    raft.effects.push({ type: 'loadState', metadata });
  }
  if (leader !== null) respondReceived(raft, leader, metadata.index, bytes);
}

/** Installs the staged snapshot once the state machine has loaded it alongside its current state. */
export function handleStateLoaded(raft: Raft, metadata: SnapshotMetadata, clusterVersion: number): void {
  const { leader } = raft;
  const { incoming } = raft.snapshots;
  if (incoming === null || !isSameSnapshot(incoming.metadata, metadata)) return;
  // Ignore a stale report: the transfer restarted during loading, which discarded the loaded state.
  if (incoming.stagedBytes < metadata.bytes) return;
  raft.snapshots.incoming = null;
  if (!isCovered(raft, metadata)) {
    checkClusterVersion(raft, clusterVersion);
    install(raft, { metadata, data: null }, clusterVersion);
  }
  if (leader !== null && leader !== raft.id) respondAccepted(raft, leader, metadata.index);
}

function installCollected(raft: Raft, from: MemberId, incoming: IncomingSnapshot): void {
  if (!isIntact(raft, from, incoming)) return;
  raft.snapshots.incoming = null;
  const { metadata, chunks } = incoming;
  const data = concatenate(chunks, metadata.bytes);
  const clusterVersion = versionOfSnapshot(data);
  checkClusterVersion(raft, clusterVersion);
  if (isVersionOnlySnapshot(data)) {
    reject(raft, from, 'snapshotRequest', 'this server reads the level that it is told of');
    return;
  }
  install(raft, { metadata, data }, clusterVersion);
  respondAccepted(raft, from, metadata.index);
}

/** Verifies the snapshot's length and checksum. On a mismatch, discards it and asks the sender to start again. */
function isIntact(
  raft: Raft,
  from: MemberId | null,
  { metadata, receivedBytes, checksum }: IncomingSnapshot,
): boolean {
  if (receivedBytes === metadata.bytes && checksum === metadata.checksum) return true;
  raft.snapshots.incoming = null;
  if (from === null) return false;
  reject(raft, from, 'snapshotRequest', 'the parts do not match the announced checksum');
  respondReceived(raft, from, metadata.index, 0);
  return false;
}

/** Installs a snapshot and discards the whole log, which either ends before the snapshot or conflicts with it (§7). */
function install(raft: Raft, snapshot: HeldSnapshot, clusterVersion: number): void {
  const { index, term, timeMs, configuration, configurationIndex, bytes } = snapshot.metadata;
  raft.disk.durableIndex = Math.min(raft.disk.durableIndex, raft.commitIndex);
  for (const write of raft.disk.writes) write.lastIndex = Math.min(write.lastIndex, raft.commitIndex);
  raft.snapshot = snapshot;
  raft.unwritten.snapshot = true;
  raft.unwritten.removeFrom = 1;
  raft.unwritten.compactTo = null;
  raft.log.reset({ index, term });
  raft.unwritten.from = index + 1;
  raft.configurations = [{ index: configurationIndex, configuration }];
  raft.versions.history = clusterVersion === FIRST_CLUSTER_VERSION ? [] : [{ index, level: clusterVersion }];
  if (findMember(configuration, raft.id) !== null) raft.membership.isRemoved = false;
  raft.snapshots.inFlight = null;
  raft.delivered.bytes = 0;
  raft.stateBytes = bytes;
  raft.delivered.timeMs = timeMs;
  raft.logTimeMs = Math.max(raft.logTimeMs, timeMs);
  raft.commitIndex = index;
  raft.delivered.index = index;
  raft.appliedIndex = index;
  abandonWaiters(raft, index);
  raft.effects.push({ type: 'restore', snapshot });
  trace(raft, { kind: 'configuration', index: configurationIndex, configuration });
  trace(raft, { kind: 'snapshot', index, origin: 'installed' });
}
