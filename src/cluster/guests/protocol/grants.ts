/**
 * Invitations in the replicated state. An invitation's key is written once, and a revocation deletes it. The removal of one
 * guest is a key below it. So a grant that has ended never holds again.
 */

import { GUESTS } from '../../../core/kv/reserved.ts';
import type { ItemView } from '../../../node/contract/item-view.ts';
import type { InvitationTerms } from '../../api/types.ts';

export const INVITATIONS = `${GUESTS}invitations/`;

/** A guest, by its `self.id`, and the id of the invitation with which it came. */
export interface Grant {
  readonly invitation: string;
  readonly guest: string;
}

/** The invitation's id is the digest of its token. */
export interface StoredInvitation {
  readonly terms: InvitationTerms;
  readonly token: string;
}

/** The grant holds while the first key exists, and the second does not. */
export function keysOfGrant({ invitation, guest }: Grant): [invitation: string, removal: string] {
  return [INVITATIONS + invitation, `${INVITATIONS}${invitation}/${guest}`];
}

const parsed = new WeakMap<ItemView, StoredInvitation>();

export function invitationIn(item: ItemView): StoredInvitation {
  const stored = parsed.get(item) ?? (JSON.parse(item.value) as StoredInvitation);
  parsed.set(item, stored);
  return stored;
}

export function hasExpired({ expiresAt }: InvitationTerms, now: number): boolean {
  return expiresAt !== null && now >= expiresAt;
}

/** Null: the grant does not hold. */
export function termsOf(
  grant: Grant,
  read: (key: string) => ItemView | undefined,
  now: number,
): InvitationTerms | null {
  const [invitation, removal] = keysOfGrant(grant).map(read);
  const terms = invitation && invitationIn(invitation).terms;
  return terms === undefined || removal !== undefined || hasExpired(terms, now) ? null : terms;
}

/** `digest` is that of a secret which only the guest's browser has. A member's `self.id` is shorter. */
export function guestIdOf(digest: string): string {
  return `guest-${digest}`;
}

/** Names one tab of a guest: in channels, in presences, and as the opening of its actions. */
export function tabOf({ invitation, guest }: Grant, tab: string): string {
  return `${guest}.${invitation}.${tab}`;
}
