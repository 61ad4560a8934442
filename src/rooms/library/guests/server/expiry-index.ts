import type { ItemView } from '../../../../node/contract/item-view.ts';
import type { Mirror } from '../../data/views/mirror.ts';
import { SortedList, sortKeyOf } from '../../data/views/sorted-list.ts';
import { hasExpired, invitationIn, isInvitation } from '../protocol/grants.ts';

/** Keeps the mirrored invitations sorted by expiry time, so that expired ones can be found without a full scan. */
export class ExpiryIndex {
  readonly #invitations = new SortedList(placeOf);

  /** Call this after each change of the mirror. */
  update({ items, changed }: Mirror): void {
    const changes = new Map<string, ItemView | undefined>();
    for (const [key, former] of changed) {
      const item = items.get(key);
      if (former !== undefined && isInvitation(former)) changes.set(placeOf(former), undefined);
      if (item !== undefined && isInvitation(item)) changes.set(placeOf(item), item);
    }
    this.#invitations.update(changes);
  }

  expired(now: number, limit: number): ItemView[] {
    return this.#invitations.elements
      .slice(0, limit)
      .filter((item) => hasExpired(invitationIn(item).terms, now));
  }
}

function placeOf(item: ItemView): string {
  const { expiresAt, id } = invitationIn(item).terms;
  return sortKeyOf(expiresAt ?? Infinity, id);
}
