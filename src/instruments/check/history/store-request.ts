/** The request types for locks and multi-key operations. Their field names match the library's API. */

export type StoreCondition =
  /** Requires the key to have this value, or to be missing if `value` is null. */
  | { readonly key: string; readonly value: string | null }
  /** Requires the key's last change to have this revision, or the key to be missing if `revision` is 0. */
  | { readonly key: string; readonly revision: number }
  /** Requires the key to have been set this many times since its creation, or to be missing if `version` is 0. */
  | { readonly key: string; readonly version: number }
  /** Requires the lock to be held with this fencing token. */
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
  /** If true, the request is rejected instead of waiting for the lock. */
  readonly ifAvailable: boolean;
  /** If true, the request takes the lock away from its current holders. */
  readonly steal: boolean;
}

export function keyOf(change: RequestedChange): string {
  return 'put' in change ? change.put : change.delete;
}
