import { isHidden } from '../core/kv/reserved.ts';

/** One key, or all keys that start with `prefix`. */
export type KeyScope = { readonly key: string } | { readonly prefix: string };

export function covers(scope: KeyScope, key: string): boolean {
  return 'key' in scope ? key === scope.key : key.startsWith(scope.prefix) && !isHidden(key, scope.prefix);
}

/** Equal for equal scopes. */
export function scopeId(scope: KeyScope): string {
  return 'key' in scope ? `=${scope.key}` : `*${scope.prefix}`;
}
