import type { Fingerprint } from './fingerprint.ts';

/** Names the room whose replica is saved as a rollback. */
export interface RollbackTarget {
  readonly app: string;
  readonly roomId: string;
  /** The room that lists the rollback. */
  readonly clusterId: string;
}

export interface DiscardTerms extends RollbackTarget {
  /** The replica that replaces the discarded one. */
  readonly survivor: Fingerprint;
  /**
   * What to do with writes that the survivor lacks. `keep`: keep the replica. `save`: save a rollback, and keep the
   * replica if that fails. `drop`: save a rollback, but go ahead even without space, because the user has agreed to
   * lose them.
   */
  readonly ownWrites: 'keep' | 'save' | 'drop';
}

/**
 * - `discarded`: the survivor or a rollback has all of the replica's writes.
 * - `dropped`: its writes are lost, because a rollback does not fit.
 * - `no-space`: it stays, because a rollback does not fit.
 * - `diverged`: it stays, because both sides have writes of their own.
 * - `ahead`: it stays, because only this side has writes of its own.
 * - `unknown`: it stays, because it cannot be read, or has yet to receive a write that was acknowledged to its tab.
 */
export type DiscardResult = 'discarded' | 'dropped' | 'no-space' | 'diverged' | 'ahead' | 'unknown';
