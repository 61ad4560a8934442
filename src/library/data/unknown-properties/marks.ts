import {
  marksOf,
  referencesIn,
  shallowCopy,
  withoutMarks,
} from '../../../tab/data/writes/tracking-symbols.ts';
import type { Bundle, ReadObject, ReadValue } from './history.ts';
import { childOf, groupBy, isContainer, type Container, type Part } from './parts.ts';

/** A write replaces an object's marks with those of bundles if it has more than this many. */
const MAX_MARKS = 32;

/** A written value with its tracking symbols (marks) removed, because a schema or a codec might reject them. */
interface Unmarked {
  readonly value: unknown;
  /** The stored objects from which each object of `value` was made. */
  readonly origins: ReadonlyMap<unknown, readonly ReadObject[]>;
}

/**
 * Tracks the objects that a callback has read, so that they can be recognized in its writes. An object with unknown
 * properties gets a *mark*: an enumerable symbol property, which spread syntax copies. Each object has a distinct
 * symbol, so `{ ...a, ...b }` can be traced to both `a` and `b`.
 */
export class Marks {
  readonly #byIdentity = new Map<object, ReadObject>();
  readonly #bySymbol = new Map<symbol, ReadObject>();
  readonly #marked = new Set<object>();

  constructor(private readonly bundle: (members: readonly ReadObject[]) => Bundle) {}

  get isEmpty(): boolean {
    return this.#bySymbol.size === 0;
  }

  /**
   * Returns `parsed` with a mark on each object that has unknown properties. The objects are copied first, because a
   * schema may return frozen or shared objects.
   */
  attach(parsed: unknown, { objects }: ReadValue): unknown {
    const needsCopy = [...objects.values()].some(({ mark }) => mark !== null);
    const top = { '': parsed };
    const given = new Map<Part | undefined, Container>([[undefined, top]]);
    const frozen: Container[] = [];
    for (const [part, stored] of objects) {
      const parent = given.get(part.parent);
      const original = childOf(parent, part.name);
      if (parent === undefined || !isContainer(original)) continue;
      const copy = needsCopy ? shallowCopy(original) : original;
      const object = copy !== original && Reflect.set(parent, part.name, copy) ? copy : original;
      if (object !== original && Object.isFrozen(original)) frozen.push(object);
      given.set(part, object);
      this.#byIdentity.set(object, stored);
      if (stored.mark === null) continue;
      Reflect.set(object, stored.mark, true);
      this.#marked.add(object);
    }
    for (const stored of objects.values()) if (stored.mark !== null) this.#bySymbol.set(stored.mark, stored);
    for (const object of frozen) Object.freeze(object);
    return top[''];
  }

  /** Returns a copy of `value` without marks. The original keeps them, because the callback may write it again. */
  detach(value: unknown): Unmarked {
    const top = { value };
    const copies = new Map<Container, Container>([[top, top]]);
    const origins = new Map<unknown, ReadObject[]>();
    for (const [original, copy] of copies) {
      const marks = marksOf(original);
      if (marks.length > 0) this.#marked.add(original);
      const found = new Set([
        this.#byIdentity.get(original),
        ...marks.map((mark) => this.#bySymbol.get(mark)),
      ]);
      origins.set(
        copy,
        [...found].filter((stored) => stored !== undefined),
      );
      if (copy !== original) for (const mark of marks) Reflect.deleteProperty(copy, mark);
      if (marks.length > MAX_MARKS && Object.isExtensible(original)) this.#compact(original, marks);
      const isOwn = copy !== original || copy === top;
      for (const [name, child] of Object.entries(copy)) {
        if (!isContainer(child)) continue;
        if (!copies.has(child)) copies.set(child, isOwn ? shallowCopy(child) : child);
        if (isOwn) copy[name] = copies.get(child);
      }
    }
    return { value: top.value, origins };
  }

  /**
   * Removes the marks from all objects that the callback read, wrote or returned, so that they do not affect the app's
   * deep equality checks. Returns `result`, with copies in place of frozen objects that had marks.
   */
  clear<T>(result: T): T {
    if (this.isEmpty) return result;
    for (const object of [...this.#marked, ...referencesIn({ result }).keys()])
      for (const mark of marksOf(object)) if (this.#bySymbol.has(mark)) Reflect.deleteProperty(object, mark);
    return withoutMarks(result);
  }

  #compact(object: Container, marks: readonly symbol[]): void {
    const members = marks.flatMap((mark) => this.#bySymbol.get(mark) ?? []);
    for (const mark of marks) if (this.#bySymbol.has(mark)) Reflect.deleteProperty(object, mark);
    for (const group of groupBy(members, ({ owner }) => owner.prefix).values()) {
      const bundle = this.bundle(group);
      this.#bySymbol.set(bundle.mark, bundle);
      object[bundle.mark] = true;
    }
  }
}
