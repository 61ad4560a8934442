/**
 * Decides whether a new object inherits the unknown properties of the one that it replaces, and warns if that is a guess
 * or if properties may have been lost (docs/decisions/views.md).
 */

import {
  isGone,
  isMarked,
  type History,
  type ReadObject,
  type ReadValue,
  type WrittenObject,
} from './history.ts';
import { isClone, type Transfer } from './moves.ts';
import { contentOf, groupBy, isEqual, type Part } from './parts.ts';
import { NameIndex, ShapeIndex } from './similar.ts';
import type { Warn } from './warnings.ts';

export class Inheritance {
  /** The new objects that inherit from the objects that they replace. */
  readonly heirs = new Set<WrittenObject>();
  /** When each read object was first written under its own prefix, or Infinity if it was only written under others. */
  readonly #usedAt = new Map<ReadObject, number>();
  readonly #rewritten = new Set<ReadObject>();
  /** The objects in whose place there is another one. */
  readonly #replaced = new Set<ReadObject>();
  readonly #newObjects: WrittenObject[] = [];
  /** The objects that have moved to another prefix. */
  readonly #moved: ReadonlySet<ReadObject>;

  constructor(
    private readonly history: History,
    transfers: readonly Transfer[],
    private readonly warn: Warn,
  ) {
    const rewrites = new Map<WrittenObject, ReadObject>();
    this.#moved = new Set(transfers.filter(({ kind }) => kind === 'move').map(({ origin }) => origin));
    for (const object of history.writes.flatMap((write) => write.objects)) {
      const { owner, origins, replaced, template } = object;
      for (const origin of origins) {
        const time = origin.owner.prefix === owner.prefix ? owner.time : Infinity;
        this.#usedAt.set(origin, Math.min(time, this.#usedAt.get(origin) ?? Infinity));
      }
      if (origins.length === 0) this.#newObjects.push(object);
      if (replaced === undefined) continue;
      this.#replaced.add(replaced);
      // An undo consumes its step. A value that stays under another prefix is a template, or an unrelated object.
      if (!object.isRewrite || (template !== undefined && !isGone(template, history.changed))) continue;
      this.#rewritten.add(replaced);
      if (replaced.mark !== null) rewrites.set(object, replaced);
    }
    if (rewrites.size > 0) this.#judge(rewrites);
  }

  /** Warns of objects that may have lost their data, or whose move may have been meant as a copy. */
  checkReads(): void {
    const all = new NameIndex(this.#newObjects);
    const byKey = groupBy(
      this.#newObjects.filter(({ owner }) => owner.state === 'final'),
      ({ owner }) => owner.key,
    );
    const indexes = new Map([...byKey].map(([key, objects]) => [key, new NameIndex(objects)]));
    // If no new object resembles a missing one, the app removed it deliberately. Objects in a key that it deleted
    // first do not count.
    const mayBeRebuilt = (object: ReadObject): boolean => {
      const { key, fate } = object.owner;
      if (!this.#isMissing(object)) return false;
      return this.#replaced.has(object) || all.resembles(object.part, fate === 'deleted' ? key : null);
    };
    // The app may have meant a copy if the object's key has a new version of it, or had changed before the read resolved.
    const mayBePublished = (object: ReadObject): boolean =>
      this.#moved.has(object) &&
      (object.owner.isLate || indexes.get(object.owner.key)?.resembles(object.part, null) === true);
    for (const { key, objects, isLossy, fate } of this.history.reads) {
      const marked = [...objects.values()].filter(isMarked);
      // A clone has the properties that the callback could see.
      const hidden = marked.filter(({ arrived, shown }) => shown.size === 0 || shown.size < arrived.size);
      if (hidden.some(mayBeRebuilt)) this.warn(key, 'dropped');
      if (marked.some(mayBePublished)) this.warn(key, 'moved');
      const isWritten = (object: ReadObject): boolean => this.#usedAt.has(object) || mayBeRebuilt(object);
      if (isLossy && (fate === 'overwritten' || [...objects.values()].some(isWritten)))
        this.warn(key, 'lossy');
    }
  }

  #judge(rewrites: ReadonlyMap<WrittenObject, ReadObject>): void {
    const read = this.history.reads.flatMap(({ objects }) => [...objects.values()]);
    const released = read.filter((object) => !object.part.isArray && this.#isReleased(object));
    // A spread copy of an object without a mark looks like a new object.
    const unmarked = new ShapeIndex(released.filter(({ mark }) => mark === null).map(({ part }) => part));
    const mayBeOther = this.#doubtsAbout(released.filter(({ part }) => part.id !== undefined));
    for (const [object, former] of rewrites) {
      const { owner, part, origins } = object;
      const hasMoved =
        (this.#usedAt.get(former) ?? Infinity) < owner.readAt ||
        (this.#moved.has(former) && !isClone(object));
      // Two objects appear to have been swapped: `former` was written elsewhere, and another one has left its place.
      if (hasMoved && (unmarked.fits(object, part.id) || (origins.length > 0 && part.id === undefined)))
        continue;
      const inherits = part.id !== undefined || !hasMoved;
      if (inherits) this.heirs.add(object);
      // A rewrite with origins comes from another prefix, where the same id may belong to an unrelated object.
      if (part.id === undefined || origins.length > 0 || hasMoved || mayBeOther(object, former))
        this.warn(owner.key, inherits ? 'assumed' : 'dropped');
    }
  }

  /** Returns a test of whether a rewrite with an id may come from one of `released` instead of from `former`. */
  #doubtsAbout(released: readonly ReadObject[]): (object: WrittenObject, former: ReadObject) => boolean {
    const missing = released.filter((object) => this.#isMissing(object));
    const withSameId = new ShapeIndex(missing.map(({ part }) => part));
    // An object without a mark may have been spread and given another id. It is then missing, unless its id was reused.
    const withAnyId = new ShapeIndex(missing.filter(({ mark }) => mark === null).map(({ part }) => part));
    const siblings = groupBy(
      released.filter(({ mark }) => mark === null),
      ({ part }) => part.parent,
    );
    const renumbered = new Map(
      [...siblings].map(([parent, objects]) => [parent, new Set(objects.map(({ part }) => withoutId(part)))]),
    );
    const contents = new Map<string, ReadValue>(released.map(({ part, owner }) => [contentOf(part), owner]));
    return (object, former) => {
      const { part } = object;
      if (withSameId.fits(object, part.id) || withAnyId.fits(object, null)) return true;
      if (isEqual(part.value, former.part.value)) return false;
      const twin = contents.get(contentOf(part));
      const isOwnPast = twin !== former.owner && twin?.key === former.owner.key;
      if (twin !== undefined && !isOwnPast) return true;
      return (
        former.part.parent !== undefined && renumbered.get(former.part.parent)?.has(withoutId(part)) === true
      );
    };
  }

  /** Whether the object's key was overwritten or deleted, and no write is known to contain the object. */
  #isReleased(object: ReadObject): boolean {
    return isGone(object.owner, this.history.changed) && !this.#usedAt.has(object);
  }

  #isMissing(object: ReadObject): boolean {
    return this.#isReleased(object) && !this.#rewritten.has(object);
  }
}

function withoutId(part: Part): string {
  return contentOf({ ...part, value: { ...part.value, id: null } });
}
