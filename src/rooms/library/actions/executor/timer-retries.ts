import type { ScheduledTimer } from '../stored-state.ts';

/** The backoff doubles between these bounds. They depend on how much another such failure would disturb the room. */
const BACKOFFS = {
  error: { minMs: 1000, maxMs: 1_800_000 },
  /** The action ran many times, and its claim delayed direct writes. */
  conflict: { minMs: 60_000, maxMs: 1_800_000 },
  /** The action may have frozen a user's page. */
  blocked: { minMs: 300_000, maxMs: 43_200_000 },
};

/** The delay before retrying a timer whose failure cannot be stored, because the room is full. */
export const FULL_ROOM_RETRY_MS = 30_000;

export type FailureCause = keyof typeof BACKOFFS;

/**
 * Returns the timer to store after a failed attempt (docs/decisions/actions.md).
 *
 * The backoff is stored, so it survives a takeover. A higher version reads the timer as due at its original time. An
 * executor of 1.0.0 waits for the backoff too, but deletes the timer if that attempt fails.
 */
export function retryOf(
  timer: ScheduledTimer,
  now: number,
  version: number,
  cause: FailureCause,
): ScheduledTimer {
  const { minMs, maxMs } = BACKOFFS[cause];
  const lastDelayMs = timer.retry?.version === version ? timer.retry.delayMs : 0;
  const delayMs = Math.min(Math.max(2 * lastDelayMs, minMs), maxMs);
  // Round up to a multiple of the delay, so that timers that keep failing become due together and share commits.
  const at = Math.ceil(now / delayMs + 1) * delayMs;
  const dueAt = timer.retry?.dueAt ?? timer.at;
  return { ...timer, at, retry: { dueAt, delayMs, version, hasBlocked: cause === 'blocked' } };
}
