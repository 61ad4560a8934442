import type { Timeout } from '../../../../shared/base/deadline.ts';
import { byKey } from '../../../../node/contract/item-view.ts';
import type { InvitationTerms } from '../../../api/types.ts';
import {
  hasExpired,
  invitationIn,
  invitationKeyOf,
  keysOfGrant,
  removalKeyOf,
  termsOf,
  type Grant,
} from '../../protocol/grants.ts';
import type { ServingMember } from './serving-member.ts';

/** How a grant has ended. `revoked` includes an expiry. */
export type GrantEnding = 'revoked' | 'removed';

/**
 * Returns a grant's terms, or how it ended. An ending is permanent, so it can be reported to the guest. The read is
 * linearizable, because a stale replica would also lack a new invitation. An expired invitation is deleted first,
 * because cluster time can move backwards.
 */
export async function readTerms<V>(
  { data, sharedClock }: ServingMember<V>,
  grant: Grant,
  timeout: Timeout,
): Promise<InvitationTerms | GrantEnding> {
  const items = byKey(await data.items(keysOfGrant(grant), { timeout }, 'apart'));
  const now = sharedClock.estimate();
  const key = invitationKeyOf(grant.invitation);
  const stored = items.get(key);
  if (stored !== undefined && hasExpired(invitationIn(stored).terms, now))
    await data.commit([{ op: 'DELETE_PREFIX', key }], timeout, 'first');
  return termsOf(grant, items, now) ?? (items.has(removalKeyOf(grant)) ? 'removed' : 'revoked');
}
