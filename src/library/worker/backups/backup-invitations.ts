import { GUEST_KEYS_KEY, INVITATIONS_PREFIX, NAMES_PREFIX } from '../../../core/kv/reserved.ts';
import { crc32 } from '../../../core/raft/checksum.ts';
import { checkTerms } from '../../contract/invitation-terms.ts';

/**
 * Checks the keys under `GUESTS` in a backup, because members trust their state. The values are secrets, so error
 * messages never quote them.
 */

const ID = /^[\w-]{22}$/;
const REMOVAL = /^[\w-]{22}\/guest-[\w-]{22}$/;
const ADDRESS = /^[\w-]{65}$/;
const SECRET = /^[\w-]{43}$/;

type Fields = Partial<Record<string, unknown>>;

/** Detects corruption that looks valid but could break a link or readmit a removed guest. Ignores key order. */
export function checksumOfInvitations(items: ReadonlyMap<string, string>): number {
  const encoder = new TextEncoder();
  let sum = 0;
  for (const item of items) sum = (sum + crc32(encoder.encode(JSON.stringify(item)))) % 2 ** 32;
  return sum;
}

/** Returns a description of the first problem, or null if the keys are valid. */
export function checkInvitations(items: ReadonlyMap<string, string>, checksum: unknown): string | null {
  if (checksum !== checksumOfInvitations(items)) return 'their checksum is wrong';
  if (items.size > 0 && !items.has(GUEST_KEYS_KEY)) return 'the guests’ key is missing';
  for (const [key, value] of items) {
    const problem = checkItem(key, value);
    if (problem !== null) return problem;
  }
  return null;
}

/** Deletes the revoked invitations, and adds the guest removals of the others. Ignores the keys of unrelated rooms. */
export function applyRevocations(items: Map<string, string>, revocations: readonly string[]): void {
  const revoked = new Set(revocations);
  for (const key of items.keys()) if (revoked.has(parentOfRemoval(key) ?? key)) items.delete(key);
  for (const key of revoked) {
    const invitation = parentOfRemoval(key);
    if (invitation !== null && items.has(invitation)) items.set(key, '1');
  }
}

/** The key of the invitation from which a guest was removed. Null: `key` is not a removal. */
function parentOfRemoval(key: string): string | null {
  const isRemoval = key.startsWith(INVITATIONS_PREFIX) && REMOVAL.test(key.slice(INVITATIONS_PREFIX.length));
  return isRemoval ? key.slice(0, key.lastIndexOf('/')) : null;
}

function checkItem(key: string, value: string): string | null {
  if (key === GUEST_KEYS_KEY) {
    const { address, secret } = fieldsIn(value);
    return matches(ADDRESS, address) && matches(SECRET, secret) ? null : 'the guests’ key is invalid';
  }
  if (key.startsWith(NAMES_PREFIX)) return ID.test(value) ? null : 'a name has no valid id';
  const path = key.startsWith(INVITATIONS_PREFIX) ? key.slice(INVITATIONS_PREFIX.length) : '';
  if (ID.test(path)) return checkInvitation(path, fieldsIn(value));
  return REMOVAL.test(path) ? null : 'a key is unknown';
}

function checkInvitation(id: string, stored: Fields): string | null {
  // Release 0.3.0 did not store `name` and `readOwn`, so supply defaults.
  const terms: Fields = { name: null, readOwn: [], ...(Object(stored['terms']) as Fields) };
  if (terms['id'] !== id) return 'id: expected that of the key';
  if (!matches(ID, stored['token'])) return 'token: expected 22 letters, digits, - or _';
  const { expiresAt } = terms;
  if (expiresAt !== null && !Number.isFinite(expiresAt)) return 'expiresAt: expected a time';
  return checkTerms(terms);
}

function matches(pattern: RegExp, text: unknown): boolean {
  return typeof text === 'string' && pattern.test(text);
}

/** A value that is not a JSON object has no fields. */
function fieldsIn(value: string): Fields {
  try {
    return Object(JSON.parse(value)) as Fields;
  } catch {
    return {};
  }
}
