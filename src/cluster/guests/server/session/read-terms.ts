import type { InvitationTerms, ReadOptions } from '../../../api/types.ts';
import { timeoutOf } from '../../../data/calls/call-options.ts';
import { hasExpired, invitationIn, keysOfGrant, termsOf, type Grant } from '../../protocol/grants.ts';
import type { ServingMember } from './serving-member.ts';

/**
 * Null: the grant has ended for good, and the guest may be told so. The read is linearizable, because a copy that is behind
 * would also lack a new invitation. An expired invitation is deleted first, because the cluster's time can go back.
 */
export async function readTerms<V>(
  { data, sharedClock }: ServingMember<V>,
  grant: Grant,
  options?: ReadOptions,
): Promise<InvitationTerms | null> {
  const keys = keysOfGrant(grant);
  const items = await data.items(keys, options, 'apart');
  const read = (key: string): (typeof items)[number] | undefined => items.find((item) => item.key === key);
  const [key] = keys;
  const stored = read(key);
  const now = sharedClock.estimate();
  if (stored && hasExpired(invitationIn(stored).terms, now))
    await data.commit([{ op: 'DELETE_PREFIX', key }], timeoutOf(options, data.deps.config), 'first');
  return termsOf(grant, read, now);
}
