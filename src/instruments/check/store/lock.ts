import type { StoreOperation } from '../history/history.ts';
import type { StoreLockParameters } from '../history/store-request.ts';

/** The sequential model of a lock. */
export interface ModelLock {
  readonly holders: readonly Holder[];
  /** The highest token granted so far. `newestExclusive` is the highest one granted to an exclusive holder. */
  readonly newest: number;
  readonly newestExclusive: number;
}

interface Holder {
  readonly mode: StoreLockParameters['mode'];
  /** The fencing token, or null if the request's outcome is unknown. Such a holder may lose the lock at any time. */
  readonly token: number | null;
}

export type AcquireOperation = Extract<StoreOperation, { readonly f: 'acquire' }>;

export const FREE: ModelLock = { holders: [], newest: 0, newestExclusive: 0 };

/** Returns the lock's state after the request, or null if the recorded response is impossible in the current state. */
export function acquire(
  lock: ModelLock,
  { input, outcome, output, applied }: AcquireOperation,
): ModelLock | null {
  // A rejection is valid only while the lock is held. Queued requests need not be modelled, because there is a queue
  // only if there is a holder.
  if (outcome === 'ok' && !applied) return lock.holders.length > 0 ? lock : null;
  const token = outcome === 'ok' ? output : null;
  const { mode, steal } = input ?? { mode: 'exclusive', steal: false };
  const others = steal ? [] : lock.holders.filter((other) => other.token !== null || areShared(other, mode));
  if (!others.every((other) => areShared(other, mode))) return null;
  const holders = [...others, { mode, token }];
  if (token === null) return { ...lock, holders };
  // Shared holders can acquire the lock together, so their tokens may be equal.
  const isRisen = mode === 'exclusive' ? token > lock.newest : token >= lock.newest;
  if (!isRisen || token <= lock.newestExclusive) return null;
  return { holders, newest: token, newestExclusive: mode === 'exclusive' ? token : lock.newestExclusive };
}

/** Removes one holder with this token, which has released or lost the lock. Shared holders may have equal tokens. */
export function release(lock: ModelLock, token: number): ModelLock {
  const at = lock.holders.findIndex((holder) => holder.token === token);
  return at === -1 ? lock : { ...lock, holders: lock.holders.filter((_, other) => other !== at) };
}

export function isHeld({ holders }: ModelLock, token: number): boolean {
  return holders.some((holder) => holder.token === token);
}

function areShared(holder: Holder, mode: StoreLockParameters['mode']): boolean {
  return holder.mode === 'shared' && mode === 'shared';
}
