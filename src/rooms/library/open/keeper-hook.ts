import type { Cluster, KnownCluster } from '../api/types.ts';

/**
 * The name of the global hook through which `tabraft keep` attaches to the library (docs/decisions/membership.md). Only a
 * script in this page can set the hook. Increase the version suffix when `tabraft keep` becomes incompatible with pages
 * of an earlier release.
 */
export const KEEPER_HOOK = 'tabraft/keeper-hook/1';

/**
 * An intercepted `openCluster` or `createCluster` call. The keeper hook chooses one of these methods to open the room
 * with the app's options.
 */
export interface RoomOpening<V> {
  /** The secret of the requested room. Null if the call opens the browser's last room or creates a new one. */
  readonly secret: string | null;
  asAsked(): Promise<Cluster<V>>;
  asKeeper(): Promise<Cluster<V>>;
  /**
   * Creates a new room from a backup. The returned instance serves no guests, so it cannot acknowledge guest writes.
   */
  restore(from: Blob): Promise<Cluster<V>>;
  /** Runs `listClusters` for this app. */
  list(): Promise<KnownCluster[]>;
  /** Deletes a room without handing over its votes. */
  erase(secret: string): Promise<void>;
}

export interface KeeperHook {
  /**
   * Opens the room on the app's behalf. The result is returned from the app's `openCluster` or `createCluster` call.
   */
  open<V>(opening: RoomOpening<V>): Promise<Cluster<V>>;
}

export function keeperHook(): KeeperHook | undefined {
  return Reflect.get(globalThis, Symbol.for(KEEPER_HOOK)) as KeeperHook | undefined;
}
