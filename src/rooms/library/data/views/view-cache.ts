import type { ItemView } from '../../../../node/contract/item-view.ts';
import type { WindowScope } from '../../../../node/contract/windows.ts';

/** All keys of a view at one revision. */
export interface CachedView {
  readonly revision: number;
  readonly items: readonly ItemView[];
}

/**
 * Persists the entries of views across page loads.
 *
 * A cached view's next watch starts from the full state, so forks and restores need no special handling.
 */
export interface ViewCache {
  /** Returns the cached view of this scope, or null. */
  load(scope: WindowScope): CachedView | null;
  save(scope: WindowScope, view: CachedView): void;
}
