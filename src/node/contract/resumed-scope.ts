import type { WatchMessage, WatchScope } from './contract.ts';

/** The scope with which a watch continues after the message. A node that is behind its reader does not move it back. */
export function scopeAfter(scope: WatchScope, { revision, mark, isOtherHistory }: WatchMessage): WatchScope {
  const isBehind = revision + 1 < (scope.from ?? 0) && isOtherHistory !== true;
  return isBehind ? scope : { ...scope, from: revision + 1, mark };
}
