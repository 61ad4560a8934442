import type { KeyValueMachine } from '../../../../core/kv/machine.ts';
import type { SessionMachine } from '../../../../core/session/machine.ts';
import { applyEntry } from '../../../../node/driver/state-machine.ts';
import type { BootstrapState } from '../../../../node/replica/bootstrap-state.ts';
import type { Loaded } from '../../../../node/replica/load-state.ts';
import { createState } from '../../../../node/replica/replica.ts';

/** A replica's state machine, and the last log entry that it has applied. */
export interface ReplicaState {
  readonly machine: SessionMachine;
  readonly values: KeyValueMachine;
  readonly index: number;
  readonly term: number;
}

/**
 * Builds a stored replica's state by applying its whole log. This includes the entries beyond the stored commit index,
 * because they may be acknowledged writes.
 */
export function stateOfStored({ stored, state, ahead }: Loaded): ReplicaState {
  const { snapshot, entries } = stored;
  if (snapshot?.data) state.machine.restore(snapshot.data);
  const appliedIndex = ahead?.appliedIndex ?? snapshot?.metadata.index ?? 0;
  for (const entry of entries) if (entry.index > appliedIndex) applyEntry(state.machine, entry);
  const { index = 0, term = 0 } = entries.at(-1) ?? snapshot?.metadata ?? {};
  return { ...state, index, term };
}

export function stateOfBootstrap({ data, index, term, lastWrite }: BootstrapState): ReplicaState {
  const state = createState();
  state.machine.restore(data);
  if (lastWrite !== undefined) state.values.lastWrite = lastWrite;
  return { ...state, index, term };
}

/**
 * Converts a replica into a new cluster's initial state, or returns null if the replica is empty. `registers` is always
 * empty, because apps do not use quorum registers.
 */
export function bootstrapOf(
  { machine, values, index, term }: ReplicaState,
  timeMs: number,
): BootstrapState | null {
  if (index === 0) return null;
  return { index, term, timeMs, data: machine.snapshot(), lastWrite: values.lastWrite, registers: [] };
}
