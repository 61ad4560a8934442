import type { DatedTerms } from '../contract/invitation-updates.ts';
import type { SeenHistory } from './seen-histories.ts';

/**
 * What a browser has seen committed in one room that ends or narrows guests' access. Invitation ids are unique and not
 * secret, so it can safely be applied to a fork, a successor or a restored backup.
 */
export interface Revocations {
  /** The keys of the revoked invitations, and the keys that mark guests as removed, oldest first. */
  readonly keys: readonly string[];
  /** The latest update of each invitation, newest first. */
  readonly updates: readonly DatedTerms[];
  /** See `restoreTimeOf`. */
  readonly restoredAt: number;
}

export interface RoomRecords {
  readonly revocations: Revocations;
  /** The room's part of the app's `SeenHistories`. */
  readonly histories: { readonly app: string; readonly seen: readonly SeenHistory[] };
  /** The latest `ForkRecord`. */
  readonly fork: {
    readonly stamp: number;
    readonly kind: string;
    /** The device's date at which the report expires, or 0 if it has ended. */
    readonly until: number;
    /** The members whose closed replicas have been reported. */
    readonly reported: readonly string[];
  };
}

/**
 * Stores the facts about a room that must survive a crash, and be readable without loading a replica. `eraseRoom`
 * deletes them.
 */
export interface RecordStore {
  /** Returns the records in the order of `clusterIds`. */
  read<Name extends keyof RoomRecords>(
    name: Name,
    clusterIds: readonly string[],
  ): Promise<(RoomRecords[Name] | undefined)[]>;
  /** Returns the records of all rooms, across apps. */
  readAll<Name extends keyof RoomRecords>(name: Name): Promise<RoomRecords[Name][]>;
  /** Replaces a record in one durable transaction. Writes nothing if `change` returns an equal record. */
  update<Name extends keyof RoomRecords>(
    name: Name,
    clusterId: string,
    change: (stored: RoomRecords[Name] | undefined) => RoomRecords[Name],
  ): Promise<void>;
}
