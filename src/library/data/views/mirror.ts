import { rangeOfPrefix, type KeyRange } from '../../../core/kv/range.ts';
import type { CopyStanding, WatchMessage, WatchScope } from '../../../node/contract/contract.ts';
import { isSameItem, type ItemView } from '../../../node/contract/item-view.ts';
import type { KeyScope } from '../../../node/contract/key-scope.ts';
import { ScopeIndex } from '../../../node/contract/scope-index.ts';
import type { ClusterError } from '../../../tab/api/cluster-error.ts';
import type { ReadableData, UntilShown } from '../../../tab/data/reads/readable-data.ts';
import { SortedList } from './sorted-list.ts';
import type { CachedView } from './view-cache.ts';
import type { Watch } from '../../../tab/data/reads/watch.ts';

type MirroredData = Pick<ReadableData<unknown>, 'open' | 'failure' | 'views'> & {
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
  /** The scopes that are fully mirrored. Empty before the first message. */
  scopes: readonly KeyScope[] = [];
  /** A lookup index for `scopes`. It stays empty until a message reports scopes added with `watchAlso`. */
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

  keysIn(scope: KeyScope): string[] {
    return this.stateOf(scope).items.map(({ key }) => key);
  }

  stateOf(scope: KeyScope): CachedView {
    const { revision } = this;
    if ('prefix' in scope) return { revision, items: this.range(rangeOfPrefix(scope.prefix)) };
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
    const { also, standing = 'confirmed' } = message;
    const hasRisen = standing !== this.standing;
    this.standing = standing;
    this.changed.clear();
    this.wasReplaced = message.type === 'state';
    this.changedInRoom = message.changedKeys;
    // A restarted node can be behind this mirror, so ignore a lower revision unless the message replaces the whole
    // state.
    this.revision = message.type === 'state' ? message.revision : Math.max(this.revision, message.revision);
    if (message.type === 'state') {
      this.listener.table?.clear();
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
    if (also !== undefined) this.#setScopes([this.scope, ...also.scopes]);
    else if (this.scopes.length === 0) this.scopes = [this.scope];
    this.#sorted?.update(new Map([...this.changed.keys()].map((key) => [key, this.items.get(key)])));
    return hasRisen || also !== undefined || message.type === 'state' || message.changes.length > 0;
  }

  /**
   * Replaces the scopes, and deletes the keys outside them. The keys in the current message are checked too, because
   * they may belong to a scope that was added and then removed.
   */
  #setScopes(scopes: readonly KeyScope[]): void {
    const { views } = this.data;
    const index = ScopeIndex.of(scopes);
    const dropped = this.scopes.filter((scope) => !index.has(scope));
    for (const scope of dropped) views.delete(scope, this.#untilShown);
    for (const scope of scopes) views.add(scope, this.#untilShown);
    this.scopes = scopes;
    this.index = index;
    for (const key of [...this.changed.keys(), ...dropped.flatMap((scope) => this.keysIn(scope))])
      if (index.containing({ key }).size === 0) this.#delete(key);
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
