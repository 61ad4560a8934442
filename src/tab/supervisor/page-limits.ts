/**
 * The limits and long durations that a page gets from its platform. A browser always has these values. The simulator
 * draws smaller ones, so that a short run reaches them (docs/decisions/testing.md).
 */
export const PAGE_LIMITS = {
  /** The maximum number of pending actions per tab. Guests have an additional, lower limit. */
  pendingCalls: 1024,
  /** Later calls wait while this many characters of arguments are in flight. */
  sentCallChars: 128 * 1024,
  /** How many key scopes outside the live views stay cached because predictions have read them. */
  predictedScopes: 256,
  /** A batch stops accepting actions at either limit. */
  batchActions: 256,
  batchChars: 64 * 1024,
  /** A batch prefetches this many keys of a prefix. */
  keysReadAhead: 1024,
  /** The limit on instructions per commit. A command can hold 65,536, and the remainder is reserved for receipts. */
  commitInstructions: 65_000,
  commitsInFlight: 32,
  /** The limit, in characters, on action results that a caller has not collected yet. */
  outcomeChars: 64 * 1024,
  /** The receipts of all guests of one invitation may have about this many characters. */
  receiptQuotaChars: 2 * 1024 * 1024,
  /** A receipt is stale after this time. A takeover deletes up to `staleReceipts` of them. */
  receiptAgeMs: 2 * 3_600_000,
  staleReceipts: 100,
  /** How many leftover keys of ended invitations are deleted per commit. */
  sweptKeys: 1000,
  /** The most guest tabs that one member serves. */
  guestTabs: 256,
  /** A member stops reading a guest's requests while this many are queued. */
  guestRequests: 64,
  /** Above this state size, WebRTC gets a head start over the relay, which carries this much while WebRTC connects. */
  largeStateBytes: 1_000_000,
};

export type PageLimits = Readonly<typeof PAGE_LIMITS>;
