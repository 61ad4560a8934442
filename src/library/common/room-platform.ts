import type { RollbackStore } from '../rollbacks/rollbacks.ts';
import type { Platform } from '../../tab/supervisor/platform.ts';

/** What the library needs from a page's environment, in addition to what any tab needs. */
export interface RoomPlatform extends Platform {
  /** The names of the Web Locks that this site's pages and workers hold. */
  heldLocks(): Promise<readonly string[]>;
  roomIdOf(secret: string): Promise<string>;
  readonly rollbacks: RollbackStore;
  /** Stores `self.id` with the members' data, unless one is already stored. Returns the id to use. Never rejects. */
  claimSelfId(clusterId: string, id: string): Promise<string>;
  /** The browser's estimate of this site's storage. Absent: this platform has none. */
  siteStorage?(): Promise<StorageEstimate & { readonly isPersistent: boolean }>;
  /** False: `browserStorage` is full or blocked, so a hint stays in the page that has set it. */
  canShareHints(): boolean;
  /** A service worker controls the page, so a reload may bring the same code again. */
  hasServiceWorker(): boolean;
  /** Tells all pages of this browser, this one included, that a cluster or a guest is being deleted. */
  announceDeletion(id: string): void;
  /** Returns a function that removes the listener. */
  onDeletion(listener: (id: string) => void): () => void;
  /** Whether the browser stores any member of the cluster. */
  hasReplica(clusterId: string): Promise<boolean>;
  /**
   * Waits a few seconds for the cluster's nodes to end. Then deletes its members, its `self.id`, and its keys in both
   * hint storages.
   */
  erase(clusterId: string): Promise<void>;
}
