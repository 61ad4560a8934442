import { checkNames } from '../../../../shared/config/option-names.ts';
import type { ItemView } from '../../../../node/contract/item-view.ts';
import { checkKey } from '../../../../shared/base/text-checks.ts';
import { invalid } from '../../../../tab/api/cluster-error.ts';
import type { Entry, Range, TransactionScope } from '../../../../tab/api/types.ts';
import { keyRangeOf } from '../../../../tab/data/reads/key-range.ts';
import { Edit } from './edit.ts';
import { PendingReads, type WaitOptions } from './pending-reads.ts';
import { WriteOverlay, type Source, type Write } from './write-overlay.ts';
import type { ReadableData } from '../../../../tab/data/reads/readable-data.ts';

/** Stops a callback that reads in an endless loop. A timeout cannot, because such a loop may never yield to a timer. */
const MAX_READS = 100_000;

const MISSING_AWAIT = 'Is an `await` missing? For example, `forEach` does not await an async function.';

/** The state of one run of a transaction callback. Writes are buffered in the page until the callback returns. */
export interface OpenScope<V> {
  /** The argument passed to the callback. */
  readonly tx: TransactionScope<V>;
  readonly writes: Map<string, Write>;
  /** Buffers an already encoded write. Throws if the scope has ended. */
  readonly write: (write: Write) => void;
  /**
   * Ends the scope once the callback has returned. Rejects if its writes must not be committed, because an `await` is
   * missing or they would erase an unknown property.
   */
  readonly finish: () => Promise<void>;
  /** Whether `finish` is waiting only for the next task. A time limit should not blame the callback for that wait. */
  readonly isYielding: () => boolean;
  /** Ends the scope, so that further calls to `tx` throw. */
  readonly end: () => void;
}

type Reads = Pick<TransactionScope<unknown>, 'get' | 'entries'>;

export interface ScopeOptions {
  /** Names the callback at the start of a message. */
  readonly subject?: string;
  readonly wait?: WaitOptions;
  /** Wraps the read methods. A wrapper around `tx` itself would make every read appear to be used. */
  readonly wrapReads?: (reads: Reads, writes: ReadonlyMap<string, Write>) => Reads;
}

/** Creates the `tx` object for one run of a callback. */
export function openScope<V>(
  data: ReadableData<V>,
  source: Source,
  { subject = 'A transaction or action', wait, wrapReads }: ScopeOptions = {},
): OpenScope<V> {
  const { keyBytes } = data.deps.config.limits;
  const layer = new WriteOverlay(source);
  const edit = new Edit(data, layer.writes);
  const reads = new PendingReads(data.deps.platform.clock, wait);
  let isOver = false;
  let writeCount = 0;
  const check = (problem: string | null): void => {
    reads.calls += 1;
    if (isOver) throw invalid(`This transaction has ended, so this call is not part of it. ${MISSING_AWAIT}`);
    if (problem !== null) throw invalid(problem);
  };
  const beginWrite = (problem: string | null): void => {
    writeCount += 1;
    check(problem);
  };
  const checkReadCount = (): string | null =>
    reads.count < MAX_READS ? null : `expected at most ${MAX_READS} reads`;
  const entryOf = (item: ItemView): Entry<V> => ({ ...item, value: edit.read(item) });
  const get = async (key: string): Promise<Entry<V> | null> => {
    check(checkKey(key, keyBytes) ?? checkReadCount());
    const item = await layer.item(key);
    return item === undefined ? null : entryOf(item);
  };
  const entries = async (range: Range = {}): Promise<Entry<V>[]> => {
    check(checkReadCount());
    return (await layer.range(keyRangeOf(range))).map(entryOf);
  };
  const plain = { get, entries };
  const wrapped = (wrapReads?.(plain, layer.writes) ?? plain) as typeof plain;
  const tx = {
    get: (key: string) => reads.add(() => wrapped.get(key)),
    entries: (range?: Range) => reads.add(() => wrapped.entries(range)),
    put(key: string, value: unknown, options: { readonly ephemeral?: boolean } = {}): void {
      beginWrite(checkNames(options, ['ephemeral']) ?? checkKey(key, keyBytes));
      edit.put(key, value, options);
    },
    delete(key: string): void {
      beginWrite(checkKey(key, keyBytes));
      edit.delete(key);
    },
  };
  const write = (each: Write): void => {
    beginWrite(null);
    layer.writes.set(each.key, each);
  };
  const finish = async (): Promise<void> => {
    const countAtReturn = writeCount;
    const hadLateRead = await reads.drain();
    isOver = true;
    if (writeCount > countAtReturn)
      throw invalid(`${subject} wrote after it had returned, so nothing was changed. ${MISSING_AWAIT}`);
    if (hadLateRead)
      throw invalid(
        `${subject} returned while code was still waiting for a read, so nothing was changed. ${MISSING_AWAIT}`,
      );
    edit.finish();
  };
  return {
    tx,
    writes: layer.writes,
    write,
    finish,
    isYielding: () => reads.isYielding,
    end: () => void (isOver = true),
  };
}
