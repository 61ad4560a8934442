import type { BrowserKey } from '../../../shared/base/storage-keys.ts';
import type { PageLimits } from '../contract/page-limits.ts';
import type { RollbackStore } from '../rollbacks/rollbacks.ts';
import type { RecordStore } from './room-records.ts';
import type { AppStore } from './app-records.ts';
import type { Platform } from '../../../tab/supervisor/platform.ts';

/** Extends `Platform` with the browser services that the library needs. */
export interface RoomPlatform extends Platform {
  readonly limits: PageLimits;
  /** The names of the Web Locks that this site's pages and workers hold. */
  heldLocks(): Promise<readonly string[]>;
  /** Takes a shared Web Lock, and resolves with the function that releases it. */
  holdLock(name: string): Promise<() => void>;
  roomIdOf(secret: string): Promise<string>;
  readonly rollbacks: RollbackStore;
  readonly records: RecordStore;
  /** Stores `self.id` with the members' data, unless one is already stored. Returns the id to use. Never rejects. */
  claimSelfId(clusterId: string, id: string): Promise<string>;
  /** The browser's estimate of this site's storage. Absent: this platform has none. */
  siteStorage?(): Promise<StorageEstimate & { readonly isPersistent: boolean }>;
  /** Asks the browser not to evict this site's data. Absent: this platform evicts nothing. */
  keepStorage?(): void;
  openAppStore(app: string): AppStore;
  /** Writes to `browserStorage`, and returns false if that is full or blocked. */
  tryToStore(key: BrowserKey, value: string): boolean;
  /** Lists the keys in `browserStorage`. */
  storedKeys(): BrowserKey[];
  /** Returns false if `browserStorage` is full or blocked, so that other pages cannot see the values written to it. */
  canShareHints(): boolean;
  /** Whether a service worker controls the page, in which case a reload may serve the same code again. */
  hasServiceWorker(): boolean;
  /** Tells all pages of this browser, this one included, that a cluster or a guest is being deleted. */
  announceDeletion(id: string): void;
  /** Subscribes to `announceDeletion` calls. Returns a function that unsubscribes. */
  onDeletion(listener: (id: string) => void): () => void;
  /** Whether the browser stores any member of the cluster. */
  hasReplica(clusterId: string): Promise<boolean>;
  /** The ids of the cluster's members that the browser stores. */
  listReplicas(clusterId: string): Promise<string[]>;
  /**
   * Deletes the cluster's replicas, its records, its `self.id`, and its keys in `localStorage` and `sessionStorage`. It calls
   * `beforeStep` after each wait, which can end the deletion by throwing.
   */
  eraseRoom(clusterId: string, beforeStep?: () => void): Promise<void>;
}
