/** Keys in the order in which `sort` puts them. */
export interface KeyRange {
  /** The first key, inclusive. */
  readonly from: string;
  /** The end, exclusive. Null: there is none. */
  readonly to: string | null;
  readonly limit: number;
  /** Begins with the last key. */
  readonly isReversed: boolean;
}

/** The bounds of all keys that start with `prefix`. */
export function boundsOfPrefix(prefix: string): Pick<KeyRange, 'from' | 'to'> {
  for (let length = prefix.length; length > 0; length -= 1) {
    const last = prefix.charCodeAt(length - 1);
    if (last < 0xffff)
      return { from: prefix, to: prefix.slice(0, length - 1) + String.fromCharCode(last + 1) };
  }
  return { from: prefix, to: null };
}
