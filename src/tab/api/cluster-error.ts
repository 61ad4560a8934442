/** Why a call has failed. docs/troubleshooting.md explains each code. */
export type ErrorCode =
  | 'invalid'
  | 'forbidden'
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
  | 'too-slow'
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

const BRAND = Symbol.for('tabraft/ClusterError');

/** The error thrown when a cluster call fails or a cluster cannot be opened. */
export class ClusterError extends Error {
  override readonly name = 'ClusterError';

  constructor(
    /** The machine-readable cause. `message` describes it for users. */
    readonly code: ErrorCode,
    /** `failed`: the call did not and will not take effect. `unknown`: it may have, or may still. */
    readonly outcome: Outcome,
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }

  // `tabraft`, `tabraft/guest` and `tabraft/actions` each have a copy of this class. `instanceof` accepts all of them.
  static {
    Object.defineProperty(this.prototype, BRAND, { value: true });
    Object.defineProperty(this, Symbol.hasInstance, {
      value(this: typeof ClusterError, given: object): boolean {
        const isOwn = Object.prototype.isPrototypeOf.call(this.prototype, given);
        return isOwn || (Object.hasOwn(this.prototype, BRAND) && BRAND in Object(given));
      },
    });
  }
}

/** The error for invalid arguments. */
export function invalid(problem: string, options?: ErrorOptions): ClusterError {
  return new ClusterError('invalid', 'failed', problem, options);
}

/**
 * Unlike other options, an invitation comes from a user, so it has its own code. The app can then distinguish a bad
 * link from a programming error.
 */
export function badInvitation(reason: string): ClusterError {
  return new ClusterError('bad-invitation', 'failed', reason);
}

export function closed(): ClusterError {
  return new ClusterError('closed', 'failed', 'This cluster was closed.');
}
