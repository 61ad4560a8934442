import type { MemberId, RequestId } from '../common/ids.ts';
import type { FailureCode } from '../raft/message.ts';
import type { Epoch } from './epochs.ts';
import type { RegisterMessage } from './message.ts';
import type { Register, ReplicaState, Tag } from './register.ts';

export type RegisterOperation =
  | { readonly kind: 'read'; readonly key: string }
  | { readonly kind: 'write'; readonly key: string; readonly value: string | null };

/** `failed`: it did not and will not happen. `unknown`: it may have happened, or may still happen. */
export type RegisterResult =
  | {
      readonly outcome: 'ok';
      readonly value: string | null;
      readonly tag: Tag | null;
      readonly epoch: number;
    }
  | { readonly outcome: 'failed' | 'unknown'; readonly code: FailureCode; readonly reason: string };

export type RegisterInput =
  | { readonly type: 'tick' }
  | { readonly type: 'message'; readonly message: RegisterMessage }
  /** The `persist` effect with this sequence number, and all earlier ones, are durable. */
  | { readonly type: 'persisted'; readonly sequence: number }
  /** The newest epoch in the log. */
  | { readonly type: 'epoch'; readonly epoch: Epoch }
  | { readonly type: 'request'; readonly request: RequestId; readonly operation: RegisterOperation }
  /** This member's disk has hardly any space left, or has enough again. */
  | { readonly type: 'disk'; readonly isShort: boolean }
  /** The client's deadline has passed. */
  | { readonly type: 'expire'; readonly request: RequestId };

export type RegisterEffect =
  /** Write everything in one atomic batch, strictly after earlier batches, then report `persisted`. */
  | {
      readonly type: 'persist';
      readonly sequence: number;
      readonly registers: readonly Register[];
      /** The new replica state, or null if it is unchanged. */
      readonly state: ReplicaState | null;
    }
  /**
   * Send the message once the `persist` effect whose `sequence` equals `awaits` is durable, or immediately if `awaits`
   * is 0. The receiver may be this member itself. The message may get lost.
   */
  | { readonly type: 'send'; readonly message: RegisterMessage; readonly awaits: number }
  | { readonly type: 'reply'; readonly request: RequestId; readonly result: RegisterResult }
  /** Record in the log that this replica is ready for the epoch. The effect repeats until the log has that record. */
  | { readonly type: 'ready'; readonly epoch: number };

export interface RegisterOptions {
  readonly id: MemberId;
  /** The maximum number of operations in progress. Additional ones are rejected as `overloaded`. */
  readonly maxOperations: number;
  /** A message without a response is sent again after this many ticks. */
  readonly resendTicks: number;
  /** This member rejects writes that would make the registers larger than this. By default there is no limit. */
  readonly maxStateBytes?: number;
  /** Approximate size of the registers in one message. */
  readonly maxTransferBytes: number;
}
