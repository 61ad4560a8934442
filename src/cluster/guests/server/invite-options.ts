import { checkKey, checkValue } from '../../../base/text-checks.ts';
import { checkNames } from '../../../config/option-names.ts';
import { RESERVED } from '../../../core/kv/reserved.ts';
import { invalid } from '../../api/cluster-error.ts';
import type { InvitationTerms, InviteOptions, Rights } from '../../api/types.ts';
import { check } from '../../data/calls/call-options.ts';
import { MAX_NAME_BYTES } from '../../topics/channels.ts';

const OPTION_NAMES = ['read', 'actions', 'channels', 'presence', 'label', 'expiresAt', 'timeoutMs'];
const MAX_LABEL_BYTES = 1000;
/** Each right is a list of at most this many names or prefixes, each of at most so many bytes. */
const MAX_NAMES = 100;
const MAX_BYTES: Readonly<Record<keyof Rights, number>> = {
  read: 1024,
  actions: 1024,
  channels: MAX_NAME_BYTES,
  presence: MAX_NAME_BYTES,
};

/** Throws `invalid` with the cause. `now` is the cluster's time. */
export function parseTerms(options: InviteOptions, now: number): Omit<InvitationTerms, 'id'> {
  check(checkNames(options, OPTION_NAMES));
  const { label = null, expiresAt = null } = options;
  if (checkValue(label, MAX_LABEL_BYTES) !== null)
    throw invalid(`label: expected a text of at most ${MAX_LABEL_BYTES} bytes`);
  checkExpiry(expiresAt, now);
  return {
    read: parseRight('read', options.read),
    actions: parseRight('actions', options.actions),
    channels: parseRight('channels', options.channels),
    presence: parseRight('presence', options.presence),
    label,
    expiresAt,
  };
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
  const what = right === 'read' ? 'prefixes' : 'names';
  throw invalid(
    `${right}: expected a list of at most ${MAX_NAMES} ${what}, each of at most ${MAX_BYTES[right]} bytes`,
  );
}

function isNameOf(right: keyof Rights, name: unknown): name is string {
  if (typeof name !== 'string') return false;
  // The keys of a presence start with its name and a slash.
  if (`${name}/`.startsWith(RESERVED)) return false;
  const isEverything = right === 'read' && name === '';
  return isEverything || checkKey(name, MAX_BYTES[right]) === null;
}
