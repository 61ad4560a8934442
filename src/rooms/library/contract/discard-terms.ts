import type { Fingerprint } from './fingerprint.ts';

/** Names the room whose replica is saved as a rollback. */
export interface RollbackTarget {
  readonly app: string;
  readonly roomId: string;
  /** The cluster id of the room in whose rollback list the replica will appear. */
  readonly clusterId: string;
}

export interface DiscardTerms extends RollbackTarget {
  /** The replica that replaces the discarded one. */
  readonly survivor: Fingerprint;
  /**
   * What to do if the replica has writes that `survivor` lacks:
   *
   * - `keep`: keep the replica.
   * - `save`: save a rollback and discard the replica. If the rollback cannot be saved, keep the replica.
   * - `drop`: like `save`, but discard the replica even if storage is full, because the user has agreed to lose those
   *   writes.
   */
  readonly ownWrites: 'keep' | 'save' | 'drop';
}

/**
 * The outcome of an attempt to discard a replica in favour of another one, the survivor.
 *
 * - `discarded`: no write is lost, because the survivor or a rollback has them all.
 * - `dropped`: the replica is discarded and its writes are lost, because there is no space for a rollback.
 * - `no-space`: the replica is kept, because there is no space for a rollback.
 * - `diverged`: the replica is kept, because it and the survivor each have writes that the other lacks.
 * - `ahead`: the replica is kept, because it has the survivor's writes and more.
 * - `unknown`: the replica is kept, because it cannot be read, or has not yet received a write that was acknowledged to
 *   its tab.
 */
export type DiscardResult = 'discarded' | 'dropped' | 'no-space' | 'diverged' | 'ahead' | 'unknown';
