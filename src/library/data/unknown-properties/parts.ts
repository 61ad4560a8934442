/**
 * Helpers that treat a value as a tree of objects and arrays. This folder avoids recursion, because a value nested
 * thousands of levels deep would overflow the stack.
 */

import { isContainer, type Container } from '../../../tab/data/writes/tracking-symbols.ts';

export { isContainer, type Container };

/** An object or an array within a schema's output. */
export interface Part {
  /** The object or array as decoded by the codec. The app has no reference to this copy. */
  readonly value: Container;
  readonly parent: Part | undefined;
  /** The property name or index under which the parent holds it. */
  readonly name: string;
  readonly id: string | undefined;
  readonly isArray: boolean;
  readonly children: Map<string, Part>;
}

export function childOf(parent: unknown, name: string): unknown {
  return isContainer(parent) && Object.hasOwn(parent, name) ? parent[name] : undefined;
}

export function idOf(value: unknown): string | undefined {
  const id = childOf(value, 'id');
  return typeof id === 'string' || typeof id === 'number' ? String(id) : undefined;
}

/** Lists the parts of a value, parents first. */
export function partsOf(root: unknown): Part[] {
  const parts = new Map<Container, Part>();
  function add(value: unknown, parent: Part | undefined, name: string): void {
    if (!isContainer(value) || parts.has(value)) return;
    const part: Part = {
      value,
      parent,
      name,
      id: idOf(value),
      isArray: Array.isArray(value),
      children: new Map(),
    };
    parent?.children.set(name, part);
    parts.set(value, part);
  }
  add(root, undefined, '');
  for (const part of parts.values())
    for (const name of Object.keys(part.value)) add(part.value[name], part, name);
  return [...parts.values()];
}

const contents = new WeakMap<Part, string>();

/** Returns a text that is the same for parts with equal properties in the same order, at any depth. */
export function contentOf(root: Part): string {
  const parts = contents.has(root) ? [] : [root];
  for (const { children } of parts) for (const child of children.values()) parts.push(child);
  for (const part of parts.reverse()) {
    const texts = Object.entries(part.value).map(([name, value]) => {
      const child = part.children.get(name);
      return (
        JSON.stringify([name, typeof value, String(leafOf(value))]) + ((child && contents.get(child)) ?? '')
      );
    });
    contents.set(part, `{${texts.join()}}`);
  }
  return contents.get(root) ?? '';
}

/** Whether `whole` equals `subset`, apart from additional properties at any depth. */
export function contains(whole: unknown, subset: unknown): boolean {
  return compare(whole, subset, false);
}

/** Whether two values are equal in the properties that both have. */
export function agrees(one: unknown, other: unknown): boolean {
  return compare(one, other, true);
}

export function isEqual(one: unknown, other: unknown): boolean {
  return contains(one, other) && contains(other, one);
}

function compare(whole: unknown, subset: unknown, allowsMissing: boolean): boolean {
  const pairs = [[whole, subset]];
  // Track visited objects, because a custom codec may produce cycles.
  const seen = new Set<Container>();
  for (const [one, other] of pairs) {
    if (one === other || (allowsMissing && one === undefined)) continue;
    if (!isContainer(one) || !isContainer(other)) {
      if (!Object.is(leafOf(one), leafOf(other))) return false;
    } else if (!seen.has(other)) {
      if (lengthOf(one) !== lengthOf(other)) return false;
      seen.add(other);
      for (const name of Object.keys(other)) pairs.push([childOf(one, name), other[name]]);
    }
  }
  return true;
}

/** Returns an array's length, or null for any other value. */
export function lengthOf(value: unknown): number | null {
  return Array.isArray(value) ? value.length : null;
}

/**
 * Converts a leaf value to a primitive for comparison. A date becomes its JSON string. Other objects from a custom
 * codec, such as maps, become their type tag, so their contents are not compared.
 */
function leafOf(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  return value instanceof Date ? value.toJSON() : Object.prototype.toString.call(value);
}

export function groupBy<T, K>(items: Iterable<T>, keyOf: (item: T) => K): Map<K, T[]> {
  const groups = new Map<K, T[]>();
  for (const item of items) {
    const key = keyOf(item);
    const group = groups.get(key) ?? [];
    group.push(item);
    groups.set(key, group);
  }
  return groups;
}

export function onlyOne<T>(items: readonly T[] | undefined): T | undefined {
  return items?.length === 1 ? items[0] : undefined;
}
