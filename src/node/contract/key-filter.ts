/** An allowlist of keys, for a reader that watches a prefix but may see only some of the keys under it. */
export interface KeyFilter {
  /** Allows every key that starts with one of these prefixes. */
  readonly prefixes: readonly string[];
  /** Allows the keys directly in one of these folders, but not in subfolders. Each folder ends with a slash. */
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
