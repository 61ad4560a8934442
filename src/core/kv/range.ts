import { isHidden } from './reserved.ts';

/** A range of keys, in the order of `Array.prototype.sort`. */
export interface Bounds {
  /** The first key, inclusive. */
  readonly from: string;
  /** The exclusive upper bound, or null if there is none. */
  readonly to: string | null;
}

export interface KeyRange extends Bounds {
  readonly limit: number;
  /** If true, the keys are returned in descending order. */
  readonly isReversed: boolean;
  /** The read stops once the keys and values returned have reached this total length. */
  readonly maxChars?: number;
}

/** The bounds of all keys that start with `prefix`. */
export function boundsOfPrefix(prefix: string): Bounds {
  for (let length = prefix.length; length > 0; length -= 1) {
    const last = prefix.charCodeAt(length - 1);
    if (last < 0xffff)
      return { from: prefix, to: prefix.slice(0, length - 1) + String.fromCharCode(last + 1) };
  }
  return { from: prefix, to: null };
}

/** All keys that start with `prefix`, in order. */
export function rangeOfPrefix(prefix: string): KeyRange {
  return rangeOfBounds(boundsOfPrefix(prefix));
}

/** All keys within the bounds, in order. */
export function rangeOfBounds({ from, to }: Bounds): KeyRange {
  return { from, to, limit: Number.MAX_SAFE_INTEGER, isReversed: false };
}

export function isWithin({ from, to }: Bounds, key: string): boolean {
  return key >= from && (to === null || key < to) && !isHidden(key, from);
}

export function isInside(inner: Bounds, outer: Bounds): boolean {
  if (inner.from < outer.from) return false;
  return outer.to === null || (inner.to !== null && inner.to <= outer.to);
}

/** The first possible key after this one. */
export function keyAfter(key: string): string {
  return `${key}\0`;
}

/** The longest prefix that all keys of the range have. */
export function prefixAround({ from, to }: Bounds): string {
  const coversRange = (prefix: string): boolean => {
    const end = boundsOfPrefix(prefix).to;
    return end === null || (to !== null && to <= end);
  };
  let prefix = from;
  // The loop terminates, because the empty prefix covers every range.
  while (!coversRange(prefix)) prefix = prefix.slice(0, -1);
  return prefix;
}
