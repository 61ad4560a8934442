import type { StoredChange } from '../../core/kv/history.ts';
import type { KeyValueListener, KeyValueMachine } from '../../core/kv/machine.ts';
import { rangeOfPrefix } from '../../core/kv/range.ts';
import type { Clock } from '../../shared/base/clock.ts';
import type { CopyStanding, WatchResponse, WatchMessage, WatchScope } from '../contract/contract.ts';
import { itemView, type ItemView } from '../contract/item-view.ts';
import { hidesKeysUnder, passes, type KeyFilter } from '../contract/key-filter.ts';
import { covers, scopeId, type KeyScope } from '../contract/key-scope.ts';
import { withoutOverlaps } from '../contract/scope-index.ts';
import { sizeOf, WatchRoutes } from './watch-routes.ts';

/** The node's end of the port to a reader. */
export type WatchPort = Pick<MessagePort, 'onmessage' | 'postMessage' | 'close'>;

/** Identifies the node's history up to a revision. Undefined: it cannot. Null: the history skips that revision. */
export type MarkAt = (revision: number) => number | null | undefined;

/** The size of the changes that may wait for a busy reader. The largest transaction has half this size. */
export const MAX_BACKLOG = 32 * 1024 * 1024;
/** The most changed keys that a message lists. An action writes at most half as many. */
const MAX_LISTED_KEYS = 8192;
/** How often a node that is behind its reader checks whether it has caught up. */
const BEHIND_MS = 100;

export type ServedWatch = Pick<Watch, 'needsConfirmation' | 'setStanding' | 'tell'>;

/** Sends changes to pages when this node applies them. Watches cause no traffic in the cluster. */
export class Watches implements KeyValueListener {
  readonly #watches = new Set<Watch>();
  /** The watches with `listsKeys`. A tab that uses actions has one. */
  readonly #listing = new Set<Watch>();
  readonly #routes = new WatchRoutes<Watch>();

  constructor(
    private readonly values: KeyValueMachine,
    private readonly clock: Pick<Clock, 'soon' | 'after'>,
    private readonly markAt: MarkAt = () => undefined,
  ) {}

  /** Starts a watch. `standing` says how far the replica has been confirmed since the reader requested the watch. */
  add(scope: WatchScope, port: WatchPort, standing?: CopyStanding): ServedWatch {
    const watch = new Watch(scope, port, this.values, this.clock, this.markAt, this.#routes, () => {
      this.#watches.delete(watch);
      this.#listing.delete(watch);
      this.#routes.delete(watch);
    });
    this.#watches.add(watch);
    if (scope.listsKeys === true) this.#listing.add(watch);
    if (standing === undefined) watch.tell();
    else watch.setStanding(standing);
    return watch;
  }

  get isIdle(): boolean {
    return this.#watches.size === 0;
  }

  onSet(key: string, value: string | null, previous: string | null): void {
    const change = { revision: this.values.revision, key, value, previous };
    const { covering, overdue } = this.#routes.route(change);
    for (const watch of this.#listing) watch.listKey(key);
    for (const watch of covering) if (watch.notice(change)) this.clock.soon(() => watch.tell());
    for (const watch of overdue) if (watch.ask()) this.clock.soon(() => watch.tell());
  }

  onRestored(before: number): void {
    for (const watch of this.#watches) {
      watch.onRestored(before);
      this.clock.soon(() => watch.tell());
    }
  }

  close(): void {
    for (const watch of this.#watches) watch.close();
  }
}

/** Keeps the changes of its own keys until the reader takes them, so writes to other keys cannot displace them. */
class Watch {
  /** The changes that have not been sent yet. If null, the next message has the full state instead. */
  #backlog: StoredChange[] | null = [];
  #backlogSize = 0;
  /** See `WatchMessage.changedKeys`. Null: they are not known, or not wanted. */
  #changedKeys: Set<string> | null = null;
  /** Whether to send the node's revision even if no watched key has changed. */
  #isAsked = false;
  /** The revision of the last message. */
  #toldRevision = 0;
  /** The reader is ready for the next message. */
  #isReady = true;
  #also: readonly KeyScope[];
  /**
   * The additional scopes as of the last message, or null before the first. The reader keeps their keys until the next
   * message, so the backlog follows these scopes rather than `#also`.
   */
  #told: readonly KeyScope[] | null = null;
  /** The additional scopes whose keys the reader lacks. Null: it knows the current list. */
  #added: readonly KeyScope[] | null;
  #cancelAlarm: (() => void) | null = null;
  /** The reader resumes from a revision that this node has yet to reach and compare with its own history. */
  #isUnverified: boolean;
  #isOtherHistory = false;
  /** How far the replica has been confirmed. Always `confirmed` if the reader does not track that. */
  #standing: CopyStanding;

  constructor(
    private scope: WatchScope,
    private readonly port: WatchPort,
    private readonly values: KeyValueMachine,
    private readonly clock: Pick<Clock, 'after'>,
    private readonly markAt: MarkAt,
    private readonly routes: WatchRoutes<Watch>,
    private readonly onEnd: () => void,
  ) {
    this.#isUnverified = scope.from !== undefined;
    this.#standing = scope.standing ?? 'confirmed';
    this.#also = scope.also ?? [];
    this.#added = scope.also ?? null;
    routes.setScopes(this, this.#scopes);
    if (scope.takesState !== true) routes.countProgress(this);
    this.#catchUp(0);
    port.onmessage = ({ data }: MessageEvent<WatchResponse>) => this.#onResponse(data);
  }

  #onResponse(response: WatchResponse): void {
    if (response === 'end') {
      this.close();
      return;
    }
    if (response === 'more') this.#isReady = true;
    else if (response === 'now') this.#isAsked = true;
    else if (typeof response === 'number') this.#setAlarm(response);
    else if ('reach' in response) this.#isAsked ||= this.#toldRevision < response.reach;
    else this.#setAlso(response);
    this.tell();
  }

  /** Schedules a message. The timer runs in the worker, because browsers throttle the timers of hidden pages. */
  #setAlarm(delayMs: number): void {
    this.#cancelAlarm?.();
    this.#cancelAlarm = this.clock.after(delayMs, () => this.#onResponse('now'));
  }

  #setAlso(scopes: readonly KeyScope[]): void {
    const told = new Set(this.#told?.map(scopeId));
    this.#added = scopes.filter((scope) => !told.has(scopeId(scope)));
    this.#also = scopes;
  }

  /** Takes a change within the watch's scopes. Returns whether the caller should schedule a message. */
  notice(change: StoredChange): boolean {
    if (change.revision < (this.scope.from ?? 0)) return false;
    if (this.scope.filter !== undefined && !this.#shows(change.key)) return false;
    const wasDue = this.#isDue;
    this.#backlog?.push(change);
    this.#backlogSize += sizeOf(change);
    if (this.#backlogSize > MAX_BACKLOG && !this.#isReady) this.#backlog = null;
    return !wasDue;
  }

  /** Plans a message with the node's revision. Returns whether the caller should schedule it. */
  ask(): boolean {
    const wasDue = this.#isDue;
    this.#isAsked = true;
    return !wasDue;
  }

  listKey(key: string): void {
    if ((this.#changedKeys?.add(key).size ?? 0) > MAX_LISTED_KEYS) this.#changedKeys = null;
  }

  /** A snapshot has replaced the state at revision `before`. */
  onRestored(before: number): void {
    this.#changedKeys = null;
    this.#catchUp(before + 1);
  }

  /** The reader has seen a later revision than this node has. */
  get #isAhead(): boolean {
    return this.#isUnverified && this.values.revision + 1 < (this.scope.from ?? 0);
  }

  get needsConfirmation(): boolean {
    return this.#isAhead || this.#standing !== 'confirmed';
  }

  /** `confirmed`: this node has applied all that was committed when the watch began. */
  setStanding(standing: CopyStanding): void {
    if (standing === 'confirmed' && this.#isAhead) this.#startOver();
    if (this.#standing !== 'confirmed' && this.#standing !== standing) {
      this.#standing = standing;
      this.#isAsked = true;
    }
    this.tell();
  }

  #compareHistory(): void {
    if (!this.#isUnverified || this.#isAhead) return;
    // A revision that the app has saved comes without a mark.
    const { from = 0, mark } = this.scope;
    const own = this.markAt(from - 1);
    if (own === null || (own !== undefined && mark !== undefined && own !== mark)) this.#startOver();
    this.#isUnverified = false;
  }

  /** Resends the full state, because the reader's state comes from a different history. */
  #startOver(): void {
    this.scope = { ...this.scope, from: 0 };
    this.#isUnverified = false;
    this.#backlog = null;
    this.#isOtherHistory = true;
  }

  tell(): void {
    this.#compareHistory();
    if (!this.#isReady || !this.#isDue) return;
    // A node that has restarted may be behind its reader. Sending the additional scopes now would revert their keys.
    if (this.#added !== null && this.values.revision + 1 < (this.scope.from ?? 0)) {
      this.#setAlarm(BEHIND_MS);
      return;
    }
    const mark = this.markAt(this.values.revision);
    const history = {
      ...(typeof mark === 'number' && { mark }),
      ...(this.#isOtherHistory && { isOtherHistory: true }),
      ...(this.#standing !== 'confirmed' && { standing: this.#standing }),
      ...(this.#changedKeys !== null && { changedKeys: [...this.#changedKeys] }),
    };
    this.port.postMessage({ ...this.#message(this.#backlog), ...history });
    this.#isOtherHistory = false;
    this.#isReady = false;
    this.#isAsked = false;
    this.#told = this.#also;
    this.#toldRevision = this.values.revision;
    if (this.#added !== null) this.routes.setScopes(this, this.#scopes);
    this.#added = null;
    this.#backlog = [];
    this.#backlogSize = 0;
    if (this.scope.listsKeys === true) this.#changedKeys = new Set();
    if (this.scope.takesState !== true) this.routes.countProgress(this);
  }

  get #isDue(): boolean {
    return this.#backlog?.length !== 0 || this.#isAsked || this.#added !== null;
  }

  /**
   * Takes changes from the cluster's history. The history never reaches back to revision 0, so a new reader gets the
   * state.
   */
  #catchUp(from: number): void {
    const { values, scope } = this;
    const changes = values.hasRevisions ? values.changesFrom(Math.max(from, scope.from ?? 0)) : null;
    if (changes === null) this.#backlog = null;
    else for (const change of changes) if (this.#shows(change.key)) this.notice(change);
  }

  close(): void {
    this.#isUnverified = false;
    this.#standing = 'confirmed';
    this.#isReady = false;
    this.#cancelAlarm?.();
    this.port.close();
    this.onEnd();
  }

  #message(changes: StoredChange[] | null): WatchMessage {
    const { revision } = this.values;
    const message: WatchMessage =
      changes === null
        ? { type: 'state', revision, items: this.#itemsOf([this.scope, ...this.#also]) }
        : { type: 'changes', revision, changes };
    if (this.#added === null) return message;
    return {
      ...message,
      // The reader may still have keys of a scope that it had dropped when this watch began.
      ...(changes !== null && this.#told === null && { replacesAlso: true }),
      also: { scopes: this.#also, items: changes === null ? [] : this.#itemsOf(this.#added) },
    };
  }

  /** The scopes whose keys the reader has. */
  get #scopes(): KeyScope[] {
    return [this.scope, ...(this.#told ?? this.scope.also ?? [])];
  }

  #shows(key: string): boolean {
    return this.#scopes.some((scope) => {
      if (!covers(scope, key)) return false;
      const filter = this.#filterOf(scope);
      return filter === null || passes(filter, key);
    });
  }

  /** Null: the reader may see all keys of the scope. */
  #filterOf(scope: KeyScope): KeyFilter | null {
    const { filter } = this.scope;
    return filter !== undefined && 'prefix' in scope && hidesKeysUnder(filter, scope.prefix) ? filter : null;
  }

  /** The parts of a scope that the reader may see. Finding them reads no hidden value. */
  #visibleParts(scope: KeyScope): KeyScope[] {
    const filter = this.#filterOf(scope);
    if (filter === null) return [scope];
    const isInScope = (start: string): boolean => covers(scope, start);
    const prefixes = withoutOverlaps(filter.prefixes.filter(isInScope).map((prefix) => ({ prefix })));
    const keys = filter.folders.filter(isInScope).flatMap((folder) => this.values.keysIn(folder));
    const otherKeys = keys.filter((key) => !prefixes.some((prefix) => covers(prefix, key)));
    return [...otherKeys.map((key) => ({ key })), ...prefixes];
  }

  #itemsOf(scopes: readonly KeyScope[]): ItemView[] {
    const { values } = this;
    const parts = withoutOverlaps(scopes).flatMap((scope) => this.#visibleParts(scope));
    return parts.flatMap((scope) => {
      if ('key' in scope) {
        const item = values.item(scope.key);
        return item === null ? [] : [itemView(scope.key, item, values.hasRevisions)];
      }
      return values
        .range(rangeOfPrefix(scope.prefix))
        .map(([key, item]) => itemView(key, item, values.hasRevisions));
    });
  }
}
