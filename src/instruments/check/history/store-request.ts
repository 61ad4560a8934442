/** The requests of clients that use locks, or several keys at once. The names are those of the library. */

export type StoreCondition =
  /** Null: the key does not exist. */
  | { readonly key: string; readonly value: string | null }
  /** The key was changed last at this revision. 0: it does not exist. */
  | { readonly key: string; readonly revision: number }
  /** The key was set this many times since its creation. 0: it does not exist. */
  | { readonly key: string; readonly version: number }
  /** The lock is held with this token. */
  | { readonly lock: string; readonly token: number };

export type RequestedChange = { readonly put: string; readonly value: string } | { readonly delete: string };

/** Makes all changes of `then` if all conditions hold, and otherwise all of `else`. */
export interface StoreTransaction {
  readonly if: readonly StoreCondition[];
  readonly then: readonly RequestedChange[];
  readonly else: readonly RequestedChange[];
}

/** A key that was read, with the revision of its last change if the response included it. */
export interface StoreItem {
  readonly key: string;
  readonly value: string;
  readonly revision?: number;
}

export interface StoreLockParameters {
  readonly mode: 'exclusive' | 'shared';
  /** Gives up if it would have to wait. */
  readonly ifAvailable: boolean;
  /** Takes the lock from all that hold it. */
  readonly steal: boolean;
}

export function keyOf(change: RequestedChange): string {
  return 'put' in change ? change.put : change.delete;
}
