/**
 * The limits and long durations that a page gets from its platform. A browser always has these values. The simulator
 * draws smaller ones, so that a short run reaches them (docs/decisions/testing.md).
 */
export const PAGE_LIMITS = {
  /** A tab may have this many pending actions. A guest has a lower limit too. */
  pendingCalls: 1024,
  /** Later calls wait while this many characters of arguments are in flight. */
  sentCallChars: 128 * 1024,
  /** The mirror keeps this many of the scopes that predictions have read outside the views. */
  predictedScopes: 256,
  /** A batch stops accepting actions at either limit. */
  batchActions: 256,
  batchChars: 64 * 1024,
  /** A batch prefetches this many keys of a prefix. */
  keysReadAhead: 1024,
  /** A node takes 65,536 instructions in one command. The rest is for the receipts. */
  commitInstructions: 65_000,
  commitsInFlight: 32,
  /** A caller must take its results before it gets more than this. */
  outcomeChars: 64 * 1024,
  /** The receipts of all guests of one invitation may have about this many characters. */
  receiptQuotaChars: 2 * 1024 * 1024,
  /** A receipt is stale after this time. A takeover deletes up to `staleReceipts` of them. */
  receiptAgeMs: 2 * 3_600_000,
  staleReceipts: 100,
  /** One commit deletes this many keys that ended invitations have left. */
  sweptKeys: 1000,
  /** The most guest tabs that one member serves. */
  guestTabs: 256,
  /** A member stops reading a guest's requests while this many are queued. */
  guestRequests: 64,
  /** A larger state waits for WebRTC. The relay carries this much in the time that WebRTC takes to connect. */
  largeStateBytes: 1_000_000,
};

export type PageLimits = Readonly<typeof PAGE_LIMITS>;
