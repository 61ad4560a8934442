import type { WatchMessage, WatchScope } from '../../../node/contract/contract.ts';
import type { ItemView } from '../../../node/contract/item-view.ts';
import { covers, type KeyScope } from '../../../node/contract/key-scope.ts';
import type { ClusterError } from '../../api/cluster-error.ts';
import type { ReadableData } from './readable-data.ts';
import type { Watch } from './watch.ts';

type MirroredData = Pick<ReadableData<unknown>, 'open' | 'failure' | 'views'> & {
  readonly deps: Pick<ReadableData<unknown>['deps'], 'platform'>;
};

/** Takes the keys under a prefix, which are then not among the mirror's items. */
export interface MirrorTable {
  readonly prefix: string;
  clear(): void;
  set(key: string, item: ItemView): void;
  delete(key: string): void;
}

export interface MirrorListener {
  readonly table?: MirrorTable;
  /** `hasChanged` is false if only the revision has advanced. A promise resolves once the views show the message. */
  onMessage(hasChanged: boolean): Promise<void> | undefined;
  /** Null: the mirror or the cluster was closed. */
  onEnd(error: ClusterError | null): void;
}

/** The page's copy of some keys, which one watch feeds. All keys are always at one revision. */
export class Mirror {
  /** An item stays the same object until its key changes. */
  items = new Map<string, ItemView>();
  /** The scopes whose keys are all here. It is empty before the first message. */
  scopes: readonly KeyScope[] = [];
  revision = 0;
  readonly watch: Pick<Watch<WatchMessage>, 'ask' | 'watchAlso' | 'return'>;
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

  async #follow(watch: Watch<WatchMessage>): Promise<void> {
    const { data, listener } = this;
    let error: ClusterError | null = null;
    data.views.add(this.#untilShown);
    try {
      if (data.failure !== null) throw data.failure;
      for await (const message of watch) {
        await listener.onMessage(this.#apply(message));
        this.#shown = message.revision;
        for (const [release, revision] of this.#waiting) if (revision <= this.#shown) release();
      }
    } catch (thrown) {
      error = thrown as ClusterError;
    }
    void watch.return();
    data.views.delete(this.#untilShown);
    listener.onEnd(error);
    for (const release of this.#waiting.keys()) release();
  }

  readonly #untilShown = (
    keys: readonly string[],
    revision: number,
    withinMs: number,
  ): Promise<void> | null => {
    const overlaps = (scope: KeyScope): boolean => {
      const name = 'key' in scope ? scope.key : scope.prefix;
      return keys.some((key) => key.startsWith(name) || name.startsWith(key));
    };
    if (revision <= this.#shown || !(overlaps(this.scope) || this.scopes.some(overlaps))) return null;
    this.watch.ask();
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

  /** Returns whether the keys or the scopes have changed. */
  #apply(message: WatchMessage): boolean {
    const { also } = message;
    const { table } = this.listener;
    const before = this.items;
    const placeOf = (key: string): Omit<MirrorTable, 'prefix'> =>
      table !== undefined && key.startsWith(table.prefix) ? table : this.items;
    const set = (item: ItemView): void => {
      const old = before.get(item.key);
      placeOf(item.key).set(item.key, old !== undefined && isSame(old, item) ? old : item);
    };
    this.revision = message.revision;
    if (message.type === 'state') {
      this.items = new Map();
      table?.clear();
      message.items.forEach(set);
    }
    for (const { key, value, revision } of message.type === 'state' ? [] : message.changes) {
      const { createdRevision = revision, version = 0 } = before.get(key) ?? {};
      if (value === null) placeOf(key).delete(key);
      else set({ key, value, revision, createdRevision, version: version + 1 });
    }
    if (also !== undefined || this.scopes.length === 0) this.scopes = [this.scope, ...(also?.scopes ?? [])];
    if (also === undefined) return message.type === 'state' || message.changes.length > 0;
    also.items.forEach(set);
    for (const key of this.items.keys())
      if (!this.scopes.some((scope) => covers(scope, key))) this.items.delete(key);
    return true;
  }
}

function isSame(one: ItemView, other: ItemView): boolean {
  return one.revision === other.revision && one.version === other.version && one.value === other.value;
}
