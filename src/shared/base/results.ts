/**
 * A node's response to an unsuccessful call. A `failed` call has not taken effect and never will, whereas an `unknown`
 * one may have. `code` is for programs, and `reason` is for people.
 *
 * A write that ends with the code `unreadable` is always `unknown`.
 */
export interface Failure {
  outcome: 'failed' | 'unknown';
  reason: string;
  code: string;
  /** The log index of the transaction whose condition failed. Present only with the code `assertion`. */
  index?: number;
}

export type ReadResult = { outcome: 'ok'; value: string | null } | Failure;
/** The result of a write. `index` and `term` identify the write's log entry. */
export type WriteResult = { outcome: 'ok'; index: number; term: number } | Failure;
export type SessionResult = { outcome: 'ok'; session: number } | Failure;

/** `linearizable`: confirmed by a majority. `local`: read from this node's replica, which may be stale. */
export type Consistency = 'linearizable' | 'local';

/**
 * The result for a tab that has lost its lock. Defined here because both the worker and the page report it, and the
 * page must not import worker code.
 */
export const OUT_OF_TOUCH: Failure = {
  outcome: 'failed',
  code: 'session-expired',
  reason:
    'This tab has lost the lock: it was blocked or disconnected for too long, its device slept, or the clock changed.',
};
