import { checkKey, checkValue } from '../../../shared/base/text-checks.ts';
import { RESERVED } from '../../../core/kv/reserved.ts';

/**
 * Validates an invitation's terms: its name, label and permissions. The page uses this for calls to `invite`, and the
 * worker for the invitations in a backup.
 */

/** The maximum length of a channel name or presence name. */
export const MAX_NAME_BYTES = 128;
const MAX_LABEL_BYTES = 1000;
const MAX_OWN_NAME_BYTES = 256;
/** Each right is a list of at most this many names or prefixes, each of at most `MAX_BYTES` bytes. */
export const MAX_NAMES = 100;
const MAX_BYTES = {
  read: 1024,
  readOwn: 1024,
  actions: 1024,
  channels: MAX_NAME_BYTES,
  presence: MAX_NAME_BYTES,
};

export type Right = keyof typeof MAX_BYTES;

/** Returns an error message, or null if the name, the label and all rights are present and valid. */
export function checkTerms(terms: Partial<Record<Right | 'name' | 'label', unknown>>): string | null {
  if (terms.name !== null && checkKey(terms.name, MAX_OWN_NAME_BYTES) !== null)
    return `name: expected a string of 1 to ${MAX_OWN_NAME_BYTES} bytes`;
  if (checkValue(terms.label, MAX_LABEL_BYTES) !== null)
    return `label: expected a string of at most ${MAX_LABEL_BYTES} bytes`;
  const right = (Object.keys(MAX_BYTES) as Right[]).find((each) => !isListOf(each, terms[each]));
  if (right === undefined) return null;
  const what = hasPrefixes(right) ? 'prefixes' : 'names';
  return `${right}: expected a list of at most ${MAX_NAMES} ${what}, each of at most ${MAX_BYTES[right]} bytes`;
}

function isListOf(right: Right, given: unknown): boolean {
  if (!Array.isArray(given) || given.length > MAX_NAMES) return false;
  // Copy the array to turn any holes into `undefined`, because `every` skips holes.
  return [...(given as unknown[])].every((name) => isNameOf(right, name));
}

function hasPrefixes(right: Right): boolean {
  return right === 'read' || right === 'readOwn';
}

function isNameOf(right: Right, name: unknown): boolean {
  if (typeof name !== 'string') return false;
  // Presence keys start with the presence name and a slash, so reject names that would produce reserved keys.
  if (`${name}/`.startsWith(RESERVED)) return false;
  const isEverything = hasPrefixes(right) && name === '';
  return isEverything || checkKey(name, MAX_BYTES[right]) === null;
}

/** Matches a guest's `self.id`, and no member's. */
export const GUEST_ID = /^guest-[\w-]{22}$/;
