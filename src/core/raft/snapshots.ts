import { crc32 } from './checksum.ts';
import type { SnapshotMetadata } from './log-entry.ts';
import { entryBytes } from './log.ts';
import { configurationUpTo, snapshotIndex, trace, type Raft } from './state.ts';

/** Log compaction (§7; dissertation, chapter 5): taking snapshots. */

const LARGE_STATE_BYTES = 8 * 1024 * 1024;
/** For a member on a slow link, compaction keeps up to this multiple of `snapshotBytes` in log entries. */
const MAX_NEEDED_FACTOR = 4;

/**
 * Asks the state machine for a snapshot once it has applied enough. Must run before this turn's entries are
 * delivered: the snapshot shows the state at `appliedIndex` only if no entry is on its way to the state machine.
 */
export function askForSnapshot(raft: Raft): void {
  const { appliedIndex: index, options } = raft;
  const entries = index - snapshotIndex(raft);
  if (entries === 0) raft.snapshots.isWanted = false;
  if (raft.snapshots.inFlight !== null || index !== raft.delivered.index || entries === 0) return;
  // A removed server learns of its removal from its log after a restart, so it must not compact that log.
  if (raft.membership.isRemoved) return;
  const isDue =
    (index - Math.max(snapshotIndex(raft), raft.snapshots.failedIndex) >= options.snapshotEntries ||
      raft.delivered.bytes >= options.snapshotBytes) &&
    raft.delivered.bytes >= leastLogBytes(raft);
  if (!isDue && !raft.snapshots.isWanted) return;
  const term = raft.log.termAt(index);
  const held = configurationUpTo(raft, index);
  if (term === null || held.index === 0) return;
  raft.snapshots.isWanted = false;
  raft.snapshots.inFlight = {
    index,
    term,
    timeMs: raft.delivered.timeMs,
    configuration: held.configuration,
    configurationIndex: held.index,
  };
  raft.delivered.bytes = 0;
  raft.effects.push({ type: 'snapshot', index });
}

/**
 * Returns how many bytes the log must grow before the next snapshot. This is normally the size of the last snapshot
 * (dissertation §5.1.2). For a large state it is halved, to limit the log's memory use. It is not halved while a member
 * is catching up, because early compaction would force that member to fetch another snapshot.
 *
 * Counting only entries would spend most of the disk's bandwidth on snapshots.
 */
function leastLogBytes(raft: Raft): number {
  const bytes = raft.snapshot?.metadata.bytes ?? 0;
  if (bytes <= LARGE_STATE_BYTES || isAnyCatchingUp(raft)) return bytes;
  return Math.max(LARGE_STATE_BYTES, bytes / 2);
}

function isAnyCatchingUp(raft: Raft): boolean {
  const { leadership, ticks } = raft;
  const { timeoutRange } = raft.election;
  const { children } = raft.observers;
  for (const { isCaughtUp, heardAtTick } of leadership?.progress.values() ?? [])
    if (!isCaughtUp && heardAtTick >= ticks - timeoutRange[1]) return true;
  for (const { transfer } of children.values()) if (transfer !== null) return true;
  return false;
}

export function handleSnapshotTaken(raft: Raft, index: number, data: Uint8Array): void {
  finishSnapshot(raft, index, { bytes: data.length, checksum: crc32(data) }, data);
}

type Content = Pick<SnapshotMetadata, 'bytes' | 'checksum'>;

export function handleSnapshotStaged(raft: Raft, index: number, { bytes, checksum }: Content): void {
  finishSnapshot(raft, index, { bytes, checksum }, null);
}

/**
 * Abandons a failed snapshot without compacting the log. The next attempt waits until the usual number of entries has
 * been applied after `index`.
 */
export function handleSnapshotFailed(raft: Raft, index: number): void {
  if (raft.snapshots.inFlight?.index !== index) return;
  raft.snapshots.inFlight = null;
  raft.snapshots.failedIndex = index;
}

function finishSnapshot(raft: Raft, index: number, content: Content, data: Uint8Array | null): void {
  const begun = raft.snapshots.inFlight;
  // Discard this snapshot if a newer one was installed while it was being taken.
  if (begun?.index !== index) return;
  raft.snapshots.inFlight = null;
  if (index <= snapshotIndex(raft)) return;
  raft.snapshot = { metadata: { ...begun, ...content }, data };
  raft.unwritten.snapshot = true;
  raft.configurations = raft.configurations.filter((known) => known.index >= begun.configurationIndex);
  const compactTo = Math.min(oldestRetained(raft, index), oldestNeeded(raft, index)) - 1;
  if (compactTo >= raft.log.firstIndex) {
    raft.log.compactTo(compactTo);
    raft.unwritten.compactTo = compactTo;
  }
  trace(raft, { kind: 'snapshot', index, origin: 'taken' });
}

/** The oldest entry to keep after a snapshot, for followers that lag a little. Limited by count and by size. */
function oldestRetained(raft: Raft, index: number): number {
  const { snapshotBytes } = raft.options;
  const retainedEntries = raft.disk.isShort ? 0 : raft.options.retainedEntries;
  let oldest = index + 1;
  let bytes = 0;
  while (oldest > raft.log.firstIndex && index + 1 - oldest < retainedEntries) {
    bytes += entryBytes(raft.log.at(oldest - 1));
    if (bytes > snapshotBytes) break;
    oldest -= 1;
  }
  return oldest;
}

/**
 * The oldest entry that a member on a slow link still needs, within a size limit. If that entry were compacted, the
 * member would have to download a snapshot of the data that it has just received.
 */
function oldestNeeded({ leadership, log, options, disk, ticks }: Raft, index: number): number {
  if (leadership === null || disk.isShort) return Infinity;
  const needed = [...leadership.progress.values()]
    .filter(({ retryAtTick }) => retryAtTick > ticks)
    .map(({ transfer, nextIndex }) => (transfer === null ? nextIndex : transfer.snapshot.metadata.index + 1));
  const lowest = Math.max(log.firstIndex, Math.min(...needed));
  let oldest = Infinity;
  let bytes = 0;
  for (let at = index; at >= lowest; at -= 1) {
    bytes += entryBytes(log.at(at));
    if (bytes > MAX_NEEDED_FACTOR * options.snapshotBytes) break;
    if (needed.includes(at)) oldest = at;
  }
  return oldest;
}
