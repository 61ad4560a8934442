/** The instructions that change a stored invitation. Any of them may race with an update. */

import type { Instruction } from '../../../../core/kv/instruction.ts';
import type { ItemView } from '../../../../node/contract/item-view.ts';
import { tombstoneKeyOf } from '../../contract/room-keys.ts';
import { invitationIn, type StoredInvitation } from './grants.ts';

/** A condition that the key exists, however often it has been written. */
export function existenceOf(key: string): Instruction {
  return {
    op: 'ASSERT_RANGE',
    key: '',
    from: key,
    to: `${key}\0`,
    count: 1,
    revision: Number.MAX_SAFE_INTEGER,
  };
}

/** Replaces an invitation, unless it has changed. */
export function updateOf({ key, revision }: ItemView, updated: StoredInvitation): Instruction[] {
  return [
    { op: 'ASSERT_REVISION', key, revision },
    { op: 'SET', key, val: JSON.stringify(updated) },
  ];
}

/** Replaces an invitation and its removed guests with a tombstone. That is shorter, so it fits even in a full room. */
export function revocationOf(key: string): Instruction[] {
  return [
    { op: 'DELETE_PREFIX', key },
    { op: 'SET', key: tombstoneKeyOf(key), val: '1' },
  ];
}

/**
 * Deletes an expired invitation. A named one must be unchanged, because an update may have extended it. An updated one
 * leaves a tombstone, because a backup may have it with a later expiry.
 */
export function deletionOfExpired(item: ItemView): Instruction[] {
  const { key, revision } = item;
  const { terms, updatedAt } = invitationIn(item);
  const deletion: Instruction[] =
    updatedAt === undefined ? [{ op: 'DELETE_PREFIX', key }] : revocationOf(key);
  return terms.name === null ? deletion : [{ op: 'ASSERT_REVISION', key, revision }, ...deletion];
}
