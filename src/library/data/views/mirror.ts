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

/** Receives the keys under a prefix, which the mirror then omits from its `items`. */
export interface MirrorTable {
  readonly prefix: string;
  clear(): void;
  set(key: string, item: ItemView): void;
  delete(key: string): void;
}

export interface MirrorListener {
  readonly table?: MirrorTable;
  /**
   * `hasChanged` is false if only the revision has advanced. The returned promise, if any, must resolve once the views
   * show the message.
   */
  onMessage(hasChanged: boolean): Promise<void> | undefined;
  /** Null: the mirror or the cluster was closed. */
  onEnd(error: ClusterError | null): void;
}

/** The page's copy of some keys, which one watch feeds. All keys are always at one revision. */
export class Mirror {
  /** An item stays the same object until its key changes. */
  readonly items = new Map<string, ItemView>();
  /** The keys of `items` that the last message may have changed, each with its former item. Undefined: it had none. */
  readonly changed = new Map<string, ItemView | undefined>();
  /** The scopes that are fully mirrored. Empty before the first message. */
  scopes: readonly KeyScope[] = [];
  /** An index of `scopes`. It is empty until a message reports additional scopes. */
  index = ScopeIndex.of([]);
  /** `changedKeys` of the last message. */
  changedInRoom: readonly string[] | undefined;
  /** The last message replaced all keys, so a missing key may belong to another history instead of being deleted. */
  wasReplaced = false;
  revision = 0;
  /**
   * How current the mirror is known to be. It starts as `early`. Unconfirmed messages arrive only if the watch's scope
   * sets `standing`.
   */
  standing: CopyStanding = 'early';
  readonly watch: Pick<Watch<WatchMessage>, 'ask' | 'reach' | 'watchAlso' | 'return'>;
  /** Null until the first range read. */
  #sorted: SortedList<ItemView> | null = null;
  /** The revision that the listener has shown. */
  #shown = 0;
  /** The writes that wait for this mirror, with their revisions. */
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

  /** Returns whether the keys, the scopes or the standing have changed. */
  #apply(message: WatchMessage): boolean {
    const { also, standing = 'confirmed' } = message;
    const hasRisen = standing !== this.standing;
    this.standing = standing;
    this.changed.clear();
    this.wasReplaced = message.type === 'state';
    this.changedInRoom = message.changedKeys;
    // Only a full state may lower the revision, because a restarted node can be behind this mirror.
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
   * Replaces the scopes, and deletes the keys outside them. Even the current message may contain such keys, if a scope
   * was added and then removed.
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

  /** Notes the key's former item, and returns where the key is kept. */
  #beginChange(key: string): Pick<MirrorTable, 'set' | 'delete'> {
    const { table } = this.listener;
    if (table !== undefined && key.startsWith(table.prefix)) return table;
    if (!this.changed.has(key)) this.changed.set(key, this.items.get(key));
    return this.items;
  }
}
