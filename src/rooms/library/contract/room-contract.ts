import type { NodeConfig } from '../../../shared/config/node-config.ts';
import type { DepartureIntent, VotingPolicy } from '../../../core/session/voting.ts';
import type { BootstrapState } from '../../../node/replica/bootstrap-state.ts';
import type { Ancestor } from './ancestors.ts';
import type { MemberView, NodeApi, NodeStatus, SeenWrite } from '../../../node/contract/contract.ts';
import type { DiscardResult, DiscardTerms, RollbackTarget } from './discard-terms.ts';
import type { Fingerprint } from './fingerprint.ts';
import type { DatedTerms } from './invitation-updates.ts';

// The types that rooms add to the interface between a page and its worker.

export interface RoomConfig extends NodeConfig {
  /** The policy for reassigning votes as tabs join and leave. It is used only if this node creates the cluster. */
  readonly voting: VotingPolicy;
}

export interface RoomStatus extends NodeStatus {
  /** The state of voter placement. */
  readonly voting?: VotingStatus;
  /** The result of comparing replicas. Absent if all linked nodes share this node's history. */
  readonly copies?: CopiesStatus;
  /**
   * The members stored in this browser, but not running, whose replicas have forked from this node's: each side has
   * writes that the other lacks. Absent if there are none.
   */
  readonly forkedSiblings?: readonly string[];
  /**
   * A member stored in this browser, but not running, whose replica has all of this node's writes and more. The tab
   * should switch to that member.
   */
  readonly newerSibling?: string;
  /** The members stored in this browser whose replicas proved corrupt when the node started. Absent if there are none. */
  readonly unreadableSiblings?: readonly string[];
  /** The rooms that preceded this one, as the JSON stored under `ANCESTORS_KEY`. Absent if the key does not exist. */
  readonly ancestors?: string;
  /**
   * True if this member applied a write in an earlier run, and a later leader has committed a different entry at its
   * index.
   */
  readonly hasLostWrite?: true;
  /** True if guests have been invited, in which case the page must serve them. */
  readonly hasGuestKeys?: true;
}

/** The result of comparing a node's replica with those of its peers (docs/decisions/recovery.md). */
export interface CopiesStatus {
  /** The links that carry no Raft messages, because the replicas at their ends are incompatible. */
  readonly apart: readonly string[];
  /** True if this replica and a peer's replica each have writes that the other lacks. */
  readonly isForked: boolean;
  /** True if the node has abandoned its replica, so its page must fetch another one. */
  readonly isOutdated: boolean;
  /**
   * True if the node has seen a diverged replica with writes that its own lacks. Raft cannot replicate those writes.
   */
  readonly lacksWrites: boolean;
  /**
   * The ids of the links to peers whose replicas can replace this one, most up to date first. In a fork, these are the
   * peers on the other side.
   */
  readonly sources: readonly string[];
}

/**
 * The outcome of a member's attempt to leave the cluster.
 *
 * - `removed`: the cluster has removed the member.
 * - `alone`: the member was not removed, because it is the last one.
 * - `failed`: the member was not removed.
 * - `unknown`: the removal was requested, and may still be committed.
 */
export type LeaveResult = 'removed' | 'alone' | 'failed' | 'unknown';

/** The information that a tab sends to the other tabs about itself and its browser. */
export interface TabAnnouncement {
  readonly wish: DepartureIntent;
  /** How long the tab has been open. */
  readonly ageMs: number;
  /** The members whose replicas are stored in the tab's browser. */
  readonly stored: readonly string[];
  /** The members in `stored` that are not currently running. */
  readonly closed: readonly string[];
  /** True if the tab opened the room with the `keeper` option. */
  readonly isKeeper?: boolean | undefined;
}

export type Voter = Pick<MemberView, 'id' | 'name'> & { readonly isKeeper?: boolean | undefined };

/** Describes the cluster's voters. The page uses this to start stand-ins for closed tabs and to explain an outage. */
export interface VotingStatus {
  readonly policy: VotingPolicy;
  /** The members that belong to keeper browsers. Absent if there are none. */
  readonly keepers?: readonly string[];
  /** True if a browser was removed for its absence, and has neither returned nor left since. */
  readonly hasAbsentBrowsers?: true;
  /** The sets of voters that each need a majority. There are two while the configuration is joint. */
  readonly electorates: readonly (readonly string[])[];
  /** True if no membership change is in progress: the configuration is committed and is not joint. */
  readonly isSettled: boolean;
  /** The voters before the membership change in progress. Absent if `isSettled` is true. */
  readonly formerVoters?: readonly string[];
  /** The term of the last log entry. */
  readonly lastTerm: number;
  /** The commit index that the node stored when it was last idle, or 0 if it has not done so since it started. */
  readonly idleIndex: number;
  /** The sets of voters whose majorities can elect a leader, as far as this log shows. */
  readonly ballot: readonly (readonly Voter[])[];
  /** The shortest election timeout. It adapts to network latency, so the page derives its own timeouts from it. */
  readonly electionTimeoutMs: number;
  /**
   * The round-trip time of this node's writes, rounded down. It is reported separately because `electionTimeoutMs`
   * grows with latency only up to a limit.
   */
  readonly roundTripMs?: number;
  /**
   * The log position at which this cluster began, if it was created from existing data, as by `startAnew()`. Null
   * otherwise, or if its first snapshot, which records the position, has been replaced.
   */
  readonly origin: { readonly lastTerm: number; readonly lastIndex: number } | null;
  /** The members stored in this browser, or null until the worker has listed them. */
  readonly siblings: Pick<TabAnnouncement, 'stored' | 'closed'> | null;
  /** The members whose tabs are known to be closed. */
  readonly left: readonly string[];
  /** The members that are about to stop, because a stand-in or a closing tab runs them. Absent if there are none. */
  readonly ending?: readonly string[];
}

/**
 * Tells the worker that `page`, which runs `member`, has sent an announcement, disconnected or closed. `isLocal` is
 * true if that page was in this browser.
 */
export type DepartureHint = { readonly member: string; readonly page: string } & (
  | { readonly type: 'presence'; readonly presence: TabAnnouncement }
  | { readonly type: 'disconnected' }
  | { readonly type: 'goodbye'; readonly lease: number | null; readonly isLocal: boolean }
);

/**
 * Tells the worker the last write that `member` applied, as recorded by its page. `member` is the node's own member, or
 * another one in this browser that is not running.
 */
export type SeenHint = SeenWrite & { readonly type: 'seen'; readonly member: string };

/**
 * A notification from the page to its worker. Hints use the same message port as link commands, so the worker removes a
 * closed tab's link before it receives that tab's goodbye.
 */
export type RoomHint = DepartureHint | SeenHint;

export interface BackupRequest {
  readonly app: string;
  readonly roomId: string;
  /** Identifies the state to back up. The `capture` operation returns this id. */
  readonly capture: string;
  readonly withInvitations: boolean;
}

export interface SuccessorState {
  readonly state: BootstrapState;
  readonly base: Ancestor['base'];
  readonly fingerprint: Fingerprint;
}

/** The calls with which an app's page compares, replaces and discards replicas during recovery. */
export interface CopyCalls {
  /**
   * Encodes this node's state and log, for another node's `adoptCopy`. Returns null if the replica is empty or
   * abandoned.
   */
  logCopy(): Uint8Array | null;
  /** Describes the state that this node has applied. */
  fingerprint(): Promise<Fingerprint>;
  /** Returns the digest that the user data had at an earlier revision, or null if the revision is too old. */
  digestAt(revision: number): Promise<string | null>;
  /** Builds a successor's initial state from `state`, a replica of this room. `secret` is this room's secret. */
  successorState(state: BootstrapState, secret: string): Promise<SuccessorState>;
  ancestorsIn(state: BootstrapState): Promise<Ancestor[]>;
  /** Lists a room's members that are stored in this browser. `clusterId` defaults to this room. */
  storedMembers(clusterId?: string): Promise<string[]>;
  /**
   * Checks whether this node's replica may be discarded, and saves a rollback if necessary. It deletes nothing, and
   * also works after `stop`.
   */
  discardOwn(terms: DiscardTerms): Promise<DiscardResult>;
  /** Like `discardOwn`, for a replica that another worker of this browser runs. */
  discardFetched(state: BootstrapState, terms: DiscardTerms): Promise<DiscardResult>;
  /**
   * Like `discardOwn`, for a stored member of the room `terms.clusterId`. Returns null if a worker is running that
   * member.
   */
  discardClosed(member: string, terms: DiscardTerms): Promise<DiscardResult | null>;
  /**
   * Reads a stored member's state, so that a successor can be created from it. Returns null if a worker is running the
   * member, or if its replica is empty or unreadable.
   */
  closedState(member: string): Promise<BootstrapState | null>;
  /** Abandons this replica in order to join the other side of a fork. */
  leaveFork(): void;
  /**
   * Deletes this browser's replicas that are not running and have diverged from this node's. A replica with writes that
   * this node lacks is first saved as a rollback.
   */
  dropOtherSide(target: RollbackTarget): Promise<DiscardResult[]>;
  /**
   * Replaces this node's abandoned replica with `copy`, the result of another node's `logCopy`. It stops the node,
   * saves a rollback if necessary, stores `copy` as `newMember`, and only then deletes the old replica.
   */
  adoptCopy(copy: Uint8Array, newMember: string | null, target: RollbackTarget): Promise<DiscardResult[]>;
}

export interface RoomApi extends NodeApi<RoomStatus, RoomConfig>, CopyCalls {
  /**
   * Writes a backup of the keys captured by the `capture` operation, except ephemeral keys. Each capture can be used
   * only once.
   */
  backup(request: BackupRequest): Promise<Blob>;
  /**
   * Waits up to `timeoutMs` for the leader to move this member's vote and, for `leave`, to remove the member. Resolves
   * with null for `yield`. It also waits until a transfer that it needs has been stalled for `idleMs`.
   */
  handOver(intent: 'yield' | 'leave', timeoutMs: number, idleMs?: number): Promise<LeaveResult | null>;
  /** Resolves once another worker is waiting for this member's Web Lock. A stand-in then gives the member up. */
  untilWanted(): Promise<void>;
}

/** Extra options that the page passes to the worker along with the `Backup` to restore. */
export interface RestoreOptions {
  /** The keys of the revoked invitations and guest removals that the restore must not undo. */
  readonly revocations?: readonly string[];
  /** The invitation updates whose restrictions the restore must not undo. */
  readonly updates?: readonly DatedTerms[];
  /** See `restoreTimeOf`. */
  readonly restoredAt?: number;
}
