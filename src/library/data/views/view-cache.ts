import type { ItemView } from '../../../node/contract/item-view.ts';
import type { KeyScope } from '../../../node/contract/key-scope.ts';

/** All keys of a view at one revision. */
export interface CachedView {
  readonly revision: number;
  readonly items: readonly ItemView[];
}

/** Persists the entries of views across page loads. */
export interface ViewCache {
  /** Returns the cached view of this scope, or null. */
  load(scope: KeyScope): CachedView | null;
  save(scope: KeyScope, view: CachedView): void;
}
