import type { Instruction } from '../../../../core/kv/instruction.ts';
import { isWithin, type KeyRange } from '../../../../core/kv/range.ts';
import { inRangeOrder, type ItemView } from '../../../../node/contract/item-view.ts';

/** The data source for a transaction's reads. */
export interface Source {
  item(key: string): Promise<ItemView | undefined>;
  range(range: KeyRange): Promise<readonly ItemView[]>;
}

/** An instruction that sets or deletes a key. */
export type Write = Instruction & { readonly val: string | null };

/** Writes that are not committed yet, on top of a source. Reads see them with revision 0. */
export class WriteOverlay implements Source {
  constructor(
    private readonly below: Source,
    readonly writes = new Map<string, Write>(),
  ) {}

  item(key: string): Promise<ItemView | undefined> {
    const write = this.writes.get(key);
    return write === undefined ? this.below.item(key) : Promise.resolve(itemsOf(write)[0]);
  }

  within(range: KeyRange): Write[] {
    return [...this.writes.values()].filter(({ key }) => isWithin(range, key));
  }

  async range(range: KeyRange): Promise<readonly ItemView[]> {
    const own = this.within(range);
    if (own.length === 0) return this.below.range(range);
    const limit = Math.min(
      Number.MAX_SAFE_INTEGER,
      range.limit + own.filter(({ val }) => val === null).length,
    );
    const written = new Set(own.map(({ key }) => key));
    const kept = (await this.below.range({ ...range, limit })).filter(({ key }) => !written.has(key));
    return inRangeOrder([...kept, ...own.flatMap(itemsOf)], range);
  }
}

function itemsOf({ key, val }: Write): ItemView[] {
  return val === null ? [] : [{ key, value: val, revision: 0, createdRevision: 0, version: 0 }];
}
