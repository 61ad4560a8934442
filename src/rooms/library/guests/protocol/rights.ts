import { boundsOfPrefix, isInside, type Bounds } from '../../../../core/kv/range.ts';
import { RESERVED } from '../../../../core/kv/reserved.ts';
import { isEntryKey, showsOnlyEntries, type KeyFilter } from '../../../../node/contract/key-filter.ts';
import { contains, scopeId, startOf, type KeyScope } from '../../../../node/contract/key-scope.ts';
import { ClusterError } from '../../../../tab/api/cluster-error.ts';
import type { Rights } from '../../api/types.ts';
import { scopesOfRead } from '../../contract/read-rights.ts';
import { EXECUTOR_KEY, RECEIPTS_PREFIX, VERSION_KEY } from '../../seam/action-protocol.ts';
import { guestOfTab, type ReadSince } from './grants.ts';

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
    /** Only the member knows these revisions. Without them, the filter allows no replay. */
    since: ReadSince = { read: [], readOwn: [] },
  ) {
    // All guest ids have the same length, so one guest's prefix cannot match another guest's id.
    const own = (rights.readOwn ?? []).map((prefix, at) => ({
      prefix: prefix + guestOfTab(tab),
      since: since.readOwn[at] ?? Infinity,
    }));
    const shared = rights.read.flatMap((entry, at) =>
      scopesOfRead(entry).map((scope) => ({ ...scope, since: since.read[at] ?? Infinity })),
    );
    this.readable = {
      scopes: [...shared, ...own],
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
    const message = `The invitation does not cover ${describe(want)}.${this.#hintFor(want)}`;
    return new ClusterError('forbidden', 'failed', message);
  }

  /** Explains the refusal if the request starts with an entry of `read` that names a key. */
  #hintFor(want: Want): string {
    const start = 'range' in want ? want.range.from : 'key' in want || 'prefix' in want ? startOf(want) : '';
    const named = this.readable.scopes.find((scope) => 'key' in scope && start.startsWith(scope.key));
    if (named === undefined) return '';
    const key = startOf(named);
    return ` Its right to read "${key}" covers only that key and the prefix "${key}/".`;
  }

  /** Whether a watch that both permits allow shows different keys. This affects only the keys under a presence. */
  filtersDifferently(scope: KeyScope, other: Permit): boolean {
    return JSON.stringify(this.#readableIn(scope)) !== JSON.stringify(other.#readableIn(scope));
  }

  /** The ids of the fully readable scopes within an allowed watch. */
  #readableIn(watched: KeyScope): string[] {
    if (!showsOnlyEntries(this.readable, watched)) return [scopeId(watched)];
    return this.readable.scopes
      .filter((scope) => contains(watched, scope))
      .map(scopeId)
      .sort();
  }

  #grants(wanted: KeyScope): boolean {
    return this.readable.scopes.some((scope) => contains(scope, wanted));
  }

  #allowsKey(key: string): boolean {
    // Allow the three reserved keys that a guest needs to call actions. The others hold secrets or other callers'
    // results.
    if (key === EXECUTOR_KEY || key === VERSION_KEY || key === RECEIPTS_PREFIX + this.tab) return true;
    return isAppKey(key) && (this.#grants({ key }) || isEntryKey(this.readable, key));
  }

  /**
   * Returns true if the guest may watch this prefix. A presence's prefix also matches keys that are not presence
   * entries, so the member additionally checks each value that it sends.
   */
  #allowsPrefix(prefix: string): boolean {
    return isAppKey(prefix) && (this.#grants({ prefix }) || this.readable.folders.includes(prefix));
  }

  #allowsRange(range: Bounds): boolean {
    const hasRange = (scope: KeyScope): boolean =>
      'prefix' in scope && isInside(range, boundsOfPrefix(scope.prefix));
    return isAppKey(range.from) && this.readable.scopes.some(hasRange);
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
