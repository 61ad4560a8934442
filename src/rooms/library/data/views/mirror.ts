import type { StoredChange } from '../../../../core/kv/history.ts';
import {
  isInside,
  rangeOfBounds,
  rangeOfPrefix,
  type Bounds,
  type KeyRange,
} from '../../../../core/kv/range.ts';
import type { CopyStanding, WatchMessage, WatchScope } from '../../../../node/contract/contract.ts';
import { isSameItem, type ItemView } from '../../../../node/contract/item-view.ts';
import { keyScopeOf, type KeyScope } from '../../../../node/contract/key-scope.ts';
import { ScopeIndex } from '../../../../node/contract/scope-index.ts';
import {
  extentOf,
  hasLimit,
  isFollowed,
  isWhole,
  type WindowScope,
} from '../../../../node/contract/windows.ts';
import type { ClusterError } from '../../../../tab/api/cluster-error.ts';
import type { ReadableData, UntilShown } from '../../../../tab/data/reads/readable-data.ts';
import { SortedList } from './sorted-list.ts';
import type { CachedView } from './view-cache.ts';
import type { Watch } from '../../../../tab/data/reads/watch.ts';

type MirroredData = Pick<ReadableData<unknown>, 'open' | 'restart' | 'failure' | 'views'> & {
  readonly deps: Pick<ReadableData<unknown>['deps'], 'platform'>;
};

/** A separate store for the keys under `prefix`. The mirror writes those keys here instead of to its `items`. */
export interface MirrorTable {
  readonly prefix: string;
  clear(): void;
  set(key: string, item: ItemView): void;
  delete(key: string): void;
}

export interface MirrorListener {
  readonly table?: MirrorTable;
  /**
   * Called after the mirror applies a watch message. `hasChanged` is false if only the revision advanced. If this
   * returns a promise, it must resolve once the views show the change.
   */
  onMessage(hasChanged: boolean): Promise<void> | undefined;
  /** Called when the mirror stops. `error` is null if the mirror or the cluster was closed normally. */
  onEnd(error: ClusterError | null): void;
}

/** An in-memory copy of some keys, kept up to date by one watch. It is always a consistent snapshot at `revision`. */
export class Mirror {
  /** The mirrored items by key. An item keeps its object identity until its key is written. */
  readonly items = new Map<string, ItemView>();
  /** Maps each key that the last message may have changed to its previous item, or to undefined if the key is new. */
  readonly changed = new Map<string, ItemView | undefined>();
  /** Each change in the last message, in order, including values that `items` has already replaced. */
  changes: readonly StoredChange[] = [];
  /** The mirrored scopes. Empty before the first message. */
  scopes: readonly WindowScope[] = [];
  /** The `scopes` that are fully mirrored. It stays empty until a message reports scopes added with `watchAlso`. */
  index = ScopeIndex.of([]);
  /** All keys that the last message reported as changed, even outside the mirrored scopes. Undefined if unknown. */
  changedInRoom: readonly string[] | undefined;
  /**
   * True if the last message replaced the whole state. A key that disappeared was then not necessarily deleted: the
   * node may have switched to a different log history.
   */
  wasReplaced = false;
  revision = 0;
  /**
   * Whether a majority has confirmed the mirrored state (see `CopyStanding`). The watch delivers unconfirmed state only
   * if its scope opts in by setting `standing`.
   */
  standing: CopyStanding = 'early';
  readonly watch: Pick<Watch<WatchMessage>, 'ask' | 'reach' | 'watchAlso' | 'return'>;
  /** The bounds of the windows. The mirror has every key within them. */
  #windows: readonly Bounds[] = [];
  /** The items sorted by key. Built lazily by the first range read. */
  #sorted: SortedList<ItemView> | null = null;
  /** The latest revision that the listener has made visible in its views. */
  #shown = 0;
  /** The writes that are waiting to become visible. Maps the callback that releases each one to its revision. */
  readonly #waiting = new Map<() => void, number>();

  constructor(
    private readonly data: MirroredData,
    private readonly scope: WatchScope,
    private readonly listener: MirrorListener,
  ) {
    const watch = data.open<WatchMessage>(scope, function* (message) {
      yield message;
    });
    this.watch = watch;
    void this.#follow(watch);
  }

  range(range: KeyRange): ItemView[] {
    if (this.#sorted === null) {
      this.#sorted = new SortedList(({ key }) => key);
      this.#sorted.update(this.items);
    }
    return this.#sorted.range(range);
  }

  /** Whether a scope that was requested with `watchAlso` has arrived. */
  has(scope: WindowScope): boolean {
    return this.index.has(scope) || (scope.window !== undefined && this.hasInWindow(scope.window));
  }

  /** Whether a window has all the keys that a read of the range would return. The range must not be reserved. */
  hasInWindow(range: KeyRange): boolean {
    if (this.#windows.length === 0) return false;
    return this.#isInWindow(hasLimit(range) ? extentOf(range, this.range(range)) : range);
  }

  /** Whether `index` or a window covers the key. */
  follows(key: string): boolean {
    return isFollowed(key, this.index, this.#windows);
  }

  keysIn(scope: WindowScope): string[] {
    return this.stateOf(scope).items.map(({ key }) => key);
  }

  stateOf(scope: WindowScope): CachedView {
    const { revision } = this;
    if ('prefix' in scope)
      return { revision, items: this.range(scope.window ?? rangeOfPrefix(scope.prefix)) };
    const item = this.items.get(scope.key);
    return { revision, items: item === undefined ? [] : [item] };
  }

  /** Loads cached items, which the first message replaces. */
  startWith({ revision, items }: CachedView): void {
    void this.listener.onMessage(this.#apply({ type: 'state', revision, items, standing: 'early' }));
  }

  async #follow(watch: Watch<WatchMessage>): Promise<void> {
    const { data, listener } = this;
    let error: ClusterError | null = null;
    data.views.add(this.scope, this.#untilShown);
    try {
      if (data.failure !== null) throw data.failure;
      for await (const message of watch) {
        if (this.#needsWholePrefix(message)) {
          data.restart(watch);
          continue;
        }
        await listener.onMessage(this.#apply(message));
        if (this.standing !== 'early') this.#shown = message.revision;
        for (const [release, revision] of this.#waiting) if (revision <= this.#shown) release();
      }
    } catch (thrown) {
      error = thrown as ClusterError;
    }
    void watch.return();
    for (const scope of [this.scope, ...this.scopes]) data.views.delete(scope, this.#untilShown);
    listener.onEnd(error);
    for (const release of this.#waiting.keys()) release();
  }

  /**
   * True if the mirror has only a window, but its watch has resumed on a node that ignores windows. Such a node would
   * never refill it. Additional scopes are not affected, because a resumed watch replaces them.
   */
  #needsWholePrefix({ type, windows, revision }: WatchMessage): boolean {
    const hasOnlyWindow = !isWhole(this.scope) && this.#windows.length > 0;
    return hasOnlyWindow && type === 'changes' && windows === undefined && revision > this.revision;
  }

  readonly #untilShown: UntilShown = (revision, withinMs) => {
    if (revision <= this.#shown) return null;
    this.watch.reach(revision);
    return new Promise((resolve) => {
      const release = (): void => {
        this.#waiting.delete(release);
        cancel();
        resolve();
      };
      const cancel = this.data.deps.platform.clock.after(withinMs, release);
      this.#waiting.set(release, revision);
    });
  };

  /** Applies a watch message. Returns true if the items, `scopes` or `standing` may have changed. */
  #apply(message: WatchMessage): boolean {
    const { also, windows, standing = 'confirmed' } = message;
    const hasRisen = standing !== this.standing;
    this.standing = standing;
    this.changed.clear();
    this.wasReplaced = message.type === 'state';
    this.changes = message.type === 'state' ? [] : message.changes;
    this.changedInRoom = message.changedKeys;
    // A restarted node can be behind this mirror, so ignore a lower revision unless the message replaces the whole
    // state.
    this.revision = message.type === 'state' ? message.revision : Math.max(this.revision, message.revision);
    if (message.type === 'state') {
      this.listener.table?.clear();
      this.#windows = [];
      for (const key of this.items.keys()) this.#delete(key);
      for (const item of message.items) this.#set(item);
    } else {
      for (const { key, value, revision } of message.changes) {
        const { createdRevision = revision, version = 0 } = this.items.get(key) ?? {};
        if (value === null) this.#delete(key);
        else this.#set({ key, value, revision, createdRevision, version: version + 1 });
      }
    }
    if (message.replacesAlso) this.#deleteAllIn(also?.scopes ?? []);
    for (const item of also?.items ?? []) this.#set(item);
    for (const item of windows?.items ?? []) this.#set(item);
    if (also !== undefined || windows !== undefined) this.#updateCoverage(message);
    if (this.scopes.length === 0) this.scopes = [this.scope];
    this.#sorted?.update(new Map([...this.changed.keys()].map((key) => [key, this.items.get(key)])));
    return hasRisen || also !== undefined || message.type === 'state' || message.changes.length > 0;
  }

  /**
   * Updates the scopes and windows, and deletes the keys outside them. The keys in the current message are checked too,
   * because they may belong to a scope that was added and then removed.
   */
  #updateCoverage({ also, windows }: WatchMessage): void {
    const formerWindows = this.#windows;
    this.#windows = windows?.bounds ?? [];
    const shrunk = formerWindows.filter((bounds) => !this.#isInWindow(bounds));
    const dropped = also === undefined ? [] : this.#setScopes([this.scope, ...also.scopes]);
    const keys = [
      ...this.changed.keys(),
      ...dropped.flatMap((scope) => this.keysIn(keyScopeOf(scope))),
      ...shrunk.flatMap((bounds) => this.range(rangeOfBounds(bounds))).map(({ key }) => key),
    ];
    for (const key of keys) if (!this.follows(key)) this.#delete(key);
  }

  /** Replaces the scopes, and returns those that are no longer fully mirrored. */
  #setScopes(scopes: readonly WindowScope[]): KeyScope[] {
    const { views } = this.data;
    const index = ScopeIndex.of(this.#windows.length === 0 ? scopes : scopes.filter(isWhole));
    const dropped = this.scopes.filter((scope) => this.index.has(scope) && !index.has(scope));
    for (const scope of this.scopes) if (!index.has(scope)) views.delete(scope, this.#untilShown);
    for (const scope of scopes) views.add(scope, this.#untilShown);
    this.scopes = scopes;
    this.index = index;
    return dropped;
  }

  #isInWindow(bounds: Bounds): boolean {
    return this.#windows.some((outer) => isInside(bounds, outer));
  }

  #deleteAllIn(scopes: readonly KeyScope[]): void {
    const index = ScopeIndex.of(scopes);
    for (const key of this.items.keys()) if (index.containing({ key }).size > 0) this.#delete(key);
  }

  #set(item: ItemView): void {
    const place = this.#beginChange(item.key);
    const former = this.changed.get(item.key);
    place.set(item.key, former !== undefined && isSameItem(former, item) ? former : item);
  }

  #delete(key: string): void {
    this.#beginChange(key).delete(key);
  }

  /**
   * Returns the store for this key: the listener's table or `items`. For `items`, it first saves the key's previous
   * item in `changed`.
   */
  #beginChange(key: string): Pick<MirrorTable, 'set' | 'delete'> {
    const { table } = this.listener;
    if (table !== undefined && key.startsWith(table.prefix)) return table;
    if (!this.changed.has(key)) this.changed.set(key, this.items.get(key));
    return this.items;
  }
}
