import type { MemberId } from '../common/ids.ts';

/**
 * The codecs reject entries above these limits. Every writer must respect them, so that no server stores or sends an
 * entry that cannot be decoded.
 */
export const MAX_COMMAND_BYTES = 16 * 1024 * 1024;
export const MAX_MEMBERS = 100;
/** The maximum number of other observers between an observer and the nearest member (docs/decisions/membership.md). */
export const MAX_ANCESTORS = 4;

/**
 * The cluster rejects writes that would make its state larger than this (`size-limit.ts`). The value stays within two
 * limits: a snapshot has at most `MAX_SNAPSHOT_BYTES`, and a browser's `Map` holds at most 16 million keys, each of
 * which counts as at least 64 bytes.
 */
export const MAX_STATE_BYTES = 768 * 1024 * 1024;
/**
 * The largest snapshot that a server accepts from another server. The limit does not apply to a server's own snapshots,
 * which it must always be able to load.
 */
export const MAX_SNAPSHOT_BYTES = 2 * 1024 * 1024 * 1024;

/** A server of the cluster. Voters count towards quorums. Learners only receive the log (dissertation §4.2.1). */
export interface Member {
  readonly id: MemberId;
  readonly name: string;
  readonly kind: 'voter' | 'learner';
}

/**
 * The replicated configuration. A server uses the newest one in its log, committed or not (dissertation §4.1).
 * `namesAssigned` counts all display names ever assigned, so that no name is used twice.
 */
export interface Configuration {
  readonly members: readonly Member[];
  /** In a joint configuration (C_old,new, dissertation §4.3), all members of the old configuration. Otherwise null. */
  readonly outgoing: readonly Member[] | null;
  readonly namesAssigned: number;
}

export type Payload =
  | { readonly kind: 'noop' }
  /** `timeMs` is log time. It advances while a server leads, and never decreases along the log. */
  | { readonly kind: 'command'; readonly command: Uint8Array; readonly timeMs: number }
  | { readonly kind: 'configuration'; readonly configuration: Configuration }
  /**
   * Upgrades the cluster version. This entry and all later ones may use the features of that version. It is not a
   * command, because nodes skip undecodable commands in the first cluster version, whereas an unknown kind of entry
   * stops them.
   */
  | { readonly kind: 'level'; readonly level: number };

/** `index` starts at 1. Index 0 with term 0 stands for the empty log. */
export interface LogEntry {
  readonly index: number;
  readonly term: number;
  readonly payload: Payload;
}

/**
 * What a server must remember across restarts besides its log (Figure 2, "persistent state"). `commitIndex` is a hint
 * that saves work after a restart. Losing an increase of it does no harm.
 */
export interface HardState {
  readonly term: number;
  readonly votedFor: MemberId | null;
  readonly commitIndex: number;
}

/** Describes a snapshot, which covers everything up to and including (`index`, `term`) (§7). */
export interface SnapshotMetadata {
  readonly index: number;
  readonly term: number;
  /** Log time of the last command that the snapshot covers. */
  readonly timeMs: number;
  /** The configuration in force at `index`. */
  readonly configuration: Configuration;
  /** The index of the entry that holds `configuration`. */
  readonly configurationIndex: number;
  /** The length of the snapshot's data. */
  readonly bytes: number;
  /** The CRC-32 of the snapshot's data. */
  readonly checksum: number;
}

export interface RaftSnapshot {
  readonly metadata: SnapshotMetadata;
  /** The state machine's data, opaque to Raft. Never empty. */
  readonly data: Uint8Array;
}

/** A server's snapshot. `data` is null for a large snapshot, which is kept only in storage, in chunks. */
export interface HeldSnapshot extends Omit<RaftSnapshot, 'data'> {
  readonly data: Uint8Array | null;
}
