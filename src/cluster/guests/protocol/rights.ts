import { boundsOfPrefix, type Bounds } from '../../../core/kv/range.ts';
import { RESERVED } from '../../../core/kv/reserved.ts';
import type { KeyScope } from '../../../node/contract/key-scope.ts';
import { EXECUTOR_KEY, RECEIPTS, VERSION_KEY } from '../../seam/action-protocol.ts';
import { ClusterError } from '../../api/cluster-error.ts';
import type { Rights } from '../../api/types.ts';

/** No key is this long. A member would have to keep longer prefixes for nothing. */
const MAX_BOUND_CHARS = 2048;

/** Something that a guest wants to read or use. */
export type Want =
  | KeyScope
  | { readonly range: Bounds }
  | { readonly action: string }
  | { readonly channel: string }
  | { readonly presence: string };

/**
 * What one tab of a guest may do. The member that serves it checks each request and each key that it sends. The guest
 * checks too, but only to report errors at once.
 */
export class Permit {
  constructor(
    private readonly rights: Rights,
    /** As `tabOf` names it. */
    private readonly tab: string,
  ) {}

  allows(want: Want): boolean {
    const { read, actions, channels, presence } = this.rights;
    if ('action' in want) return actions.includes(want.action);
    if ('channel' in want) return channels.includes(want.channel);
    if ('presence' in want) return presence.includes(want.presence);
    const start = 'range' in want ? want.range.from : 'key' in want ? want.key : want.prefix;
    if (start.length > MAX_BOUND_CHARS) return false;
    if (start.startsWith(RESERVED))
      return 'key' in want && [EXECUTOR_KEY, VERSION_KEY, RECEIPTS + this.tab].includes(start);
    if ('range' in want) return read.some((prefix) => isInside(want.range, boundsOfPrefix(prefix)));
    // A presence covers only the keys directly under its name.
    const folder = 'key' in want ? start.slice(0, start.lastIndexOf('/') + 1) : start;
    return read.some((prefix) => start.startsWith(prefix)) || presence.some((name) => folder === `${name}/`);
  }

  /** The error names only what the guest has asked for. */
  refusal(want: Want): ClusterError | null {
    if (this.allows(want)) return null;
    const [[kind, name] = []] = Object.entries(want);
    const what =
      'range' in want ? 'this range: it must lie within one prefix' : `the ${kind} ${JSON.stringify(name)}`;
    return new ClusterError('forbidden', 'failed', `The invitation does not cover ${what}.`);
  }
}

function isInside(inner: Bounds, outer: Bounds): boolean {
  return inner.from >= outer.from && (outer.to === null || (inner.to !== null && inner.to <= outer.to));
}

/** The keys of a watch's scope, without its other fields. */
export function keyScopeOf(scope: KeyScope): KeyScope {
  return 'key' in scope ? { key: scope.key } : { prefix: scope.prefix };
}
