import type { LogEntry } from '../../core/raft/log-entry.ts';
import type { Restoring } from '../../core/session/restoring.ts';

/**
 * The deterministic machine that the log drives. The same commands in the same order give the same responses on every
 * node. So a malformed command must get a response too, never an exception. Only a command of a later release throws,
 * because this node must stop.
 */
export interface StateMachine {
  /** `index` is the entry's index, `timeMs` its log time. */
  apply(command: Uint8Array, index: number, timeMs: number): Uint8Array;
  /** The approximate size of the state. */
  readonly bytes: number;
  /** By how much the command would change `bytes` if it were applied now. Negative: it frees space. */
  growthBy(command: Uint8Array): number;
  /** Upgrades the state to a higher cluster version. */
  upgrade(clusterVersion: number, index: number): void;
  /** The whole state, never empty. Equal states give equal bytes. */
  snapshot(): Uint8Array;
  /**
   * A snapshot of the state as it is now, in chunks of about `chunkBytes`. The machine may change while they are taken.
   * The caller takes at least one.
   */
  capture(chunkBytes: number): Generator<Uint8Array<ArrayBuffer>, void>;
  /** Throws if `data` is not a snapshot of such a machine. */
  restore(data: Uint8Array): void;
  /** Reads a snapshot in chunks. The machine keeps its state until the end. */
  restoring(): Restoring;
}

/** Returns the response to a command. Null: the entry is not a command. */
export function applyEntry(machine: StateMachine, { index, payload }: LogEntry): Uint8Array | null {
  if (payload.kind === 'level') machine.upgrade(payload.level, index);
  return payload.kind === 'command' ? machine.apply(payload.command, index, payload.timeMs) : null;
}
