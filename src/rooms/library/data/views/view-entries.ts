import { byKey, type ItemView } from '../../../../node/contract/item-view.ts';
import type { ClusterError } from '../../../../tab/api/cluster-error.ts';
import type { Entry, Snapshot } from '../../../../tab/api/types.ts';
import type { ReadableData } from '../../../../tab/data/reads/readable-data.ts';
import type { KeyRevision } from './shown-range.ts';
import { SortedList } from './sorted-list.ts';

const HIDDEN =
  'A view hides entries that the codec or a schema rejects. The `error` of its snapshot has the first.';

interface Undecodable {
  readonly key: string;
  readonly revision: number;
  readonly error: ClusterError;
}

/** A view's decoded entries. Each new snapshot decodes only the changed items, and copies the array once. */
export class ViewEntries<V> {
  readonly #entries = new SortedList<Entry<V>>(({ key }) => key);
  readonly #undecodable = new SortedList<Undecodable>(({ key }) => key);
  /** Caches entries, so that an item keeps its entry object after a prediction has temporarily hidden it. */
  #known = new WeakMap<ItemView, Entry<V>>();

  constructor(
    private readonly data: ReadableData<V>,
    private readonly isReversed = false,
    /** Returns the entries on display, which the first update reuses if they are unchanged. Null after that update. */
    private getInherited: (() => readonly Entry<V>[]) | null = null,
  ) {}

  /** False until the first update. */
  get isParsed(): boolean {
    return this.getInherited === null;
  }

  /** The keys of the last update, in no particular order. They include the undecodable ones. */
  get keys(): KeyRevision[] {
    return [...this.#entries.elements, ...this.#undecodable.elements];
  }

  /** Decodes the `changed` keys, and returns all entries. The rest of `items` must be unchanged since the last call. */
  update(
    items: ReadonlyMap<string, ItemView>,
    changed: Iterable<string>,
  ): Pick<Snapshot<V>, 'entries' | 'error'> {
    for (const entry of this.getInherited?.() ?? []) this.#inherit(entry, items.get(entry.key));
    this.getInherited = null;
    const entries = new Map<string, Entry<V> | undefined>();
    const undecodable = new Map<string, Undecodable | undefined>();
    for (const key of changed) {
      const item = items.get(key);
      try {
        entries.set(key, item && this.#entryOf(item));
        undecodable.set(key, undefined);
      } catch (error) {
        entries.set(key, undefined);
        undecodable.set(key, { key, revision: item?.revision ?? 0, error: error as ClusterError });
        this.data.warnOnce(key, HIDDEN, (error as ClusterError).message);
      }
    }
    this.#entries.update(entries);
    this.#undecodable.update(undecodable);
    const sorted = this.#entries.elements.slice();
    return {
      entries: Object.freeze(this.isReversed ? sorted.reverse() : sorted),
      error: this.#undecodable.elements[0]?.error ?? null,
    };
  }

  replace(items: readonly ItemView[]): Pick<Snapshot<V>, 'entries' | 'error'> {
    const all = [...this.keys, ...items];
    return this.update(
      byKey(items),
      all.map(({ key }) => key),
    );
  }

  /**
   * Parses the items again after the schemas were replaced. Returns null if no entry changed, so that inline schemas,
   * which are replaced on every render, do not cause another render.
   */
  reparse(items: ReadonlyMap<string, ItemView>): Pick<Snapshot<V>, 'entries' | 'error'> | null {
    if (!this.isParsed) return null;
    const former = this.#known;
    const changed: string[] = [];
    this.#known = new WeakMap();
    for (const item of items.values()) {
      const entry = former.get(item);
      if (!this.#parsesAs(item, entry)) changed.push(item.key);
      else if (entry !== undefined) this.#known.set(item, entry);
    }
    return changed.length === 0 ? null : this.update(items, changed);
  }

  #inherit(entry: Entry<V>, item: ItemView | undefined): void {
    // The revision alone is not enough: all predictions have revision 0, and the schemas may have been replaced.
    if (item?.revision === entry.revision && this.#parsesAs(item, entry)) this.#known.set(item, entry);
  }

  /** Whether the item still parses to `entry` or, if `entry` is undefined, still fails to parse. */
  #parsesAs(item: ItemView, entry: Entry<V> | undefined): boolean {
    const { codec } = this.data.deps;
    try {
      const parsed = this.data.decodeItem(item);
      return entry !== undefined && codec.encode(parsed) === codec.encode(entry.value);
    } catch {
      return entry === undefined;
    }
  }

  #entryOf(item: ItemView): Entry<V> {
    const entry = this.#known.get(item) ?? frozen({ ...item, value: this.data.decodeItem(item) });
    this.#known.set(item, entry);
    return entry;
  }
}

/** Deeply freezes arrays and plain objects. Class instances are skipped, because they may need to mutate themselves. */
function frozen<T>(value: T): T {
  const isPlain = Array.isArray(value) || (value instanceof Object && value.constructor === Object);
  if (isPlain && !Object.isFrozen(value)) Object.values(Object.freeze(value) as object).forEach(frozen);
  return value;
}
