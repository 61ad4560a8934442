/** A broken invariant: a bug in this program, never an expected outcome. The node stops. */
export class InvariantViolation extends Error {
  override readonly name = 'InvariantViolation';
}

export const BROKEN_INVARIANT = 'Broken invariant';

export function assert(condition: boolean, claim: string): asserts condition {
  if (!condition) broken(claim);
}

/**
 * Throws an `InvariantViolation`. On hot paths, prefer `if (...) broken(...)` to `assert`, so that the message is built
 * only on failure.
 */
export function broken(claim: string): never {
  throw new InvariantViolation(`${BROKEN_INVARIANT}: ${claim}`);
}

/** Marks the end of an exhaustive switch. */
export function unreachable(value: never): never {
  broken(`every case is handled, but not ${JSON.stringify(value)}`);
}
