import type { NodeConfig } from '../../shared/config/node-config.ts';
import type { VotingPolicy } from '../../core/session/voting.ts';
import type { BootstrapState } from '../../node/replica/bootstrap-state.ts';
import type { Ancestor } from './ancestors.ts';
import type { MemberView, NodeApi, NodeStatus, SeenWrite } from '../../node/contract/contract.ts';
import type { DiscardResult, DiscardTerms, RollbackTarget } from './discard-terms.ts';
import type { Fingerprint } from './fingerprint.ts';

// What rooms add to the contract between a page and its worker.

export interface RoomConfig extends NodeConfig {
  /**
   * How voters are reassigned as tabs join and leave, if this node creates the cluster. If absent, a voter is treated
   * like an always-on server, and replaced only after `timing.replaceVoterMs`.
   */
  readonly voting?: VotingPolicy;
}

export interface RoomStatus extends NodeStatus {
  /** The state of voter placement. Absent if the node has no voting policy. */
  readonly voting?: VotingStatus;
  /** The result of comparing replicas. Absent if all linked nodes share this node's history. */
  readonly copies?: CopiesStatus;
  /** The closed copies of this browser with writes that this node's history lacks. Absent: there are none. */
  readonly forkedSiblings?: readonly string[];
  /**
   * A closed copy with writes that this node lacks, while this node has none of its own. The tab should run it instead.
   */
  readonly newerSibling?: string;
  /** The value of `ANCESTORS_KEY`. Absent: there is none. */
  readonly ancestors?: string;
  /** True if the history lacks a write that this member applied in an earlier run but never stored. */
  readonly hasLostWrite?: true;
  /** Guests have been invited, so the page must serve them. */
  readonly hasGuestKeys?: true;
}

/** What a node has found by comparing its copy with those of the linked nodes (docs/decisions/copied-replicas.md). */
export interface CopiesStatus {
  /** The links that carry no Raft messages, because the replicas at their ends are incompatible. */
  readonly apart: readonly string[];
  /** This copy and a linked one each have writes of their own. */
  readonly isForked: boolean;
  /** The node has abandoned its replica, and its page must fetch another one. */
  readonly isOutdated: boolean;
  /** Another history has writes that this one will never get. */
  readonly lacksWrites: boolean;
  /** The links to the copies that can replace this one, best first. In a fork, those of the other side. */
  readonly sources: readonly string[];
}

/**
 * A tab's plans. With `yield`, it gives up its vote because it is closing or is a stand-in. With `leave`, it gives up
 * its membership.
 */
export const DEPARTURE_INTENTS = ['stay', 'yield', 'leave'] as const;
export type DepartureIntent = (typeof DEPARTURE_INTENTS)[number];

/**
 * `removed`: the cluster has removed this member. `alone`: it is the last one, and keeps the cluster. `failed`: it is
 * still a member. `unknown`: its removal was requested, and may still be committed.
 */
export type LeaveResult = 'removed' | 'alone' | 'failed' | 'unknown';

/** What a tab announces about itself and its browser. */
export interface TabAnnouncement {
  readonly wish: DepartureIntent;
  /** For how long the tab has been open. */
  readonly ageMs: number;
  /** The members that its browser stores. */
  readonly stored: readonly string[];
  /** The stored members that no tab runs. */
  readonly closed: readonly string[];
  /** The tab has the option `keeper`. */
  readonly isKeeper?: boolean | undefined;
}

export type Voter = Pick<MemberView, 'id' | 'name'> & { readonly isKeeper?: boolean | undefined };

/** The state of the votes. A page needs it to stand in for closed tabs and to explain an outage. */
export interface VotingStatus {
  readonly policy: VotingPolicy;
  /** The members in the browsers of keepers. Absent: there are none. */
  readonly keepers?: readonly string[];
  /** The sets of voters that each need a majority. There are two while the configuration is joint. */
  readonly electorates: readonly (readonly string[])[];
  /** The configuration is committed, and not joint. */
  readonly isSettled: boolean;
  /** The voters before the change that is in progress. Absent: the configuration is settled. */
  readonly formerVoters?: readonly string[];
  /** The term of the last log entry. */
  readonly lastTerm: number;
  /** The commit index that the node stored when it was last idle. 0: it has stored none in this run. */
  readonly idleIndex: number;
  /** The sets of voters whose majorities can elect a leader, as far as this log shows. */
  readonly ballot: readonly (readonly Voter[])[];
  /** The shortest election timeout. It adapts to network latency, so the page derives its own timeouts from it. */
  readonly electionTimeoutMs: number;
  /** The round trip of this node's writes, in coarse steps. The election timeout follows it only up to a limit. */
  readonly roundTripMs?: number;
  /**
   * The end of the log with which this cluster was started anew. Null: it was not, or a later snapshot has replaced
   * that information.
   */
  readonly origin: { readonly lastTerm: number; readonly lastIndex: number } | null;
  /** The members that this browser stores. Null: not known yet. */
  readonly siblings: Pick<TabAnnouncement, 'stored' | 'closed'> | null;
  /** The members whose tabs are known to be closed. */
  readonly left: readonly string[];
  /** The members that a stand-in or a closing tab runs. Absent: there are none. */
  readonly ending?: readonly string[];
}

/** News about the `page` that runs a member. `isLocal` is true if that page was in this browser. */
export type DepartureHint = { readonly member: string; readonly page: string } & (
  | { readonly type: 'presence'; readonly presence: TabAnnouncement }
  | { readonly type: 'disconnected' }
  | { readonly type: 'goodbye'; readonly lease: number | null; readonly isLocal: boolean }
);

/** The last write that this browser has noted for the node's own member, or for a closed one. */
export type SeenHint = SeenWrite & { readonly type: 'seen'; readonly member: string };

/** Hints share the port of link commands, so that a goodbye follows the removal of its tab's link. */
export type RoomHint = DepartureHint | SeenHint;

export interface BackupRequest {
  readonly app: string;
  readonly roomId: string;
  /** The result of the call `capture`. */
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
  /** Everything this node stores, for another node's `adoptCopy`. Null: its replica is empty or abandoned. */
  logCopy(): Uint8Array | null;
  /** Describes the state that this node has applied. */
  fingerprint(): Promise<Fingerprint>;
  /** The digest of that state at an earlier revision. Null: the revision is too old. */
  digestAt(revision: number): Promise<string | null>;
  /** Prepares a successor of this room, whose secret is `secret`, from one of its replicas. */
  successorState(state: BootstrapState, secret: string): Promise<SuccessorState>;
  /** The members that the browser stores of a room, by default this one. */
  storedMembers(clusterId?: string): Promise<string[]>;
  /** Prepares to discard this node's replica. It also works after `stop`, and deletes nothing. */
  discardOwn(terms: DiscardTerms): Promise<DiscardResult>;
  /** Like `discardOwn`, for a replica that another worker of this browser runs. */
  discardFetched(state: BootstrapState, terms: DiscardTerms): Promise<DiscardResult>;
  /** Like `discardOwn`, for a closed replica of the room `terms.clusterId`. Null: a worker runs it. */
  discardClosed(member: string, terms: DiscardTerms): Promise<DiscardResult | null>;
  /** The data of a closed replica, for a successor. Null: a worker runs it, or it is empty or unreadable. */
  closedState(member: string): Promise<BootstrapState | null>;
  /** Abandons this replica in order to join the other side of a fork. */
  leaveFork(): void;
  /** Discards and deletes the closed copies of this browser whose histories have diverged from this one. */
  dropOtherSide(target: RollbackTarget): Promise<DiscardResult[]>;
  /**
   * Stops a node that has abandoned its replica, then discards and deletes that replica. The fetched `copy` is stored
   * as `newMember` before the deletion.
   */
  adoptCopy(copy: Uint8Array, newMember: string | null, target: RollbackTarget): Promise<DiscardResult[]>;
}

export interface RoomApi extends NodeApi<RoomStatus, RoomConfig>, CopyCalls {
  /** The keys that the operation `capture` has captured, without the ephemeral ones. Called once for each capture. */
  backup(request: BackupRequest): Promise<Blob>;
  /**
   * Keeps the node running for at most `timeoutMs`, so that the leader can move this member's vote. Only `leave` has a
   * result.
   */
  handOver(intent: 'yield' | 'leave', timeoutMs: number): Promise<LeaveResult | null>;
  /** Resolves once another worker waits for this member's lock. */
  untilWanted(): Promise<void>;
}

/** What the page adds to a `Backup`. */
export interface RestoreOptions {
  /** The keys of the revoked invitations and guest removals that the restore must not undo. */
  readonly revocations?: readonly string[];
}
