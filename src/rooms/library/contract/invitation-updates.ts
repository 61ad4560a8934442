/** Keeps recovery and restores from bringing back the rights that an update has removed from an invitation. */

import { MAX_NAMES, type Right } from './invitation-terms.ts';
import { readCovers } from './read-rights.ts';

interface Terms extends Readonly<Record<Right, readonly string[]>> {
  readonly id: string;
  readonly name: string | null;
  readonly label: string | null;
  readonly expiresAt: number | null;
}

/** An invitation's terms, without its secret token. */
export interface DatedTerms {
  readonly terms: Terms;
  /** The cluster time of the last update, which rises with each one. Absent if the invitation was never updated. */
  readonly updatedAt?: number | undefined;
}

export function isNewer(one: DatedTerms, other: DatedTerms | undefined): boolean {
  return (one.updatedAt ?? 0) > (other?.updatedAt ?? 0);
}

/** The latest update of each invitation, newest first and without tokens. Omits those that were never updated. */
export function newestOf(invitations: readonly DatedTerms[]): DatedTerms[] {
  const byId = new Map<string, DatedTerms>();
  for (const { terms, updatedAt } of invitations)
    if (isNewer({ terms, updatedAt }, byId.get(terms.id))) byId.set(terms.id, { terms, updatedAt });
  return [...byId.values()].sort((one, other) => (other.updatedAt ?? 0) - (one.updatedAt ?? 0));
}

/**
 * Applies the restrictions of an update that `stored` has missed. The result allows only what both allow, because the
 * update comes from another history, and this room's members have never granted its additions.
 */
export function narrowedBy<T extends DatedTerms>(stored: T, update: DatedTerms): T {
  const older = stored.terms;
  const newer = update.terms;
  const commonNames = (right: Right): string[] => newer[right].filter((name) => older[right].includes(name));
  const readInBoth = [...within('read', newer, older), ...within('read', older, newer)];
  const ownInBoth = [
    ...commonNames('readOwn'),
    ...within('readOwn', newer, older),
    ...within('readOwn', older, newer),
  ];
  const expiries = [older.expiresAt, newer.expiresAt].filter((time) => time !== null);
  const terms: Terms = {
    ...newer,
    read: [...new Set(readInBoth)].slice(0, MAX_NAMES),
    readOwn: [...new Set(ownInBoth)].slice(0, MAX_NAMES),
    actions: commonNames('actions'),
    channels: commonNames('channels'),
    presence: commonNames('presence'),
    expiresAt: expiries.length === 0 ? null : Math.min(...expiries),
  };
  return { ...stored, terms, updatedAt: update.updatedAt };
}

/** The entries of a right in `terms` that `other.read` covers. */
function within(right: 'read' | 'readOwn', terms: Terms, other: Terms): string[] {
  return terms[right].filter((entry) => other.read.some((outer) => readCovers(outer, right, entry)));
}
