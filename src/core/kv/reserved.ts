/** The keys with this prefix belong to the library. It starts with a Unicode noncharacter, which normal text lacks. */
export const RESERVED = '\ufffftabraft/';

/** The reserved keys that have a meaning only in their own cluster. A backup omits them. */
export const TRANSIENT = `${RESERVED}transient/`;

/** A range or a prefix covers reserved keys only if it starts among them. `from` is its start. */
export function isHidden(key: string, from: string): boolean {
  return key.startsWith(RESERVED) && !from.startsWith(RESERVED);
}
