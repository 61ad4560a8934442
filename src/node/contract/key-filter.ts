/** The keys that a reader may see under a prefix whose other keys are hidden from it. */
export interface KeyFilter {
  /** All keys that start with one of these. */
  readonly prefixes: readonly string[];
  /** The keys directly under one of these, which all end with a slash. */
  readonly folders: readonly string[];
}

export function passes({ prefixes, folders }: KeyFilter, key: string): boolean {
  const folder = key.slice(0, key.lastIndexOf('/') + 1);
  return folders.includes(folder) || prefixes.some((prefix) => key.startsWith(prefix));
}

/** Whether the filter applies to a watch of this prefix. */
export function hidesKeysUnder({ prefixes, folders }: KeyFilter, watched: string): boolean {
  return folders.includes(watched) && !prefixes.some((prefix) => watched.startsWith(prefix));
}
