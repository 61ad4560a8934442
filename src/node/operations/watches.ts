import type { StoredChange } from '../../core/kv/history.ts';
import type { ChangeOwners, KeyValueListener, KeyValueMachine } from '../../core/kv/machine.ts';
import { rangeOfPrefix } from '../../core/kv/range.ts';
import type { Clock } from '../../shared/base/clock.ts';
import type { CopyStanding, WatchResponse, WatchMessage, WatchScope } from '../contract/contract.ts';
import { itemView, type ItemView } from '../contract/item-view.ts';
import { isEntryKey, showsOnlyEntries, showsValue, visiblePart, withholds } from '../contract/key-filter.ts';
import { contains, covers, scopeId, type KeyScope } from '../contract/key-scope.ts';
import { withoutOverlaps } from '../contract/scope-index.ts';
import { isWhole, type WindowScope } from '../contract/windows.ts';
import { sizeOf, WatchRoutes } from './watch-routes.ts';
import { WatchWindows } from './watch-windows.ts';

/** The node's end of the port to a reader. */
export type WatchPort = Pick<MessagePort, 'onmessage' | 'postMessage' | 'close'>;

/**
 * Returns the mark that identifies the node's log history up to `revision`. Returns undefined if the node cannot tell,
 * and null if its history skips that revision.
 */
export type MarkAt = (revision: number) => number | null | undefined;

/** The limit on the size of the changes buffered for a busy reader. It is twice the size of the largest transaction. */
export const MAX_BACKLOG = 32 * 1024 * 1024;
/** The limit after `trims`. Anything that the room's change history can hold fits, with the overhead of `sizeOf`. */
export const TRIMMED_BACKLOG = 512 * 1024;
/** The limit on `changedKeys` in one message. It is twice the number of keys that an action can write. */
const MAX_LISTED_KEYS = 8192;
/** How often a watch checks whether this node has caught up with the revision that the reader has already seen. */
const BEHIND_MS = 100;

/** A room's first two log entries are its configuration and its cluster version, with which its history starts. */
const FIRST_CHANGE_REVISION = 3;
/** The history does not record owners. */
const NO_OWNERS: ChangeOwners = { value: 0, previous: 0 };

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
    private readonly appliedIndex: () => number = () => values.revision,
  ) {}

  /** Starts a watch. `standing` says whether a majority has confirmed the replica since the watch was requested. */
  add(scope: WatchScope, port: WatchPort, standing?: CopyStanding): ServedWatch {
    const watch = new Watch(
      scope,
      port,
      this.values,
      this.clock,
      this.markAt,
      this.appliedIndex,
      this.#routes,
      () => {
        this.#watches.delete(watch);
        this.#listing.delete(watch);
        this.#routes.delete(watch);
      },
    );
    this.#watches.add(watch);
    if (scope.listsKeys === true) this.#listing.add(watch);
    if (standing === undefined) watch.tell();
    else watch.setStanding(standing);
    return watch;
  }

  get isIdle(): boolean {
    return this.#watches.size === 0;
  }

  onSet(key: string, value: string | null, previous: string | null, owners: ChangeOwners): void {
    const change = { revision: this.values.revision, key, value, previous };
    const { covering, overdue } = this.#routes.route(change);
    for (const watch of this.#listing) watch.listKey(key);
    for (const watch of covering) if (watch.notice(change, owners)) this.clock.soon(() => watch.tell());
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

/**
 * Serves one reader. Each watch buffers the changes to its keys until the reader is ready, so that it loses none when
 * writes to other keys fill the shared change history.
 */
class Watch {
  /** The changes that have not been sent yet. If null, the next message has the full state instead. */
  #backlog: StoredChange[] | null = [];
  #backlogSize = 0;
  #maxBacklog = MAX_BACKLOG;
  /** The keys for the next message's `changedKeys`. Null if they are unknown, too many or not requested. */
  #changedKeys: Set<string> | null = null;
  /** Whether to send the node's revision even if no watched key has changed. */
  #isAsked = false;
  /** The revision of the last message. */
  #toldRevision = 0;
  /** The reader is ready for the next message. */
  #isReady = true;
  #also: readonly WindowScope[];
  /**
   * The value of `#also` when the last message was sent, or null before the first. The backlog collects changes for
   * these scopes, because the reader keeps using them until the next message.
   */
  #told: readonly WindowScope[] | null = null;
  /** The scopes added to `#also` since the last message. Null if the reader already has the current list. */
  #added: readonly WindowScope[] | null;
  readonly #windows: WatchWindows;
  #cancelAlarm: (() => void) | null = null;
  /** True for a resumed watch, until this node has reached the reader's revision and compared their histories. */
  #isUnverified: boolean;
  #isOtherHistory = false;
  #isWithheld = false;
  /** How far the replica has been confirmed. Always `confirmed` if the reader does not track that. */
  #standing: CopyStanding;
  /** True while a full state must wait for a majority, because the reader cannot flag it as stale. */
  #holdsState = false;

  constructor(
    private scope: WatchScope,
    private readonly port: WatchPort,
    private readonly values: KeyValueMachine,
    private readonly clock: Pick<Clock, 'after'>,
    private readonly markAt: MarkAt,
    private readonly appliedIndex: () => number,
    private readonly routes: WatchRoutes<Watch>,
    private readonly onEnd: () => void,
  ) {
    this.#isUnverified = scope.from !== undefined;
    this.#standing = scope.standing ?? 'confirmed';
    this.#also = scope.also ?? [];
    this.#added = scope.also ?? null;
    routes.setScopes(this, this.#scopes);
    if (scope.takesState !== true) routes.countProgress(this);
    this.#windows = new WatchWindows(values);
    this.#windows.setScopes(this.#scopes);
    // A window cannot resume from the history, because its earlier bounds are unknown.
    if (isWhole(scope)) this.#catchUp(0);
    else this.#backlog = null;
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
    else if ('trims' in response) this.#limitBacklog(TRIMMED_BACKLOG);
    else if ('reach' in response) this.#isAsked ||= this.#toldRevision < response.reach;
    else this.#setAlso(response);
    this.tell();
  }

  /** Schedules a message. The timer runs in the worker, because browsers throttle the timers of hidden pages. */
  #setAlarm(delayMs: number): void {
    this.#cancelAlarm?.();
    this.#cancelAlarm = this.clock.after(delayMs, () => this.#onResponse('now'));
  }

  #setAlso(scopes: readonly WindowScope[]): void {
    const told = new Set(this.#told?.filter(isWhole).map(scopeId));
    this.#added = scopes.filter((scope) => !told.has(scopeId(scope)));
    this.#also = scopes;
  }

  /** Buffers a change to a watched key. Returns true if the caller should schedule a message. */
  notice(stored: StoredChange, owners: ChangeOwners): boolean {
    if (stored.revision < (this.scope.from ?? 0) || this.#windows.excludes(stored.key)) return false;
    const { filter } = this.scope;
    const change = filter === undefined ? stored : visiblePart(filter, stored, owners);
    if (change === null) return false;
    const wasDue = this.#isDue;
    this.#backlog?.push(change);
    this.#backlogSize += sizeOf(change);
    this.#limitBacklog(this.#maxBacklog);
    return !wasDue;
  }

  #limitBacklog(maxSize: number): void {
    this.#maxBacklog = maxSize;
    if (this.#backlogSize > maxSize && !this.#isReady) this.#backlog = null;
  }

  /** Requests a message even if no watched key has changed. Returns true if the caller should schedule it. */
  ask(): boolean {
    const wasDue = this.#isDue;
    this.#isAsked = true;
    return !wasDue;
  }

  listKey(key: string): void {
    if ((this.#changedKeys?.add(key).size ?? 0) > MAX_LISTED_KEYS) this.#changedKeys = null;
  }

  /** Catches up after a snapshot was installed. `before` is the revision that the state had until then. */
  onRestored(before: number): void {
    this.#changedKeys = null;
    this.#catchUp(before + 1);
  }

  /** True if the reader has seen a revision that this node has not reached. */
  get #isAhead(): boolean {
    if (!this.#isUnverified) return false;
    // An app may start after any committed log index, even one whose entry changed no key and so set no revision.
    const reached = this.scope.mark === undefined ? this.appliedIndex() : this.values.revision;
    return reached + 1 < (this.scope.from ?? 0);
  }

  get needsConfirmation(): boolean {
    return this.#isAhead || this.#holdsState || this.#standing !== 'confirmed';
  }

  /**
   * Updates the standing, and notifies the reader. `confirmed` means that this node has applied everything that was
   * committed when the watch began, so a reader that is still ahead must have seen a different history.
   */
  setStanding(standing: CopyStanding): void {
    if (standing === 'confirmed' && this.#isAhead) this.#startOver();
    this.#holdsState = standing !== 'confirmed' && this.scope.standing === undefined;
    if (this.#standing !== 'confirmed' && this.#standing !== standing) {
      this.#standing = standing;
      this.#isAsked = true;
    }
    this.tell();
  }

  #compareHistory(): void {
    if (!this.#isUnverified || this.#isAhead) return;
    // `mark` is undefined if the app supplied `from` itself. The marks are then not compared.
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
    // A replay of the history is correct on any replica, so it need not wait.
    if (this.#backlog !== null && !this.#isUnverified) this.#holdsState = false;
    if (!this.#isReady || !this.#isDue || (this.#holdsState && this.#backlog === null)) return;
    // After a restart, this node may be behind the reader. Wait until it has caught up, because sending the additional
    // scopes or a window now would replace the reader's values with older ones.
    const replacesValues = this.#added !== null || !isWhole(this.scope);
    if (replacesValues && this.values.revision + 1 < (this.scope.from ?? 0)) {
      this.#setAlarm(BEHIND_MS);
      return;
    }
    const mark = this.markAt(this.values.revision);
    const history = {
      ...(typeof mark === 'number' && { mark }),
      ...(this.#isOtherHistory && { isOtherHistory: true }),
      ...(this.#isWithheld && { isWithheld: true }),
      ...(this.#standing !== 'confirmed' && { standing: this.#standing }),
      ...(this.#changedKeys !== null && { changedKeys: [...this.#changedKeys] }),
    };
    if (this.#added !== null) this.#windows.setScopes([this.scope, ...this.#also]);
    this.port.postMessage({ ...this.#windows.advance(this.#message(this.#backlog)), ...history });
    this.#isOtherHistory = false;
    this.#isWithheld = false;
    this.#isReady = false;
    this.#isAsked = false;
    this.#told = this.#also;
    this.#toldRevision = this.values.revision;
    if (this.#added !== null) this.routes.setScopes(this, this.#scopes);
    this.#added = null;
    this.#backlog = [];
    this.#backlogSize = 0;
    this.#maxBacklog = MAX_BACKLOG;
    if (this.scope.listsKeys === true) this.#changedKeys = new Set();
    if (this.scope.takesState !== true) this.routes.countProgress(this);
  }

  get #isDue(): boolean {
    return this.#backlog?.length !== 0 || this.#isAsked || this.#added !== null;
  }

  /**
   * Fills the backlog from the change history. If the history does not reach back far enough, the reader gets the full
   * state instead. That always applies to a new reader, which starts at revision 0.
   */
  #catchUp(from: number): void {
    const { values, scope } = this;
    const start = Math.max(from, scope.from ?? 0);
    const changes = values.hasRevisions && start > 0 ? changesFrom(values, start) : null;
    const scopes = this.#scopes;
    const watched = changes?.filter(({ key }) => scopes.some((each) => covers(each, key)));
    const { filter } = scope;
    this.#isWithheld ||=
      filter !== undefined && watched?.some((change) => withholds(filter, change)) === true;
    if (watched === undefined || this.#isWithheld) this.#backlog = null;
    else for (const change of watched) this.notice(change, NO_OWNERS);
  }

  close(): void {
    this.#isUnverified = false;
    this.#standing = 'confirmed';
    this.#holdsState = false;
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
      // The first message of a resumed watch replaces the additional scopes' keys, because the reader may still hold
      // stale keys from a scope that it had stopped watching.
      ...(changes !== null && this.#told === null && { replacesAlso: true }),
      also: { scopes: this.#also, items: changes === null ? [] : this.#itemsOf(this.#added) },
    };
  }

  /** The main scope, plus the additional scopes that the reader is currently using. */
  get #scopes(): WindowScope[] {
    return [this.scope, ...(this.#told ?? this.scope.also ?? [])];
  }

  /** Splits a scope into the keys and prefixes that the reader may see, without reading the values of other keys. */
  #visibleParts(scope: KeyScope): KeyScope[] {
    const { filter } = this.scope;
    if (filter === undefined || 'key' in scope || !showsOnlyEntries(filter, scope)) return [scope];
    const entries = filter.folders
      .filter((folder) => covers(scope, folder))
      .flatMap((folder) => this.values.keysIn(folder))
      .filter((key) => isEntryKey(filter, key));
    const granted = filter.scopes.filter((each) => contains(scope, each));
    return withoutOverlaps([...entries.map((key) => ({ key })), ...granted]);
  }

  #itemsOf(scopes: readonly WindowScope[]): ItemView[] {
    const { values } = this;
    const { filter } = this.scope;
    const parts = withoutOverlaps(scopes.filter(isWhole)).flatMap((scope) => this.#visibleParts(scope));
    return parts.flatMap((scope) => {
      if ('key' in scope) {
        const item = values.item(scope.key);
        if (item === null || (filter !== undefined && !showsValue(filter, scope.key, item.owner !== 0)))
          return [];
        return [itemView(scope.key, item, values.hasRevisions)];
      }
      return values
        .range(rangeOfPrefix(scope.prefix))
        .map(([key, item]) => itemView(key, item, values.hasRevisions));
    });
  }
}

/** Returns all changes at or after `revision`, or null if some of them have been discarded. */
function changesFrom(values: KeyValueMachine, revision: number): readonly StoredChange[] | null {
  const changes = values.changesFrom(revision);
  return changes ?? (revision < FIRST_CHANGE_REVISION ? values.changesFrom(FIRST_CHANGE_REVISION) : null);
}
