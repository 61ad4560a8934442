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
  /** The time of each key's first write or deletion. Time counts the callback's changes. */
  readonly changedAt: ReadonlyMap<string, number>;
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
  /** What the callback did to the key while this was the last value read from it. */
  fate: 'kept' | 'overwritten' | 'deleted';
}

export interface ReadObject {
  readonly owner: ReadValue;
  readonly part: Part;
  /** The stored properties that the schema strips. */
  readonly unknown: readonly (readonly [name: string, value: unknown])[];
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
  readonly given: readonly string[];
  /** The properties that the callback set to `undefined`. */
  readonly removed: readonly string[];
  /** The read objects that this object is identical to, or was spread from. */
  readonly origins: readonly ReadObject[];
  /** The object that was previously at this position. Set only if no origin is from this object's prefix. */
  readonly replaced: ReadObject | undefined;
  /** True if this object's id or property names identify it as a new version of `replaced`. */
  readonly isRewrite: boolean;
  /** True if it, or the object that contains it, was read under another prefix. */
  readonly isImported: boolean;
}

/** Whether the key no longer has this value once the callback has ended. */
export function isGone({ key, write }: ReadValue, { changedAt }: History): boolean {
  return write === undefined ? changedAt.has(key) : write.state !== 'final';
}

export function hasPropertiesOf(part: Part, other: Part, removed: readonly string[] = []): boolean {
  return Object.keys(other.value).every((name) => Object.hasOwn(part.value, name) || removed.includes(name));
}
