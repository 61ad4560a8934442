import type { StoredChange } from '../../core/kv/history.ts';
import type { KeyScope } from '../contract/key-scope.ts';
import { ScopeIndex } from '../contract/scope-index.ts';

/**
 * The page learns the node's revision when other keys have changed by this much, which is a quarter of the history. So
 * it can resume from the history after a restart, however long its own keys have been quiet.
 */
const PROGRESS_SIZE = 64 * 1024;

/** In characters, with a fixed amount for the change itself. */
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
