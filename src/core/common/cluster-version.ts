import { DecodeError, encoded, Reader, type Writer } from './bytes.ts';

/**
 * A cluster version defines what a log and a snapshot may contain. Releases that meet in one cluster use the highest
 * version that all of them read (docs/internals/compatibility.md).
 */

/** The version that release 0.0.1 reads. No entry and no snapshot names it. */
export const FIRST_CLUSTER_VERSION = 1;

/**
 * The highest cluster version that this release reads. A new command, kind of entry or section of a snapshot needs the
 * next one, and is used only once the cluster has that version.
 */
export const CLUSTER_VERSION = 6;

/** From this cluster version on there are revisions, ephemeral keys, and locks. */
export const COORDINATION_VERSION = 2;

/** From this cluster version on, large commands are compressed. */
export const COMPRESSION_VERSION = 3;

/** From this cluster version on, a command can name the command of its session that must take effect before it. */
export const ORDER_VERSION = 4;

/** From this cluster version on, a condition can compare JSON values. */
export const JSON_VERSION = 4;

/** From this cluster version on, the reply to a failed condition holds only the start of each string. */
export const SHORT_REPLY_VERSION = 4;

/** A server that reads this cluster version also reads pings that report a full disk. */
export const FULL_DISK_VERSION = 4;

/**
 * From this cluster version on, a cluster stores its voting policy. A server that reads this version also places votes.
 */
export const VOTING_VERSION = 5;

/** From this cluster version on, one instruction deletes all keys with a prefix. */
export const PREFIX_VERSION = 5;

/** From this cluster version on, a leader sends commit offers. */
export const OFFER_VERSION = 5;

/** From this cluster version on, a condition can cover a range of keys, and deleting a prefix spares reserved keys. */
export const RANGE_VERSION = 6;

/** The cluster version of an entry of unknown kind. Only a later release can know it. */
export const UNKNOWN_CLUSTER_VERSION = Number.MAX_SAFE_INTEGER;

/** The node must stop, because it cannot read what its cluster uses. Its message is for the user. */
export class NewerVersionError extends Error {
  override readonly name = 'NewerVersionError';

  constructor() {
    super('This cluster uses a newer version. Reload the page.');
  }
}

/** A part of the data has a kind that this release does not know, or that the cluster version does not have. */
export class UnknownKindError extends DecodeError {}

/** A command needs a higher cluster version than the cluster has. */
export class NotYetError extends DecodeError {
  constructor() {
    super('some tabs of this cluster run an older version, which cannot do this: reload them');
  }
}

/**
 * Handles a command in the log that cannot be decoded. Returns the reason if every node ignores the command. In the
 * first cluster version that is always so: release 0.0.1 ignores what it cannot decode, and accepts it as a leader. In
 * later versions leaders reject such commands, so a command of unknown kind shows that this node is too old.
 */
export function judgeUndecodable(error: unknown, clusterVersion: number): string {
  if (!(error instanceof DecodeError)) throw error;
  if (error instanceof UnknownKindError && clusterVersion > FIRST_CLUSTER_VERSION)
    throw new NewerVersionError();
  return error.message;
}

// ── Snapshots ───────────────────────────────────────────────────────────────────────────────────

/**
 * Starts a snapshot of any cluster version but the first. Release 0.0.1 expects a time here, and no time has these
 * bytes. So it stops before it stores the snapshot.
 */
const VERSION_PREFIX = new Uint8Array(8).fill(0xff);

export function writeClusterVersion(writer: Writer, clusterVersion: number): void {
  if (clusterVersion === FIRST_CLUSTER_VERSION) return;
  writer.raw(VERSION_PREFIX);
  writer.integer(clusterVersion);
}

/** Reads what `writeClusterVersion` wrote, and leaves the rest of the snapshot unread. */
export function readClusterVersion(reader: Reader): number {
  if (!reader.skip(VERSION_PREFIX)) return FIRST_CLUSTER_VERSION;
  const clusterVersion = reader.integer();
  if (clusterVersion <= FIRST_CLUSTER_VERSION) throw new DecodeError('a snapshot has an invalid level');
  return clusterVersion;
}

/** The cluster version at a snapshot, from the snapshot's data. */
export function versionOfSnapshot(data: Uint8Array): number {
  return readClusterVersion(new Reader(data));
}

/**
 * A snapshot that holds only its version. A server that reads less than `clusterVersion` gets it, cannot restore it,
 * and stops.
 */
export function encodeVersionOnlySnapshot(clusterVersion: number): Uint8Array {
  return encoded((writer) => writeClusterVersion(writer, clusterVersion));
}

export function isVersionOnlySnapshot(data: Uint8Array): boolean {
  const reader = new Reader(data);
  return readClusterVersion(reader) > FIRST_CLUSTER_VERSION && reader.isAtEnd;
}
