/** The library's public face: docs/library.md. */

import type { Codec, Json } from './data/codec.ts';
import { open } from './open-cluster.ts';
import type { ClusterOptions } from './options.ts';
import type { Cluster } from './types.ts';

/**
 * Opens this tab's place in a cluster. Resolves once the tab's node runs: `status` says whether others can be reached.
 * Throws a `TypeError` for options that make no sense, and a `ClusterError` where no node can run.
 */
export function openCluster(options: ClusterOptions & { readonly codec?: undefined }): Promise<Cluster>;
export function openCluster<V = Json>(
  options: ClusterOptions<V> & { readonly codec: 'json' | Codec<V> },
): Promise<Cluster<V>>;
export async function openCluster<V>(options: ClusterOptions<V>): Promise<Cluster<V>> {
  return open(options);
}

export { ClusterError } from './cluster-error.ts';
export type {
  CallOptions,
  Change,
  Cluster,
  Condition,
  Entry,
  KeyChange,
  Lock,
  LockInfo,
  LockManager,
  LockOptions,
  PutOptions,
  Range,
  ReadOptions,
  Shared,
  Transaction,
  TransactionResult,
  WatchBatch,
  Watched,
  WatchOptions,
  Written,
} from './types.ts';
export type { Codec, Json } from './data/codec.ts';
export type { ClusterOptions } from './options.ts';
export type { Quorum } from '../core/session/voting.ts';
export type { Outage } from './outage.ts';
export type { ClusterStatus } from './status.ts';
