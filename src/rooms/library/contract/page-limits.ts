import { TAB_LIMITS } from '../../../tab/supervisor/tab-limits.ts';

/**
 * The page's limits, as used in browsers. The simulator substitutes smaller random values, so that short runs also
 * reach the limits (docs/decisions/lab.md).
 */
export const PAGE_LIMITS = {
  ...TAB_LIMITS,
  /** The maximum number of pending actions per tab. Guests have an additional, lower limit. */
  pendingCalls: 1024,
  /** The limit on the arguments of action calls in flight, in characters. Further calls wait before they are sent. */
  sentCallChars: 128 * 1024,
  /** How many keys or prefixes stay cached for predicting actions, in addition to those in live views. */
  predictedScopes: 256,
  /** The limits on a batch of actions, by count and in characters. The batch is full when it reaches either one. */
  batchActions: 256,
  batchChars: 64 * 1024,
  /** The maximum number of keys that a batch of actions prefetches from one range. */
  keysReadAhead: 1024,
  /** The limit on instructions per commit. A command can hold 65,536, and the remainder is reserved for receipts. */
  commitInstructions: 65_000,
  commitsInFlight: 32,
  /** The limit, in characters, on action results that a caller has not collected yet. */
  outcomeChars: 64 * 1024,
  /** The approximate limit on the total size of the receipts of one invitation's guests, in characters. */
  receiptQuotaChars: 2 * 1024 * 1024,
  /**
   * The age at which a receipt becomes stale. A tab that takes over as executor deletes up to `staleReceipts` of them.
   */
  receiptAgeMs: 2 * 3_600_000,
  staleReceipts: 100,
  /** How many leftover keys of ended invitations are deleted per commit. */
  sweptKeys: 1000,
  /** The most guest tabs that one member serves. */
  guestTabs: 256,
  /** A member stops reading a guest's requests while this many are queued. */
  guestRequests: 64,
};

export type PageLimits = Readonly<typeof PAGE_LIMITS>;
