import { CLUSTER_VERSION } from '../core/cluster-version.ts';
import { storedVersion } from '../core/raft/cluster-versions.ts';
import { readState } from '../runtime/snapshot-receiver.ts';
import { applyEntry } from '../runtime/state-machine.ts';
import { newerVersion } from '../storage/errors.ts';
import { CHUNK_BYTES } from '../storage/chunks.ts';
import type { Storage } from '../storage/storage.ts';
import { inShortTasks } from '../storage/tasks.ts';
import { createState, type CreateMachine, type NodeParts, type NodeState } from './replica.ts';

/** A database takes longer to begin a read than to read a chunk. */
const READ_BYTES = 32 * CHUNK_BYTES;

export type Loaded = Pick<NodeParts, 'stored' | 'ahead'> & { readonly state: NodeState };

/**
 * Loads a node's stored state. A large state has a long log, too, which the node's first turn would apply in one task.
 * So this restores the state and applies its committed entries, in many short tasks.
 */
export async function loadState(
  storage: Storage,
  createMachine?: CreateMachine,
  inTasks = inShortTasks,
): Promise<Loaded> {
  const stored = await storage.load();
  if (storedVersion(stored) > CLUSTER_VERSION) throw newerVersion();
  const state = createState(createMachine);
  const { snapshot, entries, hardState } = stored;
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
