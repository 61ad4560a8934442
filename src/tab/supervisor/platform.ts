import type { Endpoint } from 'comlink';
import type { DeviceClock } from '../../shared/base/clock.ts';
import type { BrowserKey, StorageKey, TabKey } from '../../shared/base/storage-keys.ts';
import type { Mesh, MeshHandlers, MeshOptions } from '../mesh/mesh.ts';
import type { LinkHost } from '../mesh/remote/remote-context.ts';
import type { ClusterKeys } from '../net/secret.ts';
import type { Web } from '../net/web.ts';
import type { PageLimits } from './page-limits.ts';
import type { StopAdvice } from './stop-advice.ts';

/** Everything that the page side needs from its environment. The browser is one platform, and the simulator another. */
export interface Platform {
  readonly clock: DeviceClock;
  readonly limits: PageLimits;
  createChannel(): MessageChannel;
  /** Throws if the worker cannot be created. */
  startWorker(): NodeWorker;
  /** Throws if the browser rejects the URL. */
  openSocket(url: string): WebSocket;
  openMesh(options: MeshOptions, host: LinkHost, handlers: MeshHandlers): PageMesh;
  readonly withLock: Web['withLock'];
  createSecret(): string;
  deriveKeys(secret: string, app: string | null): Promise<ClusterKeys>;
  openCatalog(app: string | null): Catalog;
  /** Survives a reload of this tab. */
  readonly tabStorage: HintStorage<TabKey>;
  /** Shared by all tabs of this browser. */
  readonly browserStorage: HintStorage<BrowserKey>;
  readonly usedKeys: UsedKeys;
  /** Returns a function that removes the listener. */
  onPageEvent(listener: (event: PageEvent) => void): () => void;
}

/** The keys of `tabStorage` that the open clusters of this tab use, in whichever frame. */
export interface UsedKeys {
  has(key: string): boolean;
  add(key: string): void;
  delete(key: string): void;
}

/**
 * `departing`: the page is about to be unloaded or frozen, and this is its last task. `resumed`: it is no longer
 * frozen. `restored`: it has returned from the back/forward cache. `suspending`: it is hidden, and its browser will
 * stop it without another event.
 */
export type PageEvent = 'visible' | 'departing' | 'resumed' | 'restored' | 'suspending';

/** Storage for hints. It never throws, and may lose data. */
export interface HintStorage<K extends string = StorageKey> {
  getItem(key: K): string | null;
  setItem(key: K, value: string): void;
  removeItem(key: K): void;
}

/** The connections of a page to the other pages of its cluster. */
export type PageMesh = Pick<
  Mesh,
  | 'self'
  | 'peers'
  | 'send'
  | 'reads'
  | 'dismiss'
  | 'whenGone'
  | 'setLastWords'
  | 'blockDirect'
  | 'leaveRoom'
  | 'listedMembers'
  | 'isPresent'
  | 'connectedPages'
  | 'pageOf'
  | 'knownPeers'
  | 'setMembers'
  | 'isHeardByOthers'
  | 'onLink'
  | 'close'
>;

export interface NodeWorker {
  readonly worker: Endpoint & Pick<Worker, 'terminate'>;
  /** Resolves once the worker has failed. */
  readonly failure: Promise<WorkerFailure>;
}

/** What happened to a worker, and what the user can do about it. */
export interface WorkerFailure {
  readonly reason: string;
  readonly advice: StopAdvice;
}

export interface CatalogEntry {
  readonly secret: string;
  readonly openedAt: number;
  /** The secret of the cluster that was started anew from this one. */
  readonly successor?: string;
  /** This browser had the successor's data before it redirected. Release 0.2.0 did not wait for that. */
  readonly isWhole?: boolean;
  /** The replicas that the redirect hides. Releases up to 0.7.0 neither store nor check them. */
  readonly examined?: readonly ExaminedReplica[];
}

/** A replica whose writes up to `seenIndex` are in the successor or in a rollback. */
export interface ExaminedReplica {
  readonly clusterId: string;
  readonly member: string;
  readonly seenIndex: number;
}

/** The secret of the cluster's last successor, or else its own. */
export function lastSuccessor(entries: readonly CatalogEntry[], secret: string): string {
  const next = entries.find((entry) => entry.secret === secret)?.successor;
  return next === undefined
    ? secret
    : lastSuccessor(
        entries.filter((entry) => entry.secret !== secret),
        next,
      );
}

/** The clusters of one app that this browser knows. */
export interface Catalog {
  /** Lists the clusters, most recently used first. */
  list(): Promise<CatalogEntry[]>;
  /** Makes the cluster the most recent one. The entry is durable when this resolves. */
  remember(secret: string): Promise<void>;
  /** Makes the cluster the most recent one, if the browser knows it already. */
  rememberKnown(secret: string): Promise<void>;
  /** Makes `successor` the most recent cluster, and the one to which `secret` leads, in one durable transaction. */
  redirect(secret: string, successor: string, examined?: readonly ExaminedReplica[]): Promise<void>;
  /** Makes `secret` lead to its own cluster again. */
  undoRedirect(secret: string): Promise<void>;
  forget(secret: string): Promise<void>;
  /**
   * Calls `open` with the secret of the most recent cluster, or with null. Other pages wait until `open` is done, so
   * tabs that start together end up in one cluster.
   */
  withMostRecent<T>(open: (secret: string | null) => Promise<T>): Promise<T>;
}
