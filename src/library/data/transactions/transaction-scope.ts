import { checkNames } from '../../../shared/config/option-names.ts';
import type { ItemView } from '../../../node/contract/item-view.ts';
import { checkKey } from '../../../shared/base/text-checks.ts';
import { invalid } from '../../../tab/api/cluster-error.ts';
import type { Change, Entry, Range, TransactionScope } from '../../../tab/api/types.ts';
import { instructionsOfChange } from '../../../tab/data/writes/instructions.ts';
import { keyRangeOf } from '../../../tab/data/reads/key-range.ts';
import { EditedValue } from './edited-value.ts';
import { WriteOverlay, type Source, type Write } from './write-overlay.ts';
import type { ReadableData } from '../../../tab/data/reads/readable-data.ts';

/** A callback that reads in an endless loop would never yield to a timer. */
const MAX_READS = 100_000;

/** One run of a callback. Its writes stay in the page until it has returned. */
export interface OpenScope<V> {
  /** What the callback gets. */
  readonly tx: TransactionScope<V>;
  readonly writes: Map<string, Write>;
  /** Throws if the scope has ended. */
  readonly write: (write: Write) => void;
  /** Later calls of `tx` throw. */
  readonly end: () => void;
}

export function openScope<V>(data: ReadableData<V>, source: Source): OpenScope<V> {
  const { codec, config } = data.deps;
  const layer = new WriteOverlay(source);
  /** The last value that the callback has read of each key. */
  const values = new Map<string, EditedValue<V>>();
  let isOver = false;
  let reads = 0;
  const check = (problem: string | null): void => {
    if (isOver) throw invalid('This transaction has ended. Await its reads within the callback.');
    if (problem !== null) throw invalid(problem);
  };
  const countRead = (): string | null =>
    (reads += 1) > MAX_READS ? `expected at most ${MAX_READS} reads` : null;
  const entryOf = (item: ItemView): Entry<V> => {
    const known = values.get(item.key);
    const edited = known?.text === item.value ? known : new EditedValue(data, item.key, item.value);
    values.set(item.key, edited);
    return { ...item, value: edited.read() };
  };
  const write = (each: Write): void => {
    check(null);
    layer.writes.set(each.key, each);
  };
  const change = (key: string, given: Change<V>): void => {
    check(checkKey(key, config.limits.keyBytes));
    const [plain] = instructionsOfChange(given, codec, config.limits, data.schemas) as [Write];
    if ('value' in given) write(values.get(key)?.merge(plain, given.value) ?? plain);
    else {
      // A later `put` creates a new value, which inherits nothing.
      values.delete(key);
      write(plain);
    }
  };
  const tx = {
    async get(key: string): Promise<Entry<V> | null> {
      check(checkKey(key, config.limits.keyBytes) ?? countRead());
      const item = await layer.item(key);
      return item === undefined ? null : entryOf(item);
    },
    async entries(range: Range = {}): Promise<Entry<V>[]> {
      check(countRead());
      return (await layer.range(keyRangeOf(range))).map(entryOf);
    },
    put(key: string, value: unknown, options: { readonly ephemeral?: boolean } = {}): void {
      check(checkNames(options, ['ephemeral']));
      change(key, { put: key, value: value as V, ...options });
    },
    delete: (key: string) => change(key, { delete: key }),
  };
  return { tx, writes: layer.writes, write, end: () => void (isOver = true) };
}
