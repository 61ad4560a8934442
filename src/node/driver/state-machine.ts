import type { LogEntry } from '../../core/raft/log-entry.ts';
import type { Restoring } from '../../core/session/restoring.ts';

/**
 * The deterministic state machine to which the log is applied. The same commands in the same order give the same
 * responses on every node. Even a malformed command must produce a response instead of throwing. The exception is a
 * command from a newer release, which throws so that this node stops.
 */
export interface StateMachine {
  /** Applies a command and returns its response. `index` and `timeMs` are its entry's index and log time. */
  apply(command: Uint8Array, index: number, timeMs: number): Uint8Array;
  /** The approximate size of the state. */
  readonly bytes: number;
  /** By how much the command would change `bytes` if it were applied now. Negative: it frees space. */
  growthBy(command: Uint8Array): number;
  /** Upgrades the state to a higher cluster version. */
  upgrade(clusterVersion: number, index: number): void;
  /** Serializes the whole state. The result is never empty, and equal states produce identical bytes. */
  snapshot(): Uint8Array;
  /**
   * Yields a snapshot of the current state in chunks of about `chunkBytes`. Commands applied during the iteration do
   * not affect the snapshot. The caller must read at least one chunk.
   */
  capture(chunkBytes: number): Generator<Uint8Array<ArrayBuffer>, void>;
  /** Replaces the state with a snapshot. Throws if `data` is not a valid snapshot. */
  restore(data: Uint8Array): void;
  /** Starts restoring a snapshot chunk by chunk. The current state is not replaced until `finish` is called. */
  restoring(): Restoring;
}

/** Applies a log entry. Returns the command's response, or null if the entry is not a command. */
export function applyEntry(machine: StateMachine, { index, payload }: LogEntry): Uint8Array | null {
  if (payload.kind === 'level') machine.upgrade(payload.level, index);
  return payload.kind === 'command' ? machine.apply(payload.command, index, payload.timeMs) : null;
}
