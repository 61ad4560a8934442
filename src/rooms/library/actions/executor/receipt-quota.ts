import { invitationOfOpening, RECEIPTS_PREFIX } from '../../addon.ts';
import { itemsUnder, type MemberContext } from '../context.ts';

/** A receipt's size without its outcomes: the key and the other fields. */
export const EMPTY_RECEIPT_CHARS = 150;

/**
 * Limits the total size of the receipts of each invitation's guests. Receipts take up replicated state even if the
 * actions write nothing.
 *
 * Calls beyond the quota are rejected, because evicting receipts would make other invitations' calls ambiguous.
 */
export class ReceiptQuota {
  /** The total receipt size by invitation id, or null if it must be recounted. */
  #usedChars: Map<string, number> | null = null;

  constructor(private readonly context: MemberContext) {}

  /** Reserves `chars` characters of the invitation's quota. Returns false if that would exceed the quota. */
  take(invitation: string, chars: number): boolean {
    this.#usedChars ??= this.#count();
    const used = (this.#usedChars.get(invitation) ?? 0) + chars;
    if (used > this.context.seam.limits.receiptQuotaChars) return false;
    this.#usedChars.set(invitation, used);
    return true;
  }

  /** Forces a recount, because receipts also shrink or are deleted. Call this each second. */
  forget(): void {
    this.#usedChars = null;
  }

  #count(): Map<string, number> {
    const usedChars = new Map<string, number>();
    for (const { key, value } of itemsUnder(this.context, RECEIPTS_PREFIX)) {
      const invitation = invitationOfOpening(key.slice(RECEIPTS_PREFIX.length));
      if (invitation !== null)
        usedChars.set(invitation, (usedChars.get(invitation) ?? 0) + key.length + value.length);
    }
    return usedChars;
  }
}
