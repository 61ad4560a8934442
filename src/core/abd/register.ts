import type { MemberId, RequestId } from '../common/ids.ts';

/**
 * Orders writes: by counter, then by writer, then by the writer's operation. No two writes have the same tag, not
 * even those of one writer before and after a restart.
 */
export interface Tag {
  readonly counter: number;
  readonly writer: MemberId;
  readonly operation: RequestId;
}

/** A replica's record of a key that was ever written. The value of a deleted key is null. */
export interface Register {
  readonly key: string;
  readonly tag: Tag;
  readonly value: string | null;
}

/** A register without its key. */
export type Found = Omit<Register, 'key'>;

/** Returns a negative number if `a` is earlier than `b`, a positive number if it is later, and 0 if they are equal. */
export function compareTags(a: Tag, b: Tag): number {
  if (a.counter !== b.counter) return a.counter - b.counter;
  if (a.writer !== b.writer) return a.writer < b.writer ? -1 : 1;
  return a.operation - b.operation;
}

/** The state that a replica stores besides the registers. */
export interface ReplicaState {
  /** The latest epoch for which this replica has copied all earlier writes, or 0 if there is none. */
  readonly ready: number;
  /** This replica no longer stores values or responds in epochs up to this one. */
  readonly sealed: number;
}

export interface StoredRegisters {
  readonly state: ReplicaState;
  readonly registers: readonly Register[];
}

export const NO_REGISTERS: StoredRegisters = { state: { ready: 0, sealed: 0 }, registers: [] };
