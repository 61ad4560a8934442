/** The library's public interface: docs/library-reference.md. */

import type { Codec, Json } from '../tab/api/codec.ts';
import type { NoSchemas, Schemas } from '../tab/api/schemas.ts';
import { open, prepare } from './open/open-cluster.ts';
import type { ClusterOptions, CreateOptions } from './api/options.ts';
import { RoomDeletion } from './app/room-deletion.ts';
import { listRooms } from './app/rooms.ts';
import type { Cluster, KnownCluster } from './api/types.ts';

/**
 * Opens a cluster as a member. Resolves once the tab's node is running; use `ready` to wait until it can write. Throws
 * a `TypeError` for invalid options, and a `ClusterError` if the node cannot start.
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

/** Lists the app's clusters that this browser has created or joined, most recently opened first. */
export async function listClusters(options: { readonly app: string }): Promise<KnownCluster[]> {
  const { parsed, platform, checkStorage } = prepare(options, 'listClusters');
  await checkStorage();
  return listRooms(platform, parsed.app);
}

/** Closes the cluster in all tabs of this browser, and deletes its data and its secret here. Other browsers keep theirs. */
export async function deleteCluster(options: {
  readonly app: string;
  readonly invitation: string;
}): Promise<void> {
  const { parsed, platform, checkStorage } = prepare(options, 'deleteCluster');
  const { app, secret, roomId } = parsed;
  if (secret === null) throw new TypeError('invitation: expected the invitation of the cluster to delete');
  await explained(new RoomDeletion(platform, app).deleteRoom(secret, roomId), checkStorage);
}

/**
 * Signs this browser out: does what `deleteCluster` does for all of the app's clusters, including those that a tab is
 * still creating, restoring or joining.
 */
export async function deleteAllClusters(options: { readonly app: string }): Promise<void> {
  const { parsed, platform, checkStorage } = prepare(options, 'deleteAllClusters');
  await explained(new RoomDeletion(platform, parsed.app).deleteAllRooms(), checkStorage);
}

/** A deletion must take its lock in the task of the call, so the storage is checked only to explain a failure. */
async function explained(deletion: Promise<void>, checkStorage: () => Promise<void>): Promise<void> {
  try {
    await deletion;
  } catch (error) {
    await checkStorage();
    throw error;
  }
}

export type { Rollback } from './rollbacks/rollbacks.ts';
export type { Advice } from './status/advice.ts';
export { ClusterError, type ErrorCode, type Outcome } from '../tab/api/cluster-error.ts';
export { isGuestLink } from './api/guest-link.ts';
export { redactLinks } from './api/link-text.ts';
export { takeLink } from './api/taken-link.ts';
export type * from '../tab/api/types.ts';
export type * from './api/types.ts';
export type { LockMode } from '../core/kv/lock-mode.ts';
export type { Quorum } from '../core/session/voting.ts';
export type { MemberView, Role } from '../node/contract/contract.ts';
export type { Consistency } from '../shared/base/results.ts';
export type { WorkerSource } from './browser/find-worker.ts';
export type { Codec, Json } from '../tab/api/codec.ts';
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
} from '../tab/api/schemas.ts';
export type { IceProblem, IceReport } from '../tab/webrtc/ice-report.ts';
export type { LinkChannel, PathKind } from '../tab/net/path.ts';
export type {
  ActionsDiagnosis,
  Diagnosis,
  GuestsDiagnosis,
  LinkDiagnosis,
  NodeDiagnosis,
  StorageDiagnosis,
} from './status/diagnosis.ts';
export type { LogEvent, LogFields, Logger, LogLevel } from './status/logger.ts';
export type { AskForIceServers } from '../tab/webrtc/ice-servers.ts';
export type { ClusterOptions, CreateOptions } from './api/options.ts';
export type { Outage } from './status/outage.ts';
export type { ForkKind } from './common/departure-messages.ts';
export type { ClusterMember, ClusterStatus, Fork, Phase } from './status/status.ts';
