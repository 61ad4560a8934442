import type { StoredChange } from '../../core/kv/history.ts';
import type { KeyScope } from '../contract/key-scope.ts';
import { ScopeIndex } from '../contract/scope-index.ts';

/**
 * After this many characters of changes to other keys (a quarter of the change history), a watch sends the current
 * revision. That keeps the page's revision within the history, so that the watch can resume after a restart even if its
 * own keys rarely change.
 */
const PROGRESS_SIZE = 64 * 1024;

/** The size of a change in characters, including a fixed overhead. */
export const sizeOf = ({ key, value, previous }: StoredChange): number =>
  64 + key.length + (value?.length ?? 0) + (previous?.length ?? 0);

/** Finds the watches that a change concerns, without visiting the others. */
export class WatchRoutes<W> {
  readonly #index = new ScopeIndex<W>();
  readonly #scopes = new Map<W, readonly KeyScope[]>();
  /** The size of all changes so far. */
  #size = 0;
  /** The watches that send progress messages, each with the value of `#size` at its last message, oldest first. */
  readonly #quietSince = new Map<W, number>();

  setScopes(watch: W, scopes: readonly KeyScope[]): void {
    for (const scope of this.#scopes.get(watch) ?? []) this.#index.delete(scope, watch);
    for (const scope of scopes) this.#index.add(scope, watch);
    this.#scopes.set(watch, scopes);
  }

  /** Restarts the watch's count of changes. `route` returns it as `overdue` once the count exceeds `PROGRESS_SIZE`. */
  countProgress(watch: W): void {
    this.#quietSince.delete(watch);
    this.#quietSince.set(watch, this.#size);
  }

  delete(watch: W): void {
    this.setScopes(watch, []);
    this.#scopes.delete(watch);
    this.#quietSince.delete(watch);
  }

  route(change: StoredChange): { readonly covering: Set<W>; readonly overdue: W[] } {
    this.#size += sizeOf(change);
    const overdue: W[] = [];
    for (const [watch, size] of this.#quietSince) {
      if (this.#size - size <= PROGRESS_SIZE) break;
      this.#quietSince.delete(watch);
      overdue.push(watch);
    }
    return { covering: this.#index.containing({ key: change.key }), overdue };
  }
}
