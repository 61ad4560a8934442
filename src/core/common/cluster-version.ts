import { DecodeError, encoded, Reader, type Writer } from './bytes.ts';

/**
 * A cluster version defines what a log and a snapshot may contain. If a cluster's members run different releases, it
 * uses the highest version that all of them support (docs/internals/compatibility.md).
 */

/** The cluster version of release 0.0.1. It is the default, and is never written to an entry or snapshot. */
export const FIRST_CLUSTER_VERSION = 1;

/**
 * The highest cluster version that this release supports. Increment it when adding a command, an entry kind or a
 * snapshot section, and use the new feature only in clusters that have upgraded to that version.
 */
export const CLUSTER_VERSION = 6;

/**
 * The lowest cluster version in which this release writes. Every release that may share a cluster with this one supports
 * it. Lower versions occur only in stored data, and until the first upgrade of a lab cluster that 2.0.0 has created.
 */
export const MIN_WRITE_VERSION = 6;

/** From this cluster version on there are revisions, ephemeral keys, and locks. */
export const COORDINATION_VERSION = 2;

/** From this cluster version on, large commands are compressed. */
export const COMPRESSION_VERSION = 3;

/** From this cluster version on, a command can require that an earlier command of its session is applied first. */
export const ORDER_VERSION = 4;

/** From this cluster version on, a condition can compare JSON values. */
export const JSON_VERSION = 4;

/** From this cluster version on, the reply to a failed condition holds only the start of each string. */
export const SHORT_REPLY_VERSION = 4;

/**
 * From this cluster version on, a cluster stores its voting policy. A server that supports this version can also choose
 * the voters according to that policy.
 */
export const VOTING_VERSION = 5;

/** From this cluster version on, one instruction deletes all keys with a prefix. */
export const PREFIX_VERSION = 5;

/** From this cluster version on, a leader sends commit offers. */
export const OFFER_VERSION = 5;

/** From this cluster version on, a condition can cover a range of keys, and deleting a prefix spares reserved keys. */
export const RANGE_VERSION = 6;

/** The cluster version assumed for an entry of unknown kind. It is higher than any that this release supports. */
export const UNKNOWN_CLUSTER_VERSION = Number.MAX_SAFE_INTEGER;

/** Stops a node whose release is too old for its cluster's data. The error message is shown to the user. */
export class NewerVersionError extends Error {
  override readonly name = 'NewerVersionError';

  constructor() {
    super('This cluster uses a newer version. Reload the page.');
  }
}

/** Thrown when a command or instruction has a kind that this release does not know. */
export class UnknownKindError extends DecodeError {}

/** A command needs a higher cluster version than the cluster has. */
export class NotYetError extends DecodeError {
  constructor() {
    super('some tabs of this cluster run an older version, which cannot do this: reload them');
  }
}

/**
 * Decides what to do about a log command that cannot be decoded. Returns the error message if every node ignores the
 * command, or throws `NewerVersionError` if this node is too old for it.
 *
 * In the first cluster version, such commands are always ignored, because leaders of release 0.0.1 appended them
 * unchecked. In later versions leaders reject them, so a command of unknown kind must come from a newer release.
 */
export function judgeUndecodable(error: unknown, clusterVersion: number): string {
  if (!(error instanceof DecodeError)) throw error;
  if (error instanceof UnknownKindError && clusterVersion > FIRST_CLUSTER_VERSION)
    throw new NewerVersionError();
  return error.message;
}

// ── Snapshots ───────────────────────────────────────────────────────────────────────────────────

/**
 * The first bytes of a snapshot in every cluster version but the first. A snapshot of the first version starts with a
 * timestamp, and these bytes are not a valid one.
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

/** Reads the cluster version from a snapshot's data. */
export function versionOfSnapshot(data: Uint8Array): number {
  return readClusterVersion(new Reader(data));
}

/**
 * Encodes a snapshot that contains only the cluster version. The leader sends it to a server that does not support that
 * version, to make the server stop.
 */
export function encodeVersionOnlySnapshot(clusterVersion: number): Uint8Array {
  return encoded((writer) => writeClusterVersion(writer, clusterVersion));
}

export function isVersionOnlySnapshot(data: Uint8Array): boolean {
  const reader = new Reader(data);
  return readClusterVersion(reader) > FIRST_CLUSTER_VERSION && reader.isAtEnd;
}
