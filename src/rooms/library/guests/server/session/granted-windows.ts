import { boundsOfPrefix, isInside, type KeyRange } from '../../../../../core/kv/range.ts';
import type { KeyScope } from '../../../../../node/contract/key-scope.ts';
import { hasLimit, type WindowScope } from '../../../../../node/contract/windows.ts';
import type { ScopeWindows } from '../../protocol/messages.ts';
import { MAX_BOUND_CHARS, type Permit } from '../../protocol/rights.ts';
import { REQUEST_COST, type SessionContext } from './session-context.ts';

/**
 * The maximum sum of the limits in a watch's additional scopes. The node counts the keys of each window, but sends
 * shared keys once, so the guest's download rate does not bound that work.
 */
const MAX_COUNTED_KEYS = 20_000;

/**
 * Adds a guest's window to an authorized scope. A window's bounds reveal keys, so the guest must be allowed to read
 * its entire range. Otherwise the guest gets all its readable keys in the scope, and applies the range itself.
 */
export function withWindow(permit: Permit, scope: KeyScope, range: KeyRange | null = null): WindowScope {
  if (range === null || 'key' in scope || (range.to?.length ?? 0) > MAX_BOUND_CHARS) return scope;
  const isGranted = isInside(range, boundsOfPrefix(scope.prefix)) && permit.allows({ range });
  return isGranted ? { ...scope, window: range } : scope;
}

/** Like `withWindow`, for a watch's additional scopes. */
export function withWindows<V>(
  session: SessionContext<V>,
  scopes: readonly KeyScope[],
  windows: ScopeWindows = [],
): WindowScope[] {
  let countedKeys = 0;
  return scopes.map((scope, index) => {
    const range = windows[index] ?? null;
    if (range !== null && hasLimit(range)) {
      if (countedKeys + range.limit > MAX_COUNTED_KEYS) return scope;
      countedKeys += range.limit;
      session.charge(range.limit * REQUEST_COST.countedKey);
    }
    return withWindow(session.permit, scope, range);
  });
}
