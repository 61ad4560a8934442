import type { Cluster, KnownCluster } from '../api/types.ts';

/**
 * The name of the global hook through which `tabraft keep` attaches to the library (docs/decisions/keepers.md). Only a
 * script of this page can set the hook. Raise the number when the command can no longer serve the pages of an earlier
 * release.
 */
export const KEEPER_HOOK = 'tabraft/keeper-hook/1';

/** The ways to carry out one call of `openCluster` or `createCluster`. Each uses the app's options. */
export interface RoomOpening<V> {
  /** The secret of the room that the call opens. Null: it is the browser's last one, or a new one. */
  readonly secret: string | null;
  asAsked(): Promise<Cluster<V>>;
  asKeeper(): Promise<Cluster<V>>;
  /** Creates another room from a backup. This instance serves no guests, so it acknowledges none of their writes. */
  restore(from: Blob): Promise<Cluster<V>>;
  /** `listClusters` and `deleteCluster` for the app. Release 0.5.0 has neither. */
  list?(): Promise<KnownCluster[]>;
  erase?(secret: string): Promise<void>;
}

export interface KeeperHook {
  /** Returns the cluster that the app gets. */
  open<V>(opening: RoomOpening<V>): Promise<Cluster<V>>;
}

export function keeperHook(): KeeperHook | undefined {
  return Reflect.get(globalThis, Symbol.for(KEEPER_HOOK)) as KeeperHook | undefined;
}
