import { isHidden } from '../../core/kv/reserved.ts';

/** One key, or all keys that start with `prefix`. */
export type KeyScope = { readonly key: string } | { readonly prefix: string };

export function covers(scope: KeyScope, key: string): boolean {
  return 'key' in scope ? key === scope.key : key.startsWith(scope.prefix) && !isHidden(key, scope.prefix);
}

/** The key, or the prefix. */
export function startOf(scope: KeyScope): string {
  return 'key' in scope ? scope.key : scope.prefix;
}

/** Returns a string that uniquely identifies the scope. */
export function scopeId(scope: KeyScope): string {
  return 'key' in scope ? `=${scope.key}` : `*${scope.prefix}`;
}

/** Whether `outer` covers every key of `inner`. */
export function contains(outer: KeyScope, inner: KeyScope): boolean {
  return 'key' in inner ? covers(outer, inner.key) : 'prefix' in outer && covers(outer, inner.prefix);
}

/** Returns a copy of a watch's scope that has only its `key` or `prefix`. */
export function keyScopeOf(scope: KeyScope): KeyScope {
  return 'key' in scope ? { key: scope.key } : { prefix: scope.prefix };
}
