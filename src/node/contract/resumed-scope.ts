import type { WatchMessage, WatchScope } from './contract.ts';

/** The scope from which a watch resumes after this message. A message from a lagging node does not move `from` back. */
export function scopeAfter(scope: WatchScope, message: WatchMessage): WatchScope {
  const { revision, mark, isOtherHistory, standing = 'confirmed' } = message;
  const next = scope.standing === undefined ? scope : { ...scope, standing };
  const isBehind = revision + 1 < (scope.from ?? 0) && isOtherHistory !== true;
  return isBehind ? next : { ...next, from: revision + 1, mark };
}
