import { concatenate } from '../../core/common/bytes.ts';
import {
  CLUSTER_VERSION,
  FIRST_CLUSTER_VERSION,
  versionOfSnapshot,
} from '../../core/common/cluster-version.ts';
import { storedVersion } from '../../core/raft/cluster-versions.ts';
import type { SnapshotMetadata } from '../../core/raft/log-entry.ts';
import { applyEntry } from '../driver/state-machine.ts';
import { corrupt, newerVersion } from '../storage/errors.ts';
import { CHUNK_BYTES } from '../storage/chunks.ts';
import type { StagingStorage, Storage } from '../storage/storage.ts';
import { inShortTasks } from '../storage/tasks.ts';
import { createState, type NodeParts, type NodeState } from './replica.ts';

/** Read many chunks at once, because starting a database read takes longer than reading one chunk. */
const READ_BYTES = 32 * CHUNK_BYTES;

export type Loaded = Pick<NodeParts, 'stored' | 'ahead'> & { readonly state: NodeState };

/**
 * Loads a node's stored state. If the snapshot is large enough to be stored in chunks, this also restores it and
 * applies the committed entries, in short tasks. Such a state has a long log, which would block the worker if the
 * node's first turn applied all of it.
 */
export async function loadState(
  storage: Storage,
  state = createState(),
  inTasks = inShortTasks,
): Promise<Loaded> {
  const stored = await storage.load();
  if (storedVersion(stored) > CLUSTER_VERSION) throw newerVersion();
  const { snapshot, entries, hardState } = stored;
  // Every log is written together with a term, so this member would have forgotten its vote.
  if (hardState === null && (snapshot !== null || entries.length > 0)) throw corrupt('its vote is missing');
  if (snapshot?.data !== null) return { stored, state };

  const { machine } = state;
  const restoring = machine.restoring();
  const clusterVersion = await readState(
    storage.staging,
    snapshot.metadata,
    READ_BYTES,
    (chunks) => inTasks(chunks, (chunk) => restoring.add(chunk)),
    (found) => found <= CLUSTER_VERSION,
  );
  if (clusterVersion > CLUSTER_VERSION) throw newerVersion();
  restoring.finish();

  const ahead = { snapshotVersion: clusterVersion, appliedIndex: snapshot.metadata.index };
  await inTasks(entries, (entry) => {
    if (entry.index <= ahead.appliedIndex || entry.index > (hardState?.commitIndex ?? 0)) return;
    applyEntry(machine, entry);
    ahead.appliedIndex = entry.index;
  });
  return { stored, state, ahead };
}

/**
 * Streams a stored snapshot to `add`, about `bytesAtOnce` bytes per call, and returns its cluster version. Stops early
 * if `isWanted` returns false.
 */
export async function readState(
  staging: StagingStorage | null | undefined,
  { index, bytes }: SnapshotMetadata,
  bytesAtOnce: number,
  add: (chunks: readonly Uint8Array[]) => Promise<void> | void,
  isWanted: (clusterVersion: number) => boolean,
): Promise<number> {
  const read = async (from: number): Promise<Uint8Array[]> => {
    const range = [index, from, bytesAtOnce] as const;
    const found = await (staging?.readChunks?.(...range) ?? staging?.read(...range));
    const chunks = found instanceof Uint8Array ? [found] : found;
    if (!chunks?.[0]?.length) throw corrupt('it has lost a part of a snapshot');
    return chunks;
  };
  let clusterVersion = FIRST_CLUSTER_VERSION;
  let next = read(0);
  for (let at = 0; at < bytes;) {
    const chunks = await next;
    if (at === 0) clusterVersion = versionOfSnapshot(concatenate(chunks));
    if (!isWanted(clusterVersion)) break;
    for (const { length } of chunks) at += length;
    // Prefetch the next chunks while these are decoded.
    if (at < bytes) next = read(at);
    next.catch(() => undefined); // The read may fail before the next iteration awaits it.
    await add(chunks);
  }
  return clusterVersion;
}
