/**
 * What a client of a node is told. `failed`: it did not and will not happen. `unknown`: it may have.
 * `code` lets a program tell the reasons apart; `reason` is for people.
 */
export interface Failure {
  outcome: 'failed' | 'unknown';
  reason: string;
  code: string;
  /** Only with code `assertion`: the log entry that held the transaction and found a condition that does not hold. */
  index?: number;
}

export type ReadResult = { outcome: 'ok'; value: string | null } | Failure;
/** `index`, `term`: of the log entry that holds the write. */
export type WriteResult = { outcome: 'ok'; index: number; term: number } | Failure;
export type SessionResult = { outcome: 'ok'; session: number } | Failure;

/** `linearizable`: confirmed by a majority. `local`: this node's own copy, which may be behind. */
export type Consistency = 'linearizable' | 'local';

/** Both the worker and the page notice this. The page must not import the worker's code for it. */
export const OUT_OF_TOUCH: Failure = {
  outcome: 'failed',
  code: 'session-expired',
  reason:
    'This tab has lost the lock: it was disconnected for too long, its device slept, or the clock changed.',
};
