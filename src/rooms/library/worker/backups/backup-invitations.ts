import { GUEST_KEYS_KEY, INVITATIONS_PREFIX, NAMES_PREFIX } from '../../contract/room-keys.ts';
import { crc32 } from '../../../../core/raft/checksum.ts';
import { checkTerms } from '../../contract/invitation-terms.ts';
import { isNewer, narrowedBy, type DatedTerms } from '../../contract/invitation-updates.ts';

/**
 * Validates a backup's invitation data (the keys under `GUESTS`), because members trust that data once it is restored.
 * The values are secrets, so error messages never quote them.
 */

const ID = /^[\w-]{22}$/;
const REMOVAL = /^[\w-]{22}\/guest-[\w-]{22}$/;
const ADDRESS = /^[\w-]{65}$/;
const SECRET = /^[\w-]{43}$/;

type Fields = Partial<Record<string, unknown>>;

/**
 * Computes an order-independent checksum of the invitation data. It detects corruption that would pass validation but
 * could break a guest link or readmit a removed guest. It does not authenticate the invitations: anyone who edits the
 * file can recompute it.
 */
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

/**
 * Applies `revocations` to a backup's `items`. An invitation's key deletes that invitation and its guest removals. A
 * guest removal's key is added if its invitation still exists. All other keys are ignored. Returns the keys of the
 * deleted invitations.
 */
export function applyRevocations(items: Map<string, string>, revocations: readonly string[]): string[] {
  const revoked = new Set(revocations);
  const deleted = [...revoked].filter((key) => items.has(key) && parentOfRemoval(key) === null);
  for (const key of items.keys()) if (revoked.has(parentOfRemoval(key) ?? key)) items.delete(key);
  for (const key of revoked) {
    const invitation = parentOfRemoval(key);
    if (invitation !== null && items.has(invitation)) items.set(key, '1');
  }
  return deleted;
}

/** Removes the rights that later updates have removed from a backup's invitations. */
export function applyUpdates(items: Map<string, string>, updates: readonly DatedTerms[]): void {
  for (const update of updates) {
    const key = INVITATIONS_PREFIX + update.terms.id;
    const value = items.get(key);
    if (value === undefined) continue;
    const stored = JSON.parse(value) as DatedTerms;
    if (isNewer(update, stored)) items.set(key, JSON.stringify(narrowedBy(stored, update)));
  }
}

/** If `key` records a guest's removal, returns the key of that guest's invitation. Otherwise returns null. */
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
  if (!Number.isSafeInteger(stored['updatedAt'] ?? 0)) return 'updatedAt: expected a time';
  const { expiresAt } = terms;
  if (expiresAt !== null && !Number.isFinite(expiresAt)) return 'expiresAt: expected a time';
  return checkTerms(terms);
}

function matches(pattern: RegExp, text: unknown): boolean {
  return typeof text === 'string' && pattern.test(text);
}

/** Parses a JSON object. For any other input, it returns an object in which the expected fields are missing. */
function fieldsIn(value: string): Fields {
  try {
    return Object(JSON.parse(value)) as Fields;
  } catch {
    return {};
  }
}
