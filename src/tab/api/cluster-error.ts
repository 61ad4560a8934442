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

/**
 * Whether an unsuccessful call took effect. A `failed` call did not and never will. An `unknown` call may have taken
 * effect, or may still do so.
 */
export type Outcome = 'failed' | 'unknown';

const BRAND = Symbol.for('tabraft/ClusterError');

/** The error thrown when a cluster call fails or a cluster cannot be opened. */
export class ClusterError extends Error {
  override readonly name = 'ClusterError';

  constructor(
    /** The machine-readable cause. `message` describes it for users. */
    readonly code: ErrorCode,
    /**
     * `failed` if the call did not and will not take effect. `unknown` if it may have taken effect or may still do so.
     */
    readonly outcome: Outcome,
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }

  // `tabraft`, `tabraft/guest` and `tabraft/actions` each bundle a copy of this class. Tag the prototype with a shared
  // symbol, so that `instanceof` accepts errors from any copy.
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
 * Creates the error for a bad invitation. Its code differs from `invalid`, so that the app can distinguish a user's bad
 * link from a programming error.
 */
export function badInvitation(reason: string): ClusterError {
  return new ClusterError('bad-invitation', 'failed', reason);
}

export function closed(): ClusterError {
  return new ClusterError('closed', 'failed', 'This cluster was closed.');
}
