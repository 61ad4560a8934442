import type { StoredChange } from '../../core/kv/history.ts';
import type { ChangeOwners } from '../../core/kv/machine.ts';
import { contains, covers, type KeyScope } from './key-scope.ts';

/** The keys that a guest may read (docs/decisions/guests.md). */
export interface KeyFilter {
  /** Allows every key in these scopes. `since` is the revision at which the scope was granted. */
  readonly scopes: readonly (KeyScope & { readonly since: number })[];
  /** Allows the presence entries in these folders. Each folder is a presence's name and a slash. */
  readonly folders: readonly string[];
}

/** The last part of a presence entry's key: a member's id, or the id of a guest's tab. */
const TAB_ID = /^(?:[\w-]{22}|guest-[\w-]{22}\.[\w.-]+)$/;

/** Whether the key has the form of an entry of an allowed presence. It is an entry only while it is also ephemeral. */
export function isEntryKey({ folders }: KeyFilter, key: string): boolean {
  const idStart = key.lastIndexOf('/') + 1;
  return folders.includes(key.slice(0, idStart)) && TAB_ID.test(key.slice(idStart));
}

/** Whether the scope lies under an allowed presence, and the reader may see only the presence entries in it. */
export function showsOnlyEntries({ scopes, folders }: KeyFilter, scope: KeyScope): boolean {
  return (
    folders.some((prefix) => contains({ prefix }, scope)) && !scopes.some((each) => contains(each, scope))
  );
}

/** Whether the reader may see a value of a key that it has been allowed to request. */
export function showsValue(filter: KeyFilter, key: string, isEphemeral: boolean): boolean {
  return !showsOnlyEntries(filter, { key }) || (isEphemeral && isEntryKey(filter, key));
}

/** Returns the change as the reader sees it, or null if it sees nothing. A hidden value counts as an absent key. */
export function visiblePart(
  filter: KeyFilter,
  change: StoredChange,
  owners: ChangeOwners,
): StoredChange | null {
  const { key } = change;
  const value = showsValue(filter, key, owners.value !== 0) ? change.value : null;
  const previous = showsValue(filter, key, owners.previous !== 0) ? change.previous : null;
  return value === null && previous === null ? null : { ...change, value, previous };
}

/**
 * Whether a change in the history can be neither replayed nor omitted, so that the reader needs the full state instead.
 * That applies to changes from before the key was granted. A later change is safe, because even its previous value was
 * current while the key was readable. It also applies to presence entries, because the history does not show whether a
 * key was ephemeral.
 */
export function withholds(filter: KeyFilter, { key, revision }: StoredChange): boolean {
  const granting = filter.scopes.filter((scope) => covers(scope, key));
  return granting.length === 0 ? isEntryKey(filter, key) : granting.every(({ since }) => revision <= since);
}
