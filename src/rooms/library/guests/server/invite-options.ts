import { checkNames } from '../../../../shared/config/option-names.ts';
import { checkTerms } from '../../contract/invitation-terms.ts';
import { invalid } from '../../../../tab/api/cluster-error.ts';
import type { InvitationTerms, InviteOptions } from '../../api/types.ts';
import { check } from '../../../../tab/data/calls/call-options.ts';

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
const OPTION_NAMES = [...TERM_NAMES, 'update', 'timeoutMs'];

export type WantedTerms = Omit<InvitationTerms, 'id'>;

/** Validates and normalizes the options of `invite`, or throws `invalid`. `now` is the cluster time. */
export function parseTerms(options: InviteOptions, now: number): WantedTerms {
  check(checkNames(options, OPTION_NAMES));
  const { name = null, label = null, expiresAt = null, update = false } = options;
  const { read = [], readOwn = [], actions = [], channels = [], presence = [] } = options;
  check(checkTerms({ name, label, read, readOwn, actions, channels, presence }));
  checkExpiry(expiresAt, now);
  if (typeof update !== 'boolean') throw invalid('update: expected true or false');
  if (update && name === null) throw invalid('update: expected the name of the invitation as well');
  return {
    name,
    read: [...new Set(read)],
    readOwn: [...new Set(readOwn)],
    actions: [...new Set(actions)],
    channels: [...new Set(channels)],
    presence: [...new Set(presence)],
    label,
    expiresAt,
  };
}

/** Returns the names of the options that differ. The order within a list does not count. */
export function differingTerms(wanted: WantedTerms, stored: InvitationTerms): string[] {
  const textOf = (term: unknown): string => JSON.stringify(Array.isArray(term) ? term.toSorted() : term);
  return TERM_NAMES.filter((option) => textOf(wanted[option]) !== textOf(stored[option]));
}

export function checkExpiry(expiresAt: number | null, now: number): void {
  if (expiresAt === null) return;
  if (!Number.isFinite(expiresAt) || expiresAt <= now)
    throw invalid('expiresAt: expected a time in the future, in milliseconds, as now() gives it');
}
