/**
 * The record of what a callback has read and written. Each written object links to the read objects that it was made
 * from. If the callback reads its own write, each object of that read links to the written one. Links point only into
 * the past, and only one step, so the record grows linearly.
 */

import type { Part } from './parts.ts';

/** The schema prefix of a key, or undefined if it has no schema. */
export type Prefix = string | undefined;

export interface History {
  readonly reads: readonly ReadValue[];
  /** The writes that are final or were read back, oldest first. */
  readonly writes: readonly WrittenValue[];
  /** Oldest first. */
  readonly bundles: readonly Bundle[];
  /** The keys that the callback has written or deleted. */
  readonly changed: ReadonlySet<string>;
}

/** An unknown property. */
export interface Property {
  readonly name: string;
  readonly value: unknown;
  /** The stored object that had the property. */
  readonly home: ReadObject;
}

export interface ReadValue {
  readonly key: string;
  readonly prefix: Prefix;
  /** The value's objects and arrays, parents first. */
  readonly objects: Map<Part, ReadObject>;
  /** True if the schema changed or omitted stored data other than unknown properties, for example with a fallback. */
  readonly isLossy: boolean;
  /** Set if the callback has read its own write. */
  readonly write: WrittenValue | undefined;
  /** True if the callback changed the key before the read resolved. */
  readonly isLate: boolean;
  /** What the callback did to the key while this was the last value read from it. */
  fate: 'kept' | 'overwritten' | 'deleted';
}

export interface ReadObject {
  readonly owner: ReadValue;
  readonly part: Part;
  /** The stored properties that the schema strips. */
  readonly unknown: ReadonlyMap<string, unknown>;
  /** If the callback has read its own write, the unknown properties that had reached the object by then. */
  readonly arrived: ReadonlyMap<string, Property>;
  /** The names in `arrived` that the callback could see, because this key's schema does not strip them. */
  readonly shown: ReadonlySet<string>;
  /** The symbol that identifies this object in spread copies. Null if it cannot have unknown properties. */
  readonly mark: symbol | null;
  /** Set if the callback has read its own write. */
  readonly written: WrittenObject | undefined;
}

/** Stands for many objects that the callback has merged (bundles.ts). They are the origins of `written`. */
export interface Bundle extends ReadObject {
  readonly mark: symbol;
  readonly written: WrittenObject;
}

export interface WrittenValue {
  readonly key: string;
  readonly prefix: Prefix;
  /** Time counts the callback's changes. */
  readonly time: number;
  /** The decoded value, without unknown properties. */
  readonly root: unknown;
  /** The value's objects and arrays, parents first. */
  readonly objects: WrittenObject[];
  /** The write of a `Bundle` exists only in the history, and does not change the key. */
  state: 'final' | 'overwritten' | 'bundle';
  /** When the callback first read this write back, or Infinity if it has not. */
  readAt: number;
}

/** An object or an array of a written value, as it was at the time of the write. */
export interface WrittenObject {
  readonly owner: WrittenValue;
  readonly part: Part;
  /** The properties that the callback gave it, as opposed to the schema's defaults. */
  readonly given: ReadonlySet<string>;
  /** The properties that the callback set to `undefined`. */
  readonly removed: readonly string[];
  /** The read objects that this object is identical to, or was spread from. */
  readonly origins: readonly ReadObject[];
  /** The object that was previously at this position. Set only if no origin is from this object's prefix. */
  readonly replaced: ReadObject | undefined;
  /** True if this object's id or property names identify it as a new version of `replaced`. */
  readonly isRewrite: boolean;
  /** The value under another prefix that it was read from, unless its `id` or that of a containing object identifies it. */
  readonly template: ReadValue | undefined;
}

/** Whether the key no longer has this value. */
export function isGone({ key, write }: ReadValue, changed: ReadonlySet<string>): boolean {
  return write === undefined ? changed.has(key) : write.state !== 'final';
}

export function isMarked({ mark }: ReadObject): boolean {
  return mark !== null;
}

export function storedIn(home: ReadObject): Property[] {
  return [...home.unknown].map(([name, value]) => ({ name, value, home }));
}

/** Whether the callback has set or removed a property itself, in an object that it made from `origin`. */
export function overrides(
  { part, given, removed }: WrittenObject,
  origin: ReadObject,
  name: string,
): boolean {
  if (!given.has(name)) return origin.shown.has(name);
  return removed.includes(name) || Object.hasOwn(part.value, name);
}

export function hasPropertiesOf(part: Part, other: Part, removed: readonly string[] = []): boolean {
  return Object.keys(other.value).every((name) => Object.hasOwn(part.value, name) || removed.includes(name));
}
