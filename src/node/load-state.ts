import { LEVEL } from '../core/cluster-version.ts';
import { storedLevel } from '../core/raft/cluster-versions.ts';
import { readState } from '../runtime/snapshot-receiver.ts';
import { applyEntry } from '../runtime/state-machine.ts';
import { newerVersion } from '../storage/errors.ts';
import { PIECE_BYTES } from '../storage/chunks.ts';
import type { Storage } from '../storage/storage.ts';
import { inShortTasks } from '../storage/tasks.ts';
import { createState, type CreateMachine, type NodeParts, type NodeState } from './replica.ts';

/** A database takes longer to begin a read than to read a piece. */
const READ_BYTES = 32 * PIECE_BYTES;

export type Loaded = Pick<NodeParts, 'stored' | 'ahead'> & { readonly state: NodeState };

/**
 * Reads what a node starts with. A large state has a long log, too, which the node's first turn would apply in one task.
 * So this restores the state and applies its committed entries, in many short tasks.
 */
export async function loadState(
  storage: Storage,
  createMachine?: CreateMachine,
  inTasks = inShortTasks,
): Promise<Loaded> {
  const stored = await storage.load();
  if (storedLevel(stored) > LEVEL) throw newerVersion();
  const state = createState(createMachine);
  const { snapshot, entries, hardState } = stored;
  if (snapshot?.data !== null) return { stored, state };

  const { machine } = state;
  const restoring = machine.restoring();
  const level = await readState(
    storage.staging,
    snapshot.metadata,
    READ_BYTES,
    (parts) => inTasks(parts, (part) => restoring.add(part)),
    (found) => found <= LEVEL,
  );
  if (level > LEVEL) throw newerVersion();
  restoring.finish();

  const ahead = { snapshotLevel: level, appliedIndex: snapshot.metadata.index };
  await inTasks(entries, (entry) => {
    if (entry.index <= ahead.appliedIndex || entry.index > (hardState?.commitIndex ?? 0)) return;
    applyEntry(machine, entry);
    ahead.appliedIndex = entry.index;
  });
  return { stored, state, ahead };
}
