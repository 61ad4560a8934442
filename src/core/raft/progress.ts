import { assert } from '../common/assert.ts';
import type { HeldSnapshot } from './log-entry.ts';

/**
 * A snapshot in transfer to one member. It stays the same until the member has installed it, even if the leader takes
 * a newer one.
 */
export interface SnapshotTransfer {
  readonly snapshot: HeldSnapshot;
  acknowledgedBytes: number;
  sentBytes: number;
  /** `acknowledgedBytes` at the time of the member's last heartbeat response. */
  acknowledgedAtHeartbeat: number;
}

/**
 * What a leader knows about one other member.
 *
 * - `probe`: the leader does not know where the logs agree. It keeps one append in flight at a time.
 * - `replicate`: the leader knows it, and sends without waiting for responses. `inflight` holds the appends without a
 *   response.
 * - `snapshot`: the member lacks compacted entries, so it gets a snapshot first.
 *
 * Invariant: `matchIndex < nextIndex`.
 */
export interface Progress {
  state: 'probe' | 'replicate' | 'snapshot';
  matchIndex: number;
  nextIndex: number;
  /**
   * True if an append is in flight in the `probe` state. The leader sends no other append until the member responds to
   * that one or to a heartbeat.
   */
  probeSent: boolean;
  inflight: { readonly lastIndex: number; readonly bytes: number }[];
  inflightBytes: number;
  transfer: SnapshotTransfer | null;
  /** The earliest tick at which the leader may treat data in flight as lost, and resend it (`retry.ts`). */
  retryAtTick: number;
  /** The leader's tick at which this progress was created. */
  sinceTick: number;
  /** The highest commit index that the leader has sent to this member. */
  commitIndexSent: number;
  /** The index in the last offer to this member (`offers.ts`). */
  offeredIndex: number;
  /** The last index that had been sent when this member's link last reported a queue (`offers.ts`). */
  queuedIndex: number;
  /** The highest ReadIndex round that this member has confirmed (dissertation §6.4). */
  readRound: number;
  /**
   * The leader's tick at which it last heard from this member. It starts as the tick at which this progress was
   * created.
   */
  heardAtTick: number;
  /**
   * The tick of the last heartbeat to this member, if it is a learner that gets heartbeats at a reduced rate
   * (`pace.ts`). It is reset to 0 to make the next heartbeat due.
   */
  calledAtTick: number;
  /** The leader's tick at which it last sent this member entries. */
  suppliedAtTick: number;
  /** The leader's tick at which this member last forwarded a write or a read, or null if it never has. */
  askedAtTick: number | null;
  /**
   * The last index of the current catch-up round (dissertation §4.2.1). A round replicates the entries that the log
   * had when the round began.
   */
  roundEndIndex: number;
  roundBeganAtTick: number;
  /** Whether this leader has added the member, and the member has not finished its first round. */
  isJoining: boolean;
  /** Whether the last round took no longer than the shortest election timeout. */
  isCaughtUp: boolean;
}

export function createProgress(nextIndex: number, tick: number): Progress {
  return {
    state: 'probe',
    matchIndex: 0,
    nextIndex,
    probeSent: false,
    inflight: [],
    inflightBytes: 0,
    transfer: null,
    retryAtTick: 0,
    sinceTick: tick,
    commitIndexSent: 0,
    offeredIndex: 0,
    queuedIndex: 0,
    readRound: 0,
    heardAtTick: tick,
    calledAtTick: 0,
    suppliedAtTick: 0,
    askedAtTick: null,
    roundEndIndex: nextIndex,
    roundBeganAtTick: tick,
    isJoining: false,
    isCaughtUp: false,
  };
}

/**
 * The limit on bytes in flight to a member that is catching up. Its channel is usually still in slow start, doubling
 * its rate with each round trip. A larger window would overflow the receiver's socket and stall for seconds.
 */
const CATCH_UP_WINDOW_BYTES = 1_048_576;
/** The maximum size of one message to a member that is still catching up. */
const CATCH_UP_MESSAGE_BYTES = 131_072;

export interface Window {
  readonly maxInflightAppends: number;
  readonly maxInflightBytes: number;
}

/** Whether the next append must wait. */
export function isPaused(progress: Progress, window: Window): boolean {
  switch (progress.state) {
    case 'probe':
      return progress.probeSent;
    case 'replicate':
      return isWindowFull(progress, window);
    case 'snapshot':
      return true;
  }
}

export function isWindowFull(progress: Progress, { maxInflightAppends, maxInflightBytes }: Window): boolean {
  return (
    progress.inflight.length >= maxInflightAppends ||
    progress.inflightBytes >= limitFor(progress, maxInflightBytes, CATCH_UP_WINDOW_BYTES)
  );
}

/** The limit of one message's size. `maxBytes` is the limit for a caught-up member. */
export function messageBytes(progress: Progress, maxBytes: number): number {
  return limitFor(progress, maxBytes, CATCH_UP_MESSAGE_BYTES);
}

function limitFor({ isCaughtUp }: Progress, bytes: number, catchUpBytes: number): number {
  return isCaughtUp ? bytes : Math.min(bytes, catchUpBytes);
}

/** Records that an append up to `lastIndex` was sent. In `replicate`, the next append continues after it at once. */
export function recordSent(progress: Progress, lastIndex: number, bytes: number): void {
  if (progress.state === 'probe') {
    progress.probeSent = true;
  } else if (bytes > 0) {
    progress.inflight.push({ lastIndex, bytes });
    progress.inflightBytes += bytes;
    progress.nextIndex = lastIndex + 1;
  }
}

/**
 * Drops the oldest append from the window, to make room for a new one. The response to the new append will show whether
 * the earlier ones arrived.
 */
export function forgetOldestInflight(progress: Progress): void {
  progress.inflightBytes -= progress.inflight.shift()?.bytes ?? 0;
}

export function recordAccepted(progress: Progress, matchIndex: number): void {
  progress.matchIndex = Math.max(progress.matchIndex, matchIndex);
  progress.nextIndex = Math.max(progress.nextIndex, progress.matchIndex + 1);
  let responded = 0;
  for (const { lastIndex, bytes } of progress.inflight) {
    if (lastIndex > progress.matchIndex) break;
    progress.inflightBytes -= bytes;
    responded += 1;
  }
  if (responded > 0) progress.inflight.splice(0, responded);
  const isInstalled = progress.matchIndex >= (progress.transfer?.snapshot.metadata.index ?? 0);
  if (progress.state === 'replicate' || !isInstalled) return;
  progress.state = 'replicate';
  progress.transfer = null;
  progress.probeSent = false;
  progress.nextIndex = progress.matchIndex + 1;
}

/** Whether a rejection should be ignored, because it answers an earlier append that has since been superseded. */
export function isStaleRejection(progress: Progress, prevIndex: number): boolean {
  switch (progress.state) {
    case 'probe':
      return prevIndex !== progress.nextIndex - 1;
    case 'replicate':
      return prevIndex <= progress.matchIndex;
    case 'snapshot':
      return true;
  }
}

export function backToProbe(progress: Progress, nextIndex: number): void {
  assert(nextIndex > progress.matchIndex, 'the next index stays above the match index');
  progress.state = 'probe';
  progress.nextIndex = nextIndex;
  progress.probeSent = false;
  progress.inflight = [];
  progress.inflightBytes = 0;
}

/** Pauses appends to a member that needs a snapshot which is not ready to be sent yet. */
export function awaitSnapshot(progress: Progress): void {
  backToProbe(progress, progress.nextIndex);
  progress.probeSent = true;
}

/** Releases the snapshot being sent to a member that is away. The transfer restarts once the member responds. */
export function abandonTransfer(progress: Progress): void {
  if (progress.transfer === null) return;
  progress.transfer = null;
  awaitSnapshot(progress);
}

/** Switches to the `snapshot` state, for a member that needs entries which have been compacted. */
export function beginSnapshot(progress: Progress, snapshot: HeldSnapshot): void {
  assert(
    snapshot.metadata.index > progress.matchIndex,
    'a snapshot is only sent to a member that lacks some of its entries',
  );
  progress.state = 'snapshot';
  progress.isCaughtUp = false;
  progress.probeSent = false;
  progress.inflight = [];
  progress.inflightBytes = 0;
  progress.transfer = { snapshot, acknowledgedBytes: 0, sentBytes: 0, acknowledgedAtHeartbeat: 0 };
}

/** Once the member has reached the end of its catch-up round, checks the round's duration and starts the next. */
export function recordRound(
  progress: Progress,
  lastIndex: number,
  tick: number,
  maxRoundTicks: number,
): void {
  if (progress.matchIndex < progress.roundEndIndex) return;
  progress.isJoining = false;
  progress.isCaughtUp = tick - progress.roundBeganAtTick <= maxRoundTicks;
  progress.roundEndIndex = lastIndex;
  progress.roundBeganAtTick = tick;
}
