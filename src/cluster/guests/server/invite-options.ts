import { checkKey, checkValue } from '../../../base/text-checks.ts';
import { checkNames } from '../../../config/option-names.ts';
import { RESERVED } from '../../../core/kv/reserved.ts';
import { invalid } from '../../api/cluster-error.ts';
import type { InvitationTerms, InviteOptions, Rights } from '../../api/types.ts';
import { check } from '../../data/calls/call-options.ts';
import { MAX_NAME_BYTES } from '../../topics/channels.ts';

const TERM_NAMES = [
  'name',
  'read',
  'readOwn',
  'actions',
  'channels',
  'presence',
  'label',
  'expiresAt',
] as const;
const OPTION_NAMES = [...TERM_NAMES, 'timeoutMs'];
const MAX_LABEL_BYTES = 1000;
const MAX_OWN_NAME_BYTES = 256;
/** Each right is a list of at most this many names or prefixes, each of at most so many bytes. */
const MAX_NAMES = 100;
const MAX_BYTES: Readonly<Record<keyof Rights, number>> = {
  read: 1024,
  readOwn: 1024,
  actions: 1024,
  channels: MAX_NAME_BYTES,
  presence: MAX_NAME_BYTES,
};

export type WantedTerms = Omit<InvitationTerms, 'id'>;

/** Throws `invalid` with the cause. `now` is the cluster's time. */
export function parseTerms(options: InviteOptions, now: number): WantedTerms {
  check(checkNames(options, OPTION_NAMES));
  const { name = null, label = null, expiresAt = null } = options;
  if (name !== null && checkKey(name, MAX_OWN_NAME_BYTES) !== null)
    throw invalid(`name: expected a text of 1 to ${MAX_OWN_NAME_BYTES} bytes`);
  if (checkValue(label, MAX_LABEL_BYTES) !== null)
    throw invalid(`label: expected a text of at most ${MAX_LABEL_BYTES} bytes`);
  checkExpiry(expiresAt, now);
  return {
    name,
    read: parseRight('read', options.read),
    readOwn: parseRight('readOwn', options.readOwn),
    actions: parseRight('actions', options.actions),
    channels: parseRight('channels', options.channels),
    presence: parseRight('presence', options.presence),
    label,
    expiresAt,
  };
}

/** Throws `invalid` unless an invitation has the wanted terms. The order within a list does not count. */
export function checkSameTerms(wanted: WantedTerms, stored: InvitationTerms): void {
  const textOf = (term: unknown): string => JSON.stringify(Array.isArray(term) ? term.toSorted() : term);
  const differing = TERM_NAMES.filter((option) => textOf(wanted[option]) !== textOf(stored[option]));
  if (differing.length === 0) return;
  const subject = `invite: the invitation ${JSON.stringify(wanted.name)}`;
  throw invalid(
    `${subject} exists, and differs in ${differing.join(' and ')}. Revoke it, or use another name.`,
  );
}

export function checkExpiry(expiresAt: number | null, now: number): void {
  if (expiresAt === null) return;
  if (!Number.isFinite(expiresAt) || expiresAt <= now)
    throw invalid('expiresAt: expected a time in the future, in milliseconds, as now() gives it');
}

function parseRight(right: keyof Rights, given: unknown = []): string[] {
  if (Array.isArray(given) && given.length <= MAX_NAMES) {
    // The copy has `undefined` for the holes of a sparse list, which `every` would skip.
    const names = [...(given as unknown[])];
    if (names.every((name) => isNameOf(right, name))) return [...new Set(names)];
  }
  const what = hasPrefixes(right) ? 'prefixes' : 'names';
  throw invalid(
    `${right}: expected a list of at most ${MAX_NAMES} ${what}, each of at most ${MAX_BYTES[right]} bytes`,
  );
}

function hasPrefixes(right: keyof Rights): boolean {
  return right === 'read' || right === 'readOwn';
}

function isNameOf(right: keyof Rights, name: unknown): name is string {
  if (typeof name !== 'string') return false;
  // The keys of a presence start with its name and a slash.
  if (`${name}/`.startsWith(RESERVED)) return false;
  const isEverything = hasPrefixes(right) && name === '';
  return isEverything || checkKey(name, MAX_BYTES[right]) === null;
}
