import type { Deadline, Invocation, Write } from '../../addon.ts';

/** A call of this tab, from `run` until its receipt is in the tab's copy or it has failed. */
export interface PendingCall {
  /** The call's sequence number. It is fixed once the call has been sent. */
  number: number;
  /** Its position among this tab's writes and actions. 0 in a guest, which has only actions. */
  readonly order: number;
  readonly invocation: Invocation;
  /** The cluster's time when the app has made the call. */
  readonly calledAt: number;
  /** When its timeout ends, by the monotonic clock. */
  readonly deadline: Deadline;
  /** A recent revision, fixed when the call is first sent. Null while no executor can have received the call. */
  since: number | null;
  /** How many executors the call has been sent to. */
  executors: number;
  /** Null: the call has not been predicted yet. */
  prediction: Prediction | null;
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: unknown) => void;
  readonly cancelTimeout: () => void;
}

/** The writes that a call will probably make. */
export interface Prediction {
  readonly writes: readonly Write[];
  /** The generation of the views' data on which it was made. `final`: the call is not predicted again. */
  readonly basis: number | 'final';
}
