import {
  marksOf,
  referencesIn,
  shallowCopy,
  withoutMarks,
} from '../../../tab/data/writes/tracking-symbols.ts';
import { childOf, isContainer, type Container, type Part } from './parts.ts';
import type { StoredObject, StoredValue } from './stored-value.ts';

/** A written value with its tracking symbols (marks) removed, because a schema or a codec might reject them. */
interface Unmarked {
  readonly value: unknown;
  /** The stored objects from which each object of `value` was made. */
  readonly origins: ReadonlyMap<unknown, readonly StoredObject[]>;
}

/**
 * Tracks the objects that a callback has read, so that they can be recognized in its writes. An object with unknown
 * properties gets a *mark*: an enumerable symbol property, which spread syntax copies. Each object has a distinct
 * symbol, so `{ ...a, ...b }` can be traced to both `a` and `b`.
 */
export class Marks {
  readonly #byIdentity = new Map<object, StoredObject>();
  readonly #bySymbol = new Map<symbol, StoredObject>();
  readonly #marked = new Set<object>();

  get isEmpty(): boolean {
    return this.#bySymbol.size === 0;
  }

  /**
   * Returns `parsed` with a mark on each object that has unknown properties. The objects are copied first, because a
   * schema may return frozen or shared objects.
   */
  attach(parsed: unknown, { objects }: StoredValue): unknown {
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
    const origins = new Map<unknown, StoredObject[]>();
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
}
