import type { MemberId } from '../common/ids.ts';
import type { HeldSnapshot } from './log-entry.ts';
import type { Route, SnapshotResponse } from './message.ts';
import { awaitSnapshot, beginSnapshot, messageBytes, type Progress } from './progress.ts';
import { retryTick } from './retry.ts';
import { isSnapshotDurable, reject, send, sendStored, type Raft } from './state.ts';

/**
 * The leader's side of InstallSnapshot (§7). The leader sends a snapshot in chunks, and keeps several in flight. The
 * chunks of a large snapshot come from the storage.
 */

const WINDOW_CHUNKS = 4;

/** Sends this server's snapshot to `to`, which lacks compacted entries. */
export function offerSnapshot(raft: Raft, to: MemberId, progress: Progress): void {
  const snapshot = snapshotToSend(raft);
  if (snapshot === null) awaitSnapshot(progress);
  else sendSnapshot(raft, to, progress, snapshot);
}

/** Returns the current snapshot, or null if its chunks must be read from storage and it is not durable yet. */
export function snapshotToSend(raft: Raft): HeldSnapshot | null {
  const { snapshot } = raft;
  return snapshot?.data === null && !isSnapshotDurable(raft) ? null : snapshot;
}

/** Starts to send `snapshot` to `to`, which lacks compacted entries. */
export function sendSnapshot(raft: Raft, to: MemberId, progress: Progress, snapshot: HeldSnapshot): void {
  beginSnapshot(progress, snapshot);
  sendChunks(raft, to, progress);
}

/**
 * Returns the indexes of the stored snapshots that are being sent to members or observers. Storage must keep their
 * chunks even after it has saved a newer snapshot.
 */
export function snapshotsInTransfer(raft: Raft): number[] {
  const { leadership } = raft;
  const { children } = raft.observers;
  const sent = new Set<number>();
  for (const { transfer } of [...(leadership?.progress.values() ?? []), ...children.values()])
    if (transfer?.snapshot.data === null) sent.add(transfer.snapshot.metadata.index);
  return [...sent];
}

function sendChunks(raft: Raft, to: MemberId, progress: Progress): void {
  const { transfer } = progress;
  if (transfer === null) return;
  const { metadata } = transfer.snapshot;
  const chunkBytes = messageBytes(progress, raft.options.maxAppendBytes);
  while (
    transfer.sentBytes < metadata.bytes &&
    transfer.sentBytes - transfer.acknowledgedBytes < WINDOW_CHUNKS * chunkBytes
  ) {
    transfer.sentBytes = sendChunk(raft, to, transfer.snapshot, transfer.sentBytes, chunkBytes);
    progress.retryAtTick = retryTick(raft, transfer.sentBytes - transfer.acknowledgedBytes);
  }
}

/**
 * Sends up to `chunkBytes` of the snapshot, and returns the offset of the next chunk. Pass `route` if the receiver is
 * an observer.
 */
export function sendChunk(
  raft: Raft,
  to: MemberId,
  { metadata, data }: HeldSnapshot,
  offset: number,
  chunkBytes: number,
  route?: Route,
): number {
  const end = Math.min(offset + chunkBytes, metadata.bytes);
  const envelope = { from: raft.id, to, term: raft.term, ...(route && { route }) };
  const message = { type: 'snapshotRequest' as const, ...envelope, metadata, offset };
  if (data === null) sendStored(raft, message, end - offset);
  else send(raft, { ...message, part: data.subarray(offset, end) });
  return end;
}

export function advanceSnapshot(raft: Raft, progress: Progress, message: SnapshotResponse): void {
  const { transfer } = progress;
  if (transfer?.snapshot.metadata.index !== message.index) return;
  if (message.receivedBytes > transfer.snapshot.metadata.bytes) {
    reject(raft, message.from, message.type, 'it acknowledges more bytes than the snapshot has');
    return;
  }
  // Trust the receiver's byte count: it may have lost all chunks, or have some from an earlier leader.
  const isLost = message.receivedBytes < transfer.acknowledgedBytes;
  if (message.receivedBytes > transfer.acknowledgedBytes)
    progress.retryAtTick = retryTick(raft, transfer.sentBytes - message.receivedBytes);
  transfer.acknowledgedBytes = message.receivedBytes;
  if (isLost) transfer.sentBytes = message.receivedBytes;
  transfer.sentBytes = Math.max(transfer.sentBytes, message.receivedBytes);
  sendChunks(raft, message.from, progress);
}

/**
 * Resends the unacknowledged chunks if the transfer has made no progress since the previous call. Called when the
 * member responds to a heartbeat after the chunks have had time to arrive. A transfer that is making progress needs no
 * help, because each acknowledgement triggers more chunks.
 */
export function resumeSnapshot(raft: Raft, to: MemberId, progress: Progress): void {
  const { transfer } = progress;
  if (transfer === null) return;
  const hasAdvanced = transfer.acknowledgedBytes !== transfer.acknowledgedAtHeartbeat;
  transfer.acknowledgedAtHeartbeat = transfer.acknowledgedBytes;
  if (hasAdvanced) return;
  transfer.sentBytes = transfer.acknowledgedBytes;
  // If all chunks arrived but the installation was not acknowledged, resend one byte to get another response.
  if (transfer.sentBytes === transfer.snapshot.metadata.bytes) transfer.sentBytes -= 1;
  sendChunks(raft, to, progress);
}
