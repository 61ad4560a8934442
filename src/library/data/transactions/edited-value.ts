import { checkWrite } from '../../../shared/base/text-checks.ts';
import { prefixOf } from '../../../tab/api/schemas.ts';
import { check } from '../../../tab/data/calls/call-options.ts';
import type { ReadableData } from '../../../tab/data/reads/readable-data.ts';
import { findCounterparts, hasSameShape, idOf, partsOf, type Container, type Part } from './counterparts.ts';
import type { Write } from './write-overlay.ts';

/** If the unknown properties do not all fit, at most this many names are tried separately. Each try parses the value. */
const MAX_TRIED_NAMES = 32;

const DROPPED =
  'A write dropped stored properties that its schema does not return. That is expected if a transform migrates them. ' +
  'Otherwise give each array element an `id`, or use a loose schema.';
const GUESSED =
  'A write changed an array element that has no unique `id`, and kept the stored properties that its schema does not return. ' +
  'If the element was replaced, they now belong to the wrong one. Give each array element an `id`, or use a loose schema.';

/** A stored property that the schema strips, and the written object that should keep it. */
interface UnknownProperty {
  readonly name: string;
  readonly value: unknown;
  readonly target: Container;
}

/**
 * A stored value during a read-modify-write. A schema strips the properties that it does not know, such as those of a newer
 * deploy. This class restores them in the write.
 */
export class EditedValue<V> {
  /** Where each object was when the app got it. The app may then move or change it in place. */
  readonly #paths = new WeakMap<object, string>();
  readonly #hasSchema: boolean;

  constructor(
    private readonly data: ReadableData<V>,
    private readonly key: string,
    readonly text: string,
  ) {
    this.#hasSchema = prefixOf(data.schemas, key) !== undefined;
  }

  /** Returns a new copy of the value for the app. */
  read(): V {
    const value = this.data.decode(this.key, this.text);
    if (this.#hasSchema) for (const { parsed, path } of partsOf(value)) this.#paths.set(parsed, path);
    return value;
  }

  /** Adds the unknown properties to the write of `value`. Throws `invalid` if that exceeds the size limit. */
  merge(write: Write, value: unknown): Write {
    if (!this.#hasSchema || write.val === null) return write;
    const knownText = this.#parse(this.text);
    if (knownText === null || knownText === this.text) return write;
    const { codec, config } = this.data.deps;
    const result = codec.decode(write.val);
    const read = partsOf(codec.decode(knownText), codec.decode(this.text));
    const unknown = this.#findUnknown(read, partsOf(result, value));
    if (unknown.length === 0) return write;
    const merged = { ...write, val: this.#restore(unknown, result) };
    check(checkWrite([merged], config.limits));
    return merged;
  }

  #findUnknown(read: readonly Part[], written: readonly Part[]): UnknownProperty[] {
    const { pairs, guesses } = findCounterparts(read, written, this.#paths);
    const kept = new Set(pairs.values());
    const removed = read.filter((part) => !kept.has(part));
    const added = written.filter((part) => !pairs.has(part));
    // An object that seems to be removed may really be one that seems to be new, unless their ids differ.
    const removedIds = new Set(removed.map(idOf));
    const isAmbiguous = added.some((part) => removedIds.has(idOf(part)));
    if (isAmbiguous && removed.some((part) => strippedFrom(part).length > 0)) this.#warn(DROPPED);
    // Edits are more common than replacements, so dropping these properties would lose more data than keeping them.
    if ([...pairs].some(([part, former]) => guesses.has(part) && strippedFrom(former).length > 0))
      this.#warn(GUESSED);
    return [...pairs].flatMap(([{ parsed: target }, former]) =>
      strippedFrom(former)
        .filter(([name]) => !Array.isArray(target) && !Object.hasOwn(target, name))
        .map(([name, value]) => ({ name, value, target })),
    );
  }

  /** Restores only properties that do not change how the value parses. Others are inputs of a transform. */
  #restore(unknown: readonly UnknownProperty[], result: V): string {
    const { codec } = this.data.deps;
    const expected = this.#parse(codec.encode(result));
    const tryToAdd = (properties: readonly UnknownProperty[]): boolean => {
      // An assignment to `__proto__` would not create a property.
      for (const { target, name, value } of properties)
        Reflect.defineProperty(target, name, { value, enumerable: true, configurable: true });
      if (this.#parse(codec.encode(result)) === expected) return true;
      for (const { target, name } of properties) Reflect.deleteProperty(target, name);
      return false;
    };
    if (!tryToAdd(unknown)) {
      this.#warn(DROPPED);
      const names = [...new Set(unknown.map(({ name }) => name))].slice(0, MAX_TRIED_NAMES);
      for (const tried of names) tryToAdd(unknown.filter(({ name }) => name === tried));
    }
    return codec.encode(result);
  }

  /** The encoded output of the schema for a stored text. Null: the schema rejects the text. */
  #parse(text: string): string | null {
    try {
      return this.data.deps.codec.encode(this.data.decode(this.key, text));
    } catch {
      return null;
    }
  }

  #warn(problem: string): void {
    this.data.warnOnce(this.key, problem, `The key is "${this.key}".`);
  }
}

function strippedFrom({ parsed, input }: Part): [name: string, value: unknown][] {
  if (!hasSameShape(parsed, input)) return [];
  return Object.entries(input).filter(([name]) => !Object.hasOwn(parsed, name));
}
