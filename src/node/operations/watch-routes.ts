import type { StoredChange } from '../../core/kv/history.ts';
import type { KeyScope } from '../contract/key-scope.ts';
import { ScopeIndex } from '../contract/scope-index.ts';

/**
 * After this amount of unrelated changes (a quarter of the change history), a watch sends the current revision. The
 * page can then resume from the history after a restart, even if its keys rarely change.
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
  /** The watches that report progress, each with `#size` at its last message. The oldest comes first. */
  readonly #quietSince = new Map<W, number>();

  setScopes(watch: W, scopes: readonly KeyScope[]): void {
    for (const scope of this.#scopes.get(watch) ?? []) this.#index.delete(scope, watch);
    for (const scope of scopes) this.#index.add(scope, watch);
    this.#scopes.set(watch, scopes);
  }

  /** The watch is `overdue` once the keys have changed by `PROGRESS_SIZE` from now on. */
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
