import type { Deadline, Invocation, Write } from '../../addon.ts';

/** An action call made by this tab. It is pending until the tab's receipt shows that it has run, or until it fails. */
export interface PendingCall {
  /** The call's sequence number. It is fixed once the call has been sent. */
  number: number;
  /** The call's position among this tab's writes and action calls. Always 0 in a guest, which cannot write directly. */
  readonly order: number;
  readonly invocation: Invocation;
  /** The cluster time at which the app made the call. */
  readonly calledAt: number;
  /** The time of the call by this tab's monotonic clock. */
  readonly startedAt: number;
  /** The monotonic time at which the call times out. */
  readonly deadline: Deadline;
  /** The latest revision that this tab knew when it first sent the call, or null if the call has not been sent. */
  since: number | null;
  /** How many executors the call has been sent to. */
  executors: number;
  /** The call's latest prediction, or null if none has been made yet. */
  prediction: Prediction | null;
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: unknown) => void;
  readonly cancelTimeout: () => void;
}

/** The writes that a call will probably make. */
export interface Prediction {
  readonly writes: readonly Write[];
  /**
   * The generation (the change counter of `ActionViews`) at which the prediction was made. The prediction is recomputed
   * when that counter increases, unless this is `final`.
   */
  readonly basis: number | 'final';
}
