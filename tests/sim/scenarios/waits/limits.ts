/**
 * The time limit of each kind of call. "How long a call takes" in docs/library-reference.md has these numbers, and a
 * test compares them.
 */

/** A time limit of `floorMs` plus a number of round trips. */
export interface Limit {
  readonly floorMs: number;
  readonly roundTrips: number;
}

/** Each call gets this time for disks, workers and timers. */
export const FLOOR_MS = 2000;

export const ROUND_TRIPS = {
  member: {
    read: 5,
    write: 2,
    transaction: 7,
    action: 4,
    timer: 5,
    presence: 4,
    lock: 6,
    invitation: 7,
    close: 4,
    leave: 8,
  },
  guest: { read: 6, action: 5, presence: 5 },
} as const;

/** The extra time allowed for a call just after a fault. Each additional election adds it again. */
export const RECOVERY: Limit = { floorMs: 2000, roundTrips: 6 };
/** The other tabs notice within this time that a tab has left without a goodbye. */
export const SILENCE: Limit = { floorMs: 7000, roundTrips: 12 };

export type CallerRole = keyof typeof ROUND_TRIPS;
export type CallKind<R extends CallerRole = CallerRole> = R extends CallerRole
  ? keyof (typeof ROUND_TRIPS)[R]
  : never;
