import { broken } from '../../../src/core/common/assert.ts';
import { IntegerMap } from '../../../src/core/common/integer-map.ts';
import type { LogEntry } from '../../../src/core/raft/log-entry.ts';
import { RaftLog, type LogBase } from '../../../src/core/raft/log.ts';

/** A kind of collection, or a record with certain fields. */
interface Shape {
  readonly fields: readonly string[] | null;
  readonly isImmutable: boolean;
  readonly split: (value: never) => unknown[];
  readonly thaw: (parts: readonly unknown[]) => unknown;
}

function shapeOf(split: Shape['split'], build: (items: never) => unknown, isImmutable = false): Shape {
  return { fields: null, isImmutable, split, thaw: (parts) => build(parts.map(thawPart) as never) };
}

const itemsOf = (items: Set<unknown>): unknown[] => (items.size === 0 ? [] : [...items]);
const copyOf = (items: unknown[]): unknown[] => items.slice();
const partsOfLog = (log: RaftLog): unknown[] => Object.values(log.image());

const ARRAY = shapeOf(copyOf, (items) => items);
const COLLECTIONS = new Map<unknown, Shape>([
  [Uint8Array, shapeOf(itemsOf, (bytes: number[]) => Uint8Array.from(bytes), true)],
  [Set, shapeOf(itemsOf, (items: unknown[]) => new Set(items))],
  [Map, shapeOf(itemsOf, (pairs: [unknown, unknown][]) => new Map(pairs))],
  [IntegerMap, shapeOf(itemsOf, (pairs: [number, unknown][]) => new IntegerMap(pairs))],
  [RaftLog, shapeOf(partsOfLog, ([entries, base]: [LogEntry[], LogBase]) => new RaftLog(entries, base))],
]);

/** The known shapes of records, by their last field. */
const RECORDS = new Map<string | undefined, Shape[]>();

/** These fields identify the read-only records: entries, configurations, messages, and stored data. */
const IMMUTABLE_FIELDS = ['payload', 'members', 'type', 'hardState'];

/** An immutable copy of a value. Each part is a primitive or another `Frozen`. */
export class Frozen<T = unknown> {
  /** All thawed copies of a read-only value are this one object. */
  readonly shared: T | null;

  constructor(
    readonly id: number,
    readonly shape: Shape,
    readonly parts: readonly unknown[],
    readonly previousWithHash: Frozen | undefined,
  ) {
    this.shared = shape.isImmutable ? (shape.thaw(parts) as T) : null;
  }

  /** Returns a copy that the caller may change. */
  thaw(): T {
    return this.shared ?? (this.shape.thaw(this.parts) as T);
  }
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}

function thawPart(part: unknown): unknown {
  return isObject(part) ? (part as Frozen).thaw() : part;
}

/** Hash consing: equal values freeze to the same object, and similar values share their equal parts. */
export class Freezer {
  readonly #byHash = new Map<number, Frozen>();
  readonly #byShared = new Map<unknown, Frozen>();
  size = 0;

  /** `origin` is what the value was thawed from. Comparing with it saves a lookup for each unchanged part. */
  freeze<T extends object>(value: T, origin?: Frozen): Frozen<T> {
    if (origin?.shared === value) return origin as Frozen<T>;
    const known = origin?.shared === null ? undefined : this.#byShared.get(value);
    if (known !== undefined) return known as Frozen<T>;
    const shape = this.#shapeOf(value, origin?.shape);
    const parts = shape.split(value as never);
    const before = origin?.parts ?? [];
    let isUnchanged = origin?.shape === shape && before.length === parts.length;
    for (let at = 0; at < parts.length; at += 1) {
      const earlier = at < before.length ? before[at] : undefined;
      let part = parts[at];
      if (isObject(part))
        part = parts[at] = this.freeze(part, isObject(earlier) ? (earlier as Frozen) : undefined);
      isUnchanged &&= part === earlier;
    }
    return (isUnchanged ? origin : this.#intern(shape, parts)) as Frozen<T>;
  }

  #intern(shape: Shape, parts: unknown[]): Frozen {
    const hash = hashOf(parts);
    const newest = this.#byHash.get(hash);
    for (let each = newest; each !== undefined; each = each.previousWithHash)
      if (each.shape === shape && isSame(each.parts, parts)) return each;
    this.size += 1;
    const frozen = new Frozen(this.size, shape, parts, newest);
    this.#byHash.set(hash, frozen);
    if (shape.isImmutable) this.#byShared.set(frozen.shared, frozen);
    return frozen;
  }

  #shapeOf(value: object, likely: Shape | undefined): Shape {
    if (Array.isArray(value)) return ARRAY;
    const { constructor } = value;
    if (constructor !== Object)
      return COLLECTIONS.get(constructor) ?? broken(`the explorer can copy a ${constructor.name}`);
    const fields = Object.keys(value);
    if (likely?.fields && isSame(likely.fields, fields)) return likely;
    const similar = RECORDS.get(fields.at(-1)) ?? [];
    for (const shape of similar) if (isSame(shape.fields ?? [], fields)) return shape;
    const shape = recordShape(fields);
    RECORDS.set(fields.at(-1), [...similar, shape]);
    return shape;
  }
}

/** Copying takes most of a search's time, and generated code is much faster than a loop over the fields. */
function recordShape(fields: readonly string[]): Shape {
  const names = fields.map((field) => JSON.stringify(field));
  const code = `return {
    split: (record) => [${names.map((name) => `record[${name}]`).join()}],
    thaw: (parts) => ({ ${names.map((name, at) => `${name}: thawPart(parts[${at}])`).join()} }),
  }`;
  // oxlint-disable-next-line typescript/no-implied-eval -- The code contains only quoted field names.
  const compile = new Function('thawPart', code) as (thaw: typeof thawPart) => Pick<Shape, 'split' | 'thaw'>;
  const { split, thaw } = compile(thawPart);
  return { fields, isImmutable: IMMUTABLE_FIELDS.some((field) => fields.includes(field)), split, thaw };
}

function isSame(a: readonly unknown[], b: readonly unknown[]): boolean {
  if (a.length !== b.length) return false;
  for (let at = 0; at < a.length; at += 1) if (a[at] !== b[at]) return false;
  return true;
}

function hashOf(parts: readonly unknown[]): number {
  let hash = 0;
  for (const part of parts) {
    const scalar = part instanceof Frozen ? part.id : part;
    const number = typeof scalar === 'string' ? scalar.length + scalar.charCodeAt(0) : Number(scalar);
    hash = (Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d) + (number | 0) + 1) & 0x3fffffff;
  }
  return hash;
}

/** Numbers distinct values from 0, and keeps a row of derived data for each. */
export class Table<T extends object, Row> {
  readonly #rows: Row[] = [];
  readonly #ids = new Map<Frozen, number>();

  constructor(
    private readonly freezer: Freezer,
    private readonly rowOf: (frozen: Frozen<T>, value: T) => Row,
  ) {}

  idOf(value: T, origin?: Frozen): number {
    const frozen = this.freezer.freeze(value, origin);
    const known = this.#ids.get(frozen);
    if (known !== undefined) return known;
    this.#ids.set(frozen, this.#rows.length);
    return this.#rows.push(this.rowOf(frozen, value)) - 1;
  }

  row(id = -1): Row {
    return this.#rows[id] ?? broken(`the table has a row ${id}`);
  }
}
