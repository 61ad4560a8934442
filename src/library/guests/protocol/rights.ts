import { boundsOfPrefix, isInside, type Bounds } from '../../../core/kv/range.ts';
import { RESERVED } from '../../../core/kv/reserved.ts';
import { hidesKeysUnder, passes, type KeyFilter } from '../../../node/contract/key-filter.ts';
import type { KeyScope } from '../../../node/contract/key-scope.ts';
import { ClusterError } from '../../../tab/api/cluster-error.ts';
import type { Rights } from '../../api/types.ts';
import { EXECUTOR_KEY, RECEIPTS_PREFIX, VERSION_KEY } from '../../seam/action-protocol.ts';
import { guestOfTab } from './grants.ts';

/** The maximum length of a requested key or prefix. No stored key is this long, so more would only waste memory. */
export const MAX_BOUND_CHARS = 2048;

/** Something that a guest wants to read or use. */
export type Want =
  | KeyScope
  | { readonly range: Bounds }
  | { readonly action: string }
  | { readonly channel: string }
  | { readonly presence: string };

/**
 * The permissions of one guest tab. The member that serves it checks each request and each key that it sends. The guest
 * checks too, but only to report errors at once.
 */
export class Permit {
  /** The keys of the app that the guest may read. */
  readonly readable: KeyFilter;

  constructor(
    private readonly rights: Rights,
    /** The tab's id, from `tabOf`. */
    private readonly tab: string,
  ) {
    // All guest ids have the same length, so one guest's prefix cannot match another guest's id.
    const own = (rights.readOwn ?? []).map((prefix) => prefix + guestOfTab(tab));
    this.readable = {
      prefixes: [...rights.read, ...own],
      folders: rights.presence.map((name) => `${name}/`),
    };
  }

  allows(want: Want): boolean {
    const { rights } = this;
    if ('action' in want) return rights.actions.includes(want.action);
    if ('channel' in want) return rights.channels.includes(want.channel);
    if ('presence' in want) return rights.presence.includes(want.presence);
    if ('range' in want) return this.#allowsRange(want.range);
    return 'key' in want ? this.#allowsKey(want.key) : this.#allowsPrefix(want.prefix);
  }

  /**
   * Returns a `forbidden` error, or null if the request is allowed. The error reveals only what the guest asked for.
   */
  refusal(want: Want): ClusterError | null {
    if (this.allows(want)) return null;
    return new ClusterError('forbidden', 'failed', `The invitation does not cover ${describe(want)}.`);
  }

  /** Whether a watch that both permits allow shows different keys. This affects only a presence's nested keys. */
  filtersDifferently(scope: KeyScope, other: Permit): boolean {
    if ('key' in scope) return false;
    return (
      JSON.stringify(this.#readableUnder(scope.prefix)) !== JSON.stringify(other.#readableUnder(scope.prefix))
    );
  }

  /** The fully readable prefixes within an allowed watch. */
  #readableUnder(watched: string): string[] {
    if (!hidesKeysUnder(this.readable, watched)) return [watched];
    return this.readable.prefixes.filter((prefix) => prefix.startsWith(watched)).sort();
  }

  #allowsKey(key: string): boolean {
    // Allow the three reserved keys that a guest needs to call actions. The others hold secrets or other callers'
    // results.
    if (key === EXECUTOR_KEY || key === VERSION_KEY || key === RECEIPTS_PREFIX + this.tab) return true;
    return isAppKey(key) && passes(this.readable, key);
  }

  /**
   * Returns true if the guest may watch this prefix. A presence's prefix also matches nested keys that the guest may
   * not read, so the member additionally checks each key that it sends.
   */
  #allowsPrefix(wanted: string): boolean {
    const { prefixes, folders } = this.readable;
    return (
      isAppKey(wanted) && (folders.includes(wanted) || prefixes.some((prefix) => wanted.startsWith(prefix)))
    );
  }

  #allowsRange(range: Bounds): boolean {
    return (
      isAppKey(range.from) && this.readable.prefixes.some((prefix) => isInside(range, boundsOfPrefix(prefix)))
    );
  }
}

/** Whether a key, a prefix or the start of a range can belong to the app. */
function isAppKey(start: string): boolean {
  return start.length <= MAX_BOUND_CHARS && !start.startsWith(RESERVED);
}

function describe(want: Want): string {
  if ('range' in want) return 'this range: it must lie within one prefix';
  // Every other `Want` has a single field, so `{ channel: 'chat' }` becomes `the channel "chat"`.
  return Object.entries(want)
    .map(([kind, name]) => `the ${kind} ${JSON.stringify(name)}`)
    .join();
}
