/** Packs are numbered in the order of writing. Earlier formats stored each row alone, under its key. */
export type PackId = number | string;

export interface RowShape<Row> {
  readonly keyOf: (row: Row) => string;
  /** The approximate number of bytes. */
  readonly sizeOf: (row: Row) => number;
}

/** The requests of one transaction. */
export interface PackWrite<Row> {
  readonly puts: ReadonlyMap<number, readonly Row[]>;
  readonly deletes: readonly PackId[];
  /** Call it if the transaction commits, before planning the next. */
  readonly onCommitted: () => void;
}

interface Pack {
  readonly id: PackId;
  readonly keys: readonly string[];
  size: number;
  /** The size of the rows that no later pack replaces. */
  liveSize: number;
}

/** Only a single row makes a pack larger. This limits how much of other rows a write can have to move. */
const MAX_PACK_SIZE = 32 * 1024;

/**
 * Stores the rows of a map in shared records, because IndexedDB spends far more on a request than on its bytes. A
 * key's row is the one in the latest pack. Once half of a pack has been replaced, its other rows move to the pack that
 * is being written, so the packs never take more than twice the space of the rows.
 */
export class Packs<Row> {
  readonly #held = new Map<string, { readonly row: Row; readonly pack: Pack }>();
  #lastId = 0;

  /** `stored` is in IndexedDB's order, in which numbers come before strings. */
  constructor(
    private readonly shape: RowShape<Row>,
    stored: readonly (readonly [PackId, readonly Row[]])[],
  ) {
    for (const [id, rows] of stored) if (typeof id === 'string') this.#add(id, rows);
    for (const [id, rows] of stored) {
      if (typeof id === 'string') continue;
      this.#add(id, rows);
      this.#lastId = id;
    }
  }

  get rows(): Row[] {
    return Array.from(this.#held.values(), ({ row }) => row);
  }

  /** Plans the writing of rows with different keys. */
  plan(rows: readonly Row[]): PackWrite<Row> {
    const { keyOf, sizeOf } = this.shape;
    const keys = new Set(rows.map(keyOf));
    const liveSizes = new Map<Pack, number>();
    for (const key of keys) {
      const old = this.#held.get(key);
      if (old !== undefined)
        liveSizes.set(old.pack, (liveSizes.get(old.pack) ?? old.pack.liveSize) - sizeOf(old.row));
    }
    const deletes: PackId[] = [];
    const moved: Row[] = [];
    for (const [pack, liveSize] of liveSizes) {
      if (2 * liveSize > pack.size) continue;
      deletes.push(pack.id);
      for (const key of pack.keys) {
        const held = this.#held.get(key);
        if (held?.pack === pack && !keys.has(key)) moved.push(held.row);
      }
    }
    const puts = this.#divide([...moved, ...rows]);
    return { puts, deletes, onCommitted: () => puts.forEach((packed, id) => this.#add(id, packed)) };
  }

  #divide(rows: readonly Row[]): Map<number, Row[]> {
    const packs = new Map<number, Row[]>();
    let pack: Row[] = [];
    let size = Infinity;
    for (const row of rows) {
      const rowSize = this.shape.sizeOf(row);
      if (size + rowSize > MAX_PACK_SIZE) {
        this.#lastId += 1;
        pack = [];
        packs.set(this.#lastId, pack);
        size = 0;
      }
      pack.push(row);
      size += rowSize;
    }
    return packs;
  }

  #add(id: PackId, rows: readonly Row[]): void {
    const { keyOf, sizeOf } = this.shape;
    const pack: Pack = { id, keys: rows.map(keyOf), size: 0, liveSize: 0 };
    for (const row of rows) {
      const old = this.#held.get(keyOf(row));
      if (old !== undefined) old.pack.liveSize -= sizeOf(old.row);
      this.#held.set(keyOf(row), { row, pack });
      pack.size += sizeOf(row);
    }
    pack.liveSize = pack.size;
  }
}
