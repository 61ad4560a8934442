/** The library's public interface: docs/library-reference.md. */

import type { Codec, Json } from '../../tab/api/codec.ts';
import type { NoSchemas, Schemas } from '../../tab/api/schemas.ts';
import { deleteRooms, list, open } from './open/open-cluster.ts';
import type { ClusterOptions, CreateOptions, DeleteOptions } from './api/options.ts';
import type { Cluster, KnownCluster } from './api/types.ts';

/**
 * Opens a cluster as a member. Resolves once the tab's node is running; use `ready` to wait until it can write. Throws
 * a `TypeError` for invalid options, and a `ClusterError` if the node cannot start.
 *
 * Open each room once and share the object, because every call becomes a separate member, including a call in an
 * iframe. If a page opens several rooms:
 *
 * - After a reload, the calls resume their previous identities in call order.
 * - The tab's previous room is the one that it opened last, or the room to which that one has moved. If you close that
 *   room while an earlier one is open, the earlier one takes its place.
 *
 * Importing the library is safe anywhere, but the call rejects on a server, in a worker and in a sandboxed frame.
 */
export function openCluster<S extends Schemas = NoSchemas>(
  options: ClusterOptions<string, S> & { readonly codec?: undefined },
): Promise<Cluster<string, S>>;
export function openCluster<S extends Schemas = NoSchemas>(
  options: ClusterOptions<Uint8Array, S> & { readonly codec: 'bytes' },
): Promise<Cluster<Uint8Array, S>>;
export function openCluster<V = Json, S extends Schemas = NoSchemas>(
  options: ClusterOptions<V, S> & { readonly codec: 'json' | Codec<V> },
): Promise<Cluster<V, S>>;
export async function openCluster(options: unknown): Promise<unknown> {
  return open(options, 'openCluster');
}

/** Creates a new cluster, even if this browser already has one, and opens it as `openCluster` does. */
export function createCluster<S extends Schemas = NoSchemas>(
  options: CreateOptions<string, S> & { readonly codec?: undefined },
): Promise<Cluster<string, S>>;
export function createCluster<S extends Schemas = NoSchemas>(
  options: CreateOptions<Uint8Array, S> & { readonly codec: 'bytes' },
): Promise<Cluster<Uint8Array, S>>;
export function createCluster<V = Json, S extends Schemas = NoSchemas>(
  options: CreateOptions<V, S> & { readonly codec: 'json' | Codec<V> },
): Promise<Cluster<V, S>>;
export async function createCluster(options: unknown): Promise<unknown> {
  return open(options, 'createCluster');
}

/**
 * Lists the app's clusters that this browser has created or joined, most recently opened first. A cluster appears only
 * once creating or joining it has succeeded, so a mistyped link is never listed.
 */
export async function listClusters(options: { readonly app: string }): Promise<KnownCluster[]> {
  return list(options);
}

/**
 * Closes and hides the cluster in all tabs of this browser at once. It then hands over, as `leave` does, and deletes
 * the data and the secret here. If other members may still need this browser, it throws `not-handed-over`, and keeps
 * the copy.
 *
 * The room's views become empty. If the page closes first, the app's next opening finishes the deletion. Other browsers
 * keep their copies.
 *
 * - `not-handed-over` means that this browser has a vote and no other member took it over. Members that were removed
 *   for their absence count too, if they were the last. Under `tabraft keep`, the call never hands over.
 * - `not-running` means that another tab is blocked, the worker did not start, or the browser did not delete the data.
 * - After an error, the copy stays hidden. The room's link opens it again. Otherwise, a repeated call or the app's next
 *   opening continues the handover.
 *
 * A deletion removes only what existed when you called it. Calls that are opening the room in any tab throw `closed`.
 * Later calls that might open it wait for the deletion and keep their room, or throw `not-running` after 30 seconds. If
 * a tab was suspended during a deletion or `leave`, switch to it or close it.
 *
 * Deleting the app's last listed room also deletes the copies that `listClusters` does not show, such as that of an
 * interrupted restore, unless a tab has their room open.
 */
export async function deleteCluster(options: DeleteOptions & { readonly invitation: string }): Promise<void> {
  return deleteRooms(options, 'deleteCluster');
}

/**
 * Signs this browser out: does what `deleteCluster` does for all of the app's clusters, including those that a tab is
 * still creating, restoring or joining. It also erases the app's guest identities.
 *
 * A room that fails does not stop the others. Without `force`, it ignores a hidden copy that an earlier user's sign-out
 * had to keep.
 */
export async function deleteAllClusters(options: DeleteOptions): Promise<void> {
  return deleteRooms(options, 'deleteAllClusters');
}

export type { Rollback } from './rollbacks/rollbacks.ts';
export type { Advice } from './status/advice.ts';
export { ClusterError, type ErrorCode, type Outcome } from '../../tab/api/cluster-error.ts';
export { isGuestLink } from './api/guest-link.ts';
export { redactLinks } from './api/link-text.ts';
export { takeLink } from './api/taken-link.ts';
export type * from '../../tab/api/types.ts';
export type * from './api/types.ts';
export type { LockMode } from '../../core/kv/lock-mode.ts';
export type { Quorum } from '../../core/session/voting.ts';
export type { MemberView, Role } from '../../node/contract/contract.ts';
export type { Consistency } from '../../shared/base/results.ts';
export type { WorkerSource } from './browser/find-worker.ts';
export type { Codec, Json } from '../../tab/api/codec.ts';
export type {
  EntryKey,
  KeyUnder,
  LongestPrefix,
  MarkedPrefix,
  NoSchemas,
  PrefixesOf,
  Schema,
  SchemaResult,
  Schemas,
  SchemaValue,
  ValueAt,
  ValueUnder,
  Writable,
} from '../../tab/api/schemas.ts';
export type { IceProblem, IceReport } from '../../tab/webrtc/ice-report.ts';
export type { LinkChannel, PathKind } from '../../tab/net/path.ts';
export type {
  ActionsDiagnosis,
  Diagnosis,
  GuestsDiagnosis,
  LinkDiagnosis,
  NodeDiagnosis,
  StorageDiagnosis,
} from './status/diagnosis.ts';
export type { LogEvent, LogFields, Logger, LogLevel } from './status/logger.ts';
export type { AskForIceServers } from '../../tab/webrtc/ice-servers.ts';
export type { ClusterOptions, CreateOptions, DeleteOptions } from './api/options.ts';
export type { Outage } from './status/outage.ts';
export type { ForkKind } from './common/departure-messages.ts';
export type { ClusterMember, ClusterStatus, Fork, Phase } from './status/status.ts';
