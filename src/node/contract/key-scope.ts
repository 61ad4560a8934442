import { isHidden } from '../../core/kv/reserved.ts';

/** One key, or all keys that start with `prefix`. */
export type KeyScope = { readonly key: string } | { readonly prefix: string };

export function covers(scope: KeyScope, key: string): boolean {
  return 'key' in scope ? key === scope.key : key.startsWith(scope.prefix) && !isHidden(key, scope.prefix);
}

/** Equal for equal scopes. */
export function scopeId(scope: KeyScope): string {
  return 'key' in scope ? `=${scope.key}` : `*${scope.prefix}`;
}

/** Whether `outer` covers every key of `inner`. */
export function contains(outer: KeyScope, inner: KeyScope): boolean {
  return 'key' in inner ? covers(outer, inner.key) : 'prefix' in outer && covers(outer, inner.prefix);
}

/** Scopes that cover the same keys, and each of them once. */
export function withoutOverlaps(scopes: readonly KeyScope[]): KeyScope[] {
  const distinct = [...new Map(scopes.map((scope) => [scopeId(scope), scope])).values()];
  return distinct.filter((inner) => !distinct.some((outer) => outer !== inner && contains(outer, inner)));
}
