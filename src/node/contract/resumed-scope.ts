import type { WatchMessage, WatchScope } from './contract.ts';

/** The scope with which a watch continues after the message. A node that is behind its reader does not move it back. */
export function scopeAfter(scope: WatchScope, message: WatchMessage): WatchScope {
  const { revision, mark, isOtherHistory, standing = 'confirmed' } = message;
  const next = scope.standing === undefined ? scope : { ...scope, standing };
  const isBehind = revision + 1 < (scope.from ?? 0) && isOtherHistory !== true;
  return isBehind ? next : { ...next, from: revision + 1, mark };
}
