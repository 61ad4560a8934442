import type { Instruction } from '../../../../core/kv/instruction.ts';
import { isWithin, keyAfter, type Bounds, type KeyRange } from '../../../../core/kv/range.ts';
import type { ItemView } from '../../../../node/contract/item-view.ts';
import { WriteOverlay, type Source, type Write } from './write-overlay.ts';

/**
 * Performs a transaction's reads, and collects commit conditions that assert that the data read is unchanged.
 *
 * Reads also see `inFlight`, the uncommitted writes of earlier transactions. Those writes have no revisions yet, so the
 * conditions for their keys compare values instead.
 */
export class ReadSet implements Source {
  readonly conditions: Instruction[] = [];
  readonly #items = new Map<string, Promise<ItemView | undefined>>();
  /** Cached range reads, keyed by the range's JSON. */
  readonly #ranges = new Map<string, Promise<readonly ItemView[]>>();
  readonly #copy: Source;

  constructor(
    copy: Source,
    private readonly inFlight = new Map<string, Write>(),
  ) {
    this.#copy = new WriteOverlay(copy, inFlight);
  }

  item(key: string): Promise<ItemView | undefined> {
    let reading = this.#items.get(key);
    if (reading === undefined) {
      const write = this.inFlight.get(key);
      reading = this.#copy.item(key).then((item) => {
        this.conditions.push(
          write
            ? { op: 'ASSERT', key, val: write.val }
            : { op: 'ASSERT_REVISION', key, revision: item?.revision ?? 0 },
        );
        return item;
      });
      this.#items.set(key, reading);
    }
    return reading;
  }

  range(range: KeyRange): Promise<readonly ItemView[]> {
    const id = JSON.stringify(range);
    const reading = this.#ranges.get(id) ?? this.#readRange(range);
    this.#ranges.set(id, reading);
    return reading;
  }

  /** Resolves once all reads so far have added their conditions, or have failed. */
  async settled(): Promise<void> {
    await Promise.allSettled([...this.#items.values(), ...this.#ranges.values()]);
  }

  async #readRange(range: KeyRange): Promise<readonly ItemView[]> {
    const writes = [...this.inFlight.values()];
    const items = await this.#copy.range(range);
    const covered = coveredBy(range, items);
    // Split the range at the keys with in-flight writes, which have no revision yet. Assert each of those keys by
    // value, and each gap between them by its key count and highest revision.
    const own = writes.filter(({ key }) => isWithin(covered, key)).sort((a, b) => (a.key < b.key ? -1 : 1));
    const stored = range.isReversed ? [...items] : [...items].reverse();
    let { from } = covered;
    for (const write of [...own, null]) {
      const gap = { from, to: write?.key ?? covered.to };
      let count = 0;
      let revision = 0;
      for (let item = stored.at(-1); item !== undefined && isWithin(gap, item.key); item = stored.at(-1)) {
        stored.pop();
        count += 1;
        revision = Math.max(revision, item.revision);
      }
      this.conditions.push({ op: 'ASSERT_RANGE', key: '', ...gap, count, revision });
      if (write === null) break;
      this.conditions.push({ op: 'ASSERT', key: write.key, val: write.val });
      if (write.val !== null) stored.pop();
      from = keyAfter(write.key);
    }
    return items;
  }
}

/** Returns the bounds that a range read depends on. If the read reached its limit, they end at its last key. */
function coveredBy({ from, to, limit, isReversed }: KeyRange, items: readonly ItemView[]): Bounds {
  const last = items[limit - 1]?.key;
  if (last === undefined) return { from, to };
  return isReversed ? { from: last, to } : { from, to: keyAfter(last) };
}
