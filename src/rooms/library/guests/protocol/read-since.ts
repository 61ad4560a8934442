/** Records since when an invitation has had each of its read rights, so that its guests replay nothing older. */

import type { ItemView } from '../../../../node/contract/item-view.ts';
import type { InvitationTerms } from '../../api/types.ts';
import { readCovers } from '../../contract/read-rights.ts';
import { invitationIn, type ReadSince } from './grants.ts';

/**
 * Returns the revision at which each entry of a stored invitation was granted. An entry without a valid record counts
 * from the invitation's last write, which is never too early.
 *
 * With one revision per invitation, adding a prefix would interrupt the watches of the others.
 */
export function readSinceOf(item: ItemView): ReadSince {
  const { terms, updatedAt, readSince } = invitationIn(item);
  // Recovery changes the lists and `updatedAt`, but copies the record.
  const record = readSince?.updatedAt === updatedAt ? readSince : undefined;
  const revisionsOf = (right: keyof ReadSince): number[] =>
    terms[right].map((_, at) => record?.[right][at] ?? item.revision);
  return { read: revisionsOf('read'), readOwn: revisionsOf('readOwn') };
}

/** Returns the record for an update of `item`. Entries that the former terms did not fully cover are null. */
export function readSinceAfter(
  item: ItemView,
  wanted: Pick<InvitationTerms, keyof ReadSince>,
): ReadSince<number | null> {
  const { terms } = invitationIn(item);
  const since = readSinceOf(item);
  const earliest = (right: keyof ReadSince, entry: string): number | null => {
    const revisions = [
      ...since.read.filter((_, at) => readCovers(terms.read[at] ?? '', right, entry)),
      ...since.readOwn.filter((_, at) => right === 'readOwn' && terms.readOwn[at] === entry),
    ];
    return revisions.length === 0 ? null : Math.min(...revisions);
  };
  return {
    read: wanted.read.map((entry) => earliest('read', entry)),
    readOwn: wanted.readOwn.map((entry) => earliest('readOwn', entry)),
  };
}
