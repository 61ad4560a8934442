import type { Timeout } from '../../../../../shared/base/deadline.ts';
import { byKey } from '../../../../../node/contract/item-view.ts';
import type { InvitationTerms } from '../../../api/types.ts';
import {
  hasExpired,
  invitationIn,
  invitationKeyOf,
  keysOfGrant,
  removalKeyOf,
  termsOf,
  type Grant,
  type ReadSince,
} from '../../protocol/grants.ts';
import { deletionOfExpired } from '../../protocol/invitation-writes.ts';
import { readSinceOf } from '../../protocol/read-since.ts';
import type { ServingMember } from './serving-member.ts';

/** The reason that a grant has ended. An expired invitation counts as `revoked`. */
export type GrantEnding = 'revoked' | 'removed';

interface CurrentTerms {
  readonly terms: InvitationTerms;
  readonly revision: number;
  readonly readSince: ReadSince;
}

/**
 * Returns a grant's terms and their revision, or the reason that it has ended. The guest treats such a reason as final,
 * so it must be certain:
 *
 * - The read is linearizable, because a stale replica could make a new invitation look revoked.
 * - An expired invitation is deleted first, so that it stays invalid even if the cluster time moves backwards.
 */
export async function readTerms<V>(
  { data, sharedClock }: ServingMember<V>,
  grant: Grant,
  timeout: Timeout,
): Promise<CurrentTerms | GrantEnding> {
  for (;;) {
    const items = byKey(await data.items(keysOfGrant(grant), { timeout }, 'apart'));
    const now = sharedClock.estimate();
    const stored = items.get(invitationKeyOf(grant.invitation));
    if (stored === undefined) return 'revoked';
    if (hasExpired(invitationIn(stored).terms, now)) {
      const { applied } = await data.commit(deletionOfExpired(stored), timeout, 'first');
      if (!applied) continue;
    }
    const terms = termsOf(grant, items, now);
    if (terms !== null) return { terms, revision: stored.revision, readSince: readSinceOf(stored) };
    return items.has(removalKeyOf(grant)) ? 'removed' : 'revoked';
  }
}
