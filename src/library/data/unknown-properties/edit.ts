import type { Instruction } from '../../../core/kv/instruction.ts';
import { checkWrite } from '../../../shared/base/text-checks.ts';
import { prefixOf, validate } from '../../../tab/api/schemas.ts';
import type { Change } from '../../../tab/api/types.ts';
import { check } from '../../../tab/data/calls/call-options.ts';
import type { ReadableData } from '../../../tab/data/reads/readable-data.ts';
import { instanceWarner, instructionsOfChange } from '../../../tab/data/writes/instructions.ts';
import { isMissing, judgeRewrite, mayStandFor, WARNINGS } from './inheritance.ts';
import { Marks } from './marks.ts';
import { hasLeftSchema, linkReadBack, movesIn } from './moves.ts';
import { partsOf } from './parts.ts';
import { encodeWith, type Addition } from './restore.ts';
import { inputsOf } from './schema-inputs.ts';
import { storedValueOf, type StoredObject, type StoredValue } from './stored-value.ts';
import { writtenObjectsOf, type WrittenObject } from './written-value.ts';

type Put = Instruction & { readonly val: string };

interface WrittenValue<V> {
  readonly write: Put;
  readonly root: V;
  readonly objects: readonly WrittenObject[];
}

/**
 * Tracks the values that one transaction or update reads and writes. A schema strips properties that it does not know,
 * such as those added by a newer version of the app, and this class restores them in the writes. Restoring happens as
 * late as possible, because a later write may show that an object has moved to another key.
 */
export class Edit<V> {
  readonly #marks = new Marks();
  readonly #reads: StoredValue[] = [];
  readonly #lastReads = new Map<string, StoredValue>();
  readonly #readById = new Map<string | undefined, StoredObject[]>();
  /** The objects read that have an id but no mark. A spread copy of one looks like a new object. */
  readonly #unmarked: StoredObject[] = [];
  /**
   * Each key's last write, kept so that `#count` can be reversed if the key is written again. An entry is removed when
   * the callback reads the written value back.
   */
  readonly #lastWrites = new Map<string, WrittenValue<V>>();
  readonly #unrestored = new Map<string, WrittenValue<V>>();
  readonly #newObjects = new Set<WrittenObject>();
  #hasLossyRead = false;

  /** `writes` receives the instruction for each changed key. */
  constructor(
    private readonly data: ReadableData<V>,
    private readonly writes: Map<string, Instruction & { readonly val: string | null }>,
  ) {}

  /** Returns a new copy of the value for the callback. */
  read(key: string, text: string): V {
    const parsed = this.data.decode(key, text);
    // A write of a key without a schema needs tracking only if it may still become a move.
    const written = this.writes.get(key)?.val === text ? this.#lastWrites.get(key) : undefined;
    const isTracked = this.#lastReads.has(key) || (written !== undefined && hasExports(written.objects));
    if (prefixOf(this.data.schemas, key) === undefined && !isTracked) return parsed;
    const last = this.#lastReads.get(key);
    const stored = last?.text === text && written === undefined ? last : this.#addRead(key, text, parsed);
    if (written !== undefined) {
      linkReadBack(written.objects, stored);
      this.#lastWrites.delete(key);
    }
    return this.#marks.attach(parsed, stored) as V;
  }

  put(key: string, given: unknown, options?: { readonly ephemeral?: boolean }): void {
    const { data } = this;
    if (this.#marks.isEmpty && !this.#hasLossyRead) {
      this.#change(key, { put: key, value: given as V, ...options }, 'overwritten');
      return;
    }
    const { value, origins } = this.#marks.detach(given);
    const write = this.#change(key, { put: key, value: value as V, ...options }, 'overwritten') as Put;
    const root = data.deps.codec.decode(write.val);
    const parts = partsOf(root);
    const inputs = inputsOf(parts, value, () => validate(data.schemas ?? {}, key, value));
    // Finds the stored objects that a written object came from. If the callback deleted this key first, objects from
    // its old value are ignored, because deleting and rewriting is how apps drop unknown properties.
    const originsOf = (input: unknown): StoredObject[] =>
      (origins.get(input) ?? [])
        .filter(({ owner }) => owner.key !== key || owner.fate !== 'deleted')
        .flatMap((origin) => [origin, ...origin.sources]);
    const traced = new Set<unknown>(inputs.values());
    for (const input of origins.keys())
      if (!traced.has(input) && originsOf(input).some(({ mark }) => mark !== null))
        this.#warn(key, 'dropped');
    const isForeign = ({ owner }: StoredObject): boolean =>
      prefixOf(data.schemas, owner.key) !== prefixOf(data.schemas, key);
    const objects = writtenObjectsOf(key, parts, inputs, originsOf, isForeign, this.#lastReads.get(key));
    const written = { write, root, objects };
    this.#count(objects, 1);
    this.#lastWrites.set(key, written);
    this.#unrestored.set(key, written);
  }

  delete(key: string): void {
    this.#change(key, { delete: key }, 'deleted');
    this.#lastReads.delete(key);
  }

  /**
   * Restores unknown properties in the writes whose keys match `isIncluded`. Throws `invalid` if a value then exceeds
   * the size limit.
   */
  restore(isIncluded: (key: string) => boolean = () => true): void {
    const included = [...this.#unrestored].filter(([key]) => isIncluded(key));
    // A replacement inherits nothing if the old object has moved, which another write decides.
    const needsAll = included.some(([, { objects }]) => objects.some(({ replaced }) => replaced?.exports));
    const considered = needsAll ? [...this.#unrestored] : included;
    const moves = new Map(considered.flatMap(([, { objects }]) => movesIn(objects)));
    for (const [{ key }, origins] of moves)
      for (const { movedTo } of origins) if (!movedTo.includes(key)) movedTo.push(key);
    for (const [key, { write, root, objects }] of included) {
      const additions = objects.flatMap((object) => this.#additionsTo(object, moves.get(object)));
      this.writes.set(key, write);
      if (additions.length > 0) {
        const { text, isComplete } = encodeWith(this.data, key, root, additions);
        const restored = { ...write, val: text };
        check(checkWrite([restored], this.data.deps.config.limits));
        if (!isComplete) this.#warn(key, 'dropped');
        this.writes.set(key, restored);
      }
      // A later write can turn a copy into a move, or a move into a copy.
      if (!hasExports(objects)) this.#unrestored.delete(key);
    }
  }

  /**
   * Finalizes the writes after the callback has returned `result`, and warns if they would lose stored data. Returns
   * `result` without tracking symbols.
   */
  finish<T>(result: T): T {
    if (this.#marks.isEmpty && !this.#hasLossyRead) return result;
    this.restore();
    const newObjects = [...this.#newObjects];
    const mayBeRebuilt = (stored: StoredObject): boolean => {
      const { key, fate } = stored.owner;
      const isCandidate = (object: WrittenObject): boolean => fate !== 'deleted' || object.key !== key;
      return (
        isMissing(stored) && newObjects.some((object) => isCandidate(object) && mayStandFor(object, stored))
      );
    };
    const isDropped = (stored: StoredObject): boolean =>
      stored.exports > 0
        ? hasLeftSchema(stored) && stored.movedTo.length + stored.rewrites === 0
        : mayBeRebuilt(stored);
    // The app may have meant a copy if the object has two destinations, or if its key has a new version of it.
    const mayBePublished = (stored: StoredObject): boolean =>
      stored.movedTo.length > 1 ||
      (stored.movedTo.length > 0 &&
        newObjects.some((object) => object.key === stored.owner.key && mayStandFor(object, stored)));
    for (const { key, objects, isLossy, fate } of this.#reads) {
      const all = [...objects.values()];
      const withUnknown = all.filter(({ unknown }) => unknown.length > 0);
      if (withUnknown.some(isDropped)) this.#warn(key, 'dropped');
      if (withUnknown.some(mayBePublished)) this.#warn(key, 'moved');
      const isWritten = (stored: StoredObject): boolean => stored.uses > 0 || mayBeRebuilt(stored);
      if (isLossy && (fate === 'overwritten' || all.some(isWritten))) this.#warn(key, 'lossy');
    }
    return this.#marks.clear(result);
  }

  #addRead(key: string, text: string, parsed: V): StoredValue {
    const stored = storedValueOf(this.data, key, text, parsed);
    this.#reads.push(stored);
    this.#lastReads.set(key, stored);
    this.#hasLossyRead ||= stored.isLossy;
    for (const [{ id, isArray }, object] of stored.objects) {
      if (isArray) continue;
      if (id !== undefined && object.mark === null) this.#unmarked.push(object);
      const sameId = this.#readById.get(id) ?? [];
      sameId.push(object);
      this.#readById.set(id, sameId);
    }
    return stored;
  }

  #change(key: string, change: Change<V>, fate: StoredValue['fate']): Instruction {
    const { data } = this;
    const { codec, config } = data.deps;
    const warn = instanceWarner(data);
    const [write] = instructionsOfChange(change, codec, config.limits, data.schemas, warn) as [Put];
    this.writes.set(key, write);
    this.#count(this.#lastWrites.get(key)?.objects ?? [], -1);
    this.#lastWrites.delete(key);
    this.#unrestored.delete(key);
    const former = this.#lastReads.get(key);
    if (former !== undefined) former.fate = fate;
    return write;
  }

  /** Adds a write's objects to the usage counts (`step` 1), or removes them (`step` -1). */
  #count(objects: readonly WrittenObject[], step: 1 | -1): void {
    for (const object of objects) {
      for (const origin of object.origins) origin.uses += step;
      for (const origin of object.exports) origin.exports += step;
      if (object.isRewrite && object.replaced !== undefined) object.replaced.rewrites += step;
      if (object.isClone && object.replaced !== undefined) object.replaced.clones += step;
      if (step === 1 && object.origins.length === 0) this.#newObjects.add(object);
      else this.#newObjects.delete(object);
    }
  }

  #additionsTo(object: WrittenObject, moved: readonly StoredObject[] = []): Addition[] {
    const { key, part, removed, origins, exports, replaced, isRewrite } = object;
    const additionsFrom = ({ unknown, part: source }: StoredObject): Addition[] =>
      unknown
        .filter(([name]) => !removed.includes(name) && !Object.hasOwn(part.value, name))
        .map(([name, value]) => ({ source, target: part, name, value }));
    if (!isRewrite || replaced === undefined)
      return origins.filter((each) => !exports.includes(each) || moved.includes(each)).flatMap(additionsFrom);
    const additions = additionsFrom(replaced);
    if (additions.length === 0) return [];
    const sameId = this.#readById.get(part.id) ?? [];
    const { inherits, warning } = judgeRewrite(object, replaced, sameId, this.#unmarked);
    if (warning !== null) this.#warn(key, warning);
    return inherits ? additions : [];
  }

  #warn(key: string, warning: keyof typeof WARNINGS): void {
    this.data.warnOnce(key, WARNINGS[warning], `The key is "${key}".`);
  }
}

function hasExports(objects: readonly WrittenObject[]): boolean {
  return objects.some(({ exports }) => exports.length > 0);
}
