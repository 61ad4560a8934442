/** Why a call has failed. docs/library-reference.md explains each code. */
export type ErrorCode =
  | 'invalid'
  | 'bad-invitation'
  | 'bad-backup'
  | 'no-leader'
  | 'timed-out'
  | 'conflict'
  | 'lost-leadership'
  | 'session-expired'
  | 'unreadable'
  | 'overloaded'
  | 'too-large'
  | 'older-tabs'
  | 'outdated'
  | 'not-a-member'
  | 'not-handed-over'
  | 'newer-copy'
  | 'not-running'
  | 'undecodable'
  | 'closed';

/** `failed`: the call did not and will not take effect. `unknown`: it may have, or may still. */
export type Outcome = 'failed' | 'unknown';

/** Why a call of a cluster, or the opening of one, has not succeeded. */
export class ClusterError extends Error {
  override readonly name = 'ClusterError';

  constructor(
    readonly code: ErrorCode,
    readonly outcome: Outcome,
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}

/** The error for invalid arguments. */
export function invalid(problem: string, options?: ErrorOptions): ClusterError {
  return new ClusterError('invalid', 'failed', problem, options);
}
