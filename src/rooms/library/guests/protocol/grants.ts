/**
 * Defines how invitations are stored in the replicated state. An invitation's key is rewritten by updates, and deleted
 * on revocation. Removing one guest adds a key nested under the invitation's key. A revocation or removal cannot be
 * undone, so a grant that has ended never becomes valid again.
 */

import type { Instruction } from '../../../../core/kv/instruction.ts';
import { INVITATIONS_PREFIX } from '../../contract/room-keys.ts';
import type { ItemView } from '../../../../node/contract/item-view.ts';
import type { InvitationTerms } from '../../api/types.ts';
import type { DatedTerms } from '../../contract/invitation-updates.ts';
import { invitationOfOpening } from '../../seam/action-protocol.ts';

/** Identifies one guest's use of one invitation. */
export interface Grant {
  /** The id of the invitation that the guest used to join. It is the digest of the link's token. */
  readonly invitation: string;
  /** The guest's `self.id`. */
  readonly guest: string;
}

/** A grant under the terms with which a session began. An update of the invitation ends it, and the guest reconnects. */
export interface SessionGrant extends Grant {
  /** The revision of the invitation's key. */
  readonly revision: number;
}

/** For each entry of `read` and `readOwn`, by index, the revision at which the invitation began to grant it. */
export type ReadSince<R = number> = Readonly<Record<'read' | 'readOwn', readonly R[]>>;

export interface StoredInvitation extends DatedTerms {
  readonly terms: InvitationTerms;
  readonly token: string;
  /** Written by the update at `updatedAt`. Null stands for that update's own revision. See `read-since.ts`. */
  readonly readSince?: ReadSince<number | null> & { readonly updatedAt: number };
}

export function invitationKeyOf(id: string): string {
  return INVITATIONS_PREFIX + id;
}

/** Distinguishes an invitation's key from the removal keys nested below it. */
export function isInvitation({ key }: Pick<ItemView, 'key'>): boolean {
  return key.startsWith(INVITATIONS_PREFIX) && !key.includes('/', INVITATIONS_PREFIX.length);
}

/** Extracts the invitation id from an invitation's key or a guest's removal key. Returns null for any other key. */
export function invitationOfKey(key: string): string | null {
  if (!key.startsWith(INVITATIONS_PREFIX)) return null;
  const [id = null] = key.slice(INVITATIONS_PREFIX.length).split('/');
  return id;
}

/** Returns the prefix of the keys that record which guests were removed from an invitation. */
export function removalPrefixOf(id: string): string {
  return `${invitationKeyOf(id)}/`;
}

/** Returns the key whose existence records that the guest was removed from the invitation. */
export function removalKeyOf({ invitation, guest }: Grant): string {
  return removalPrefixOf(invitation) + guest;
}

/** All keys that `termsOf` reads. */
export function keysOfGrant(grant: Grant): string[] {
  return [invitationKeyOf(grant.invitation), removalKeyOf(grant)];
}

/** Caches parsed invitations by item object. A write to a key creates a new item, so entries never become stale. */
const parsed = new WeakMap<ItemView, StoredInvitation>();

export function invitationIn(item: ItemView): StoredInvitation {
  const stored = parsed.get(item) ?? parse(item.value);
  parsed.set(item, stored);
  return stored;
}

function parse(value: string): StoredInvitation {
  const stored = JSON.parse(value) as StoredInvitation;
  return { ...stored, terms: completeTerms(stored.terms) };
}

/** Fills in `name` and `readOwn`, which are missing from invitations created by 0.3.0. */
export function completeTerms(
  terms: Omit<InvitationTerms, 'name' | 'readOwn'> & Partial<InvitationTerms>,
): InvitationTerms {
  return { ...terms, name: terms.name ?? null, readOwn: terms.readOwn ?? [] };
}

export function hasExpired({ expiresAt }: InvitationTerms, now: number): boolean {
  return expiresAt !== null && now >= expiresAt;
}

/** Returns the terms of a grant's invitation, or null if it was revoked or has expired, or the guest was removed. */
export function termsOf(
  grant: Grant,
  items: ReadonlyMap<string, ItemView>,
  now: number,
): InvitationTerms | null {
  const invitation = items.get(invitationKeyOf(grant.invitation));
  if (invitation === undefined || items.has(removalKeyOf(grant))) return null;
  const { terms } = invitationIn(invitation);
  return hasExpired(terms, now) ? null : terms;
}

/** Whether the grant is valid, and its invitation has not been updated. */
export function isCurrent(grant: SessionGrant, items: ReadonlyMap<string, ItemView>, now: number): boolean {
  const isUnchanged = items.get(invitationKeyOf(grant.invitation))?.revision === grant.revision;
  return isUnchanged && termsOf(grant, items, now) !== null;
}

/** The conditions for a write on behalf of a guest. They fail after an update, revocation or removal, but ignore expiry. */
export function conditionsOfGrant(grant: SessionGrant): Instruction[] {
  return [
    { op: 'ASSERT_REVISION', key: invitationKeyOf(grant.invitation), revision: grant.revision },
    { op: 'ASSERT_VERSION', key: removalKeyOf(grant), version: 0 },
  ];
}

/**
 * Builds a guest's `self.id` from the digest of a secret that only its browser knows. The result cannot collide with a
 * member's id, which is shorter.
 */
export function guestIdOf(digest: string): string {
  return `guest-${digest}`;
}

/** Returns the id of a guest's tab, which is used in channels, presences and action calls. */
export function tabOf({ invitation, guest }: Grant, tab: string): string {
  return `${guest}.${invitation}.${tab}`;
}

export function guestOfTab(tab: string): string {
  return tab.slice(0, tab.indexOf('.'));
}

/** Extracts the grant from a guest's tab id. Returns null if the id belongs to a member. */
export function grantOfTab(opening: string): Grant | null {
  const invitation = invitationOfOpening(opening);
  return invitation === null ? null : { invitation, guest: guestOfTab(opening) };
}
