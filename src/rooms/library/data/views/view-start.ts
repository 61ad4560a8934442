import { isWithin, type KeyRange } from '../../../../core/kv/range.ts';
import { inRangeOrder } from '../../../../node/contract/item-view.ts';
import type { LiveOptions, PredictedSnapshot, Range, Snapshot } from '../../../../tab/api/types.ts';
import { keyRangeOf } from '../../../../tab/data/reads/key-range.ts';
import type { ReadableData } from '../../../../tab/data/reads/readable-data.ts';
import {
  addPastRange,
  agreeOnOverlap,
  boundsOf,
  containsRange,
  selectRange,
  type KeyRevision,
  type PastRange,
  type ShownRange,
} from './shown-range.ts';
import { ViewEntries } from './view-entries.ts';
import { createViewStore, type ViewStore } from './view-store.ts';

/** Where the entries of a snapshot come from. */
interface Origin {
  readonly range: KeyRange;
  readonly entries: { readonly keys: readonly KeyRevision[] };
}

/** Views of the same subject differ only in their ranges and predictions. */
interface Subject {
  readonly data: object;
  readonly key: string | undefined;
  readonly prefix: string | undefined;
  /** Returns null if the view has had no entries yet. */
  readonly getOrigin: () => Origin | null;
  /** What the views before this one have shown. */
  readonly past: readonly PastRange[];
}

/** Each view's subject, by its `getSnapshot`. Frameworks wrap a view in a proxy, but not its functions. */
const subjects = new WeakMap<object, Subject>();

export interface StartedView<V> extends ViewStore<V, PredictedSnapshot<V>> {
  readonly entries: ViewEntries<V>;
  /**
   * Whether a loading view must keep its entries, because an unconfirmed state at `revision` would undo a change that
   * it or a replaced view has shown. `getItems` returns that state's items, if they are
   * known.
   *
   * Do not call this for a confirmed state. That always wins, because the room may have been restored from a backup.
   *
   * A revision says nothing about other ranges, so an older state of another range is shown if it agrees wherever they
   * overlap. If not, showing it would undo a change, and merging the two could show half of a transaction.
   */
  readonly keepsNewerThan: (revision: number, getItems?: () => readonly KeyRevision[]) => boolean;
}

/**
 * Creates a view's store from validated options. Closes the view in `replaces`, and starts with its entries if it has
 * the same subject. Closing it first ensures that the new view's confirmed state is at least as new.
 */
export function startView<V>(data: ReadableData<V>, options: LiveOptions): StartedView<V> {
  const { key, predict, replaces, ...rangeOptions }: LiveOptions & Range & { readonly key?: string } =
    options;
  const { prefix, reverse } = rangeOptions;
  const range = keyRangeOf(rangeOptions);
  const store = createViewStore<V, PredictedSnapshot<V>>(data);
  const entries = new ViewEntries(data, reverse, () => store.getSnapshot().entries);
  let inherited: Origin | null = null;
  const getOrigin = (): Origin | null => (entries.isParsed ? { range, entries } : inherited);
  let past: readonly PastRange[] = [];
  if (predict === true) store.publish({ pending: false });
  replaces?.close();
  const former = replaces && subjects.get(replaces.getSnapshot);
  if (replaces && former?.data === data && former.key === key && former.prefix === prefix) {
    const last = replaces.getSnapshot() as Snapshot<V> & { readonly pending?: boolean };
    const kept = keptOf(last.entries, former.getOrigin(), range);
    past = pastAfter(former, last);
    inherited = kept.origin;
    store.publish({
      stale: last.loaded || last.stale,
      revision: last.revision,
      entries: kept.entries,
      ...(predict === true && { pending: last.pending ?? false }),
    });
  }
  subjects.set(store.getSnapshot, { data, key, prefix, getOrigin, past });
  return {
    ...store,
    entries,
    keepsNewerThan: (revision, getItems) => {
      const shown = store.getSnapshot();
      if (shown.loaded) return false;
      const newer: ShownRange[] = past.filter((each) => each.revision > revision);
      if (revision < shown.revision) {
        const origin = getOrigin();
        if (origin === null || isSameRange(origin.range, range)) return true;
        newer.push(shownBy(origin));
      }
      if (newer.length === 0) return false;
      if (getItems === undefined) return true;
      const state = selectRange(getItems(), range);
      return newer.some((each) => !agreeOnOverlap(each, state));
    },
  };
}

/** Returns what a replaced view and its predecessors have shown. `last` is its final snapshot. */
function pastAfter({ past, getOrigin }: Subject, last: Snapshot<unknown>): readonly PastRange[] {
  const { revision, loaded, stale } = last;
  const origin = getOrigin();
  // A revision beyond a confirmed one belongs to a history that the room has lost.
  const valid = loaded && !stale ? past.filter((each) => each.revision <= revision) : past;
  return origin === null ? valid : addPastRange(valid, { ...shownBy(origin), revision });
}

/** If a replaced view's entries contain the new range, as after reversing a short list, keeps just that range. */
function keptOf<V>(
  entries: Snapshot<V>['entries'],
  origin: Origin | null,
  range: KeyRange,
): { readonly entries: Snapshot<V>['entries']; readonly origin: Origin | null } {
  const shown = origin && shownBy(origin);
  if (shown === null || !containsRange(shown, range)) return { entries, origin };
  const selected = selectRange(shown.keys, range);
  const bounds = boundsOf(selected);
  const within = entries.filter(({ key }) => isWithin(bounds, key));
  return { entries: Object.freeze(inRangeOrder(within, range)), origin: { range, entries: selected } };
}

function shownBy({ entries, range }: Origin): ShownRange {
  return selectRange(entries.keys, range);
}

function isSameRange(one: KeyRange, other: KeyRange): boolean {
  return (
    one.from === other.from &&
    one.to === other.to &&
    one.limit === other.limit &&
    one.isReversed === other.isReversed
  );
}
