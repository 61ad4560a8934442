import { encodeTransaction } from '../../core/kv/instruction.ts';
import { ClientSession, openingRequest, requestInSession } from '../../core/session/client.ts';
import { ReplyDecoder } from '../../core/session/envelope.ts';
import type { OperationResult } from '../../core/raft/message.ts';
import { dateLeadOf, PARTED_MS, type Clock, type DeviceClock } from '../../shared/base/clock.ts';
import type { Failure, SessionResult } from '../../shared/base/results.ts';
import { isWorthTrying, NOT_HANDED_OVER, type Request } from './session.ts';

/** How long a tab keeps its ephemeral keys and locks without renewing its lease. A slow link gets longer. */
export const LEASE_TTL_MS = 10_000;
/** How often a tab renews its session. */
export const RENEW_MS = LEASE_TTL_MS / 4;
const RETRY_MS = 500;
/** After quiescence, a due renewal waits this long, so that the call that woke the room goes first. */
const AFTER_REST_MS = 100;
/**
 * The minimum lease duration, in round trips. It must cover two consecutive renewals, which take two round trips each,
 * and the pause between them.
 */
const TTL_ROUND_TRIPS = 10;
/** A tab with a longer round trip is refused a lease, which would keep its locks for too long after a crash. */
const MAX_ROUND_TRIP_MS = 8000;
/**
 * The timeout for opening the session, in round trips (but at least `RENEW_MS`). It must leave enough of the lease for
 * the first renewal.
 */
const OPEN_ROUND_TRIPS = 5;
/** The node relies on only this fraction of the lease's duration, to allow for clock drift between nodes. */
const CERTAIN_SHARE = 19 / 20;

const NOTHING = encodeTransaction([]);

/**
 * The period for which the lease is guaranteed (unrelated to Raft terms). It is given both as a duration and as a
 * device time, because the monotonic clock may stop while the device sleeps.
 */
export interface LeaseTerm {
  readonly leftMs: number;
  /** The end of the lease by the device's clock (`deviceNow`). */
  readonly endsAt: number;
}

interface Held {
  readonly session: ClientSession;
  readonly ttlMs: number;
  /**
   * The time until which the session is guaranteed to last. It is measured from when the request was sent, which is
   * before the cluster starts counting.
   */
  endsAt: number;
  /** Cancels the next renewal. Null: a renewal is in flight. */
  cancel: (() => void) | null;
}

type Done = (result: SessionResult) => void;

/** Records that the lease lasts at least `lastsMs` from the moment at which `Lease.startTerm` was called. */
export type ConfirmTerm = (lastsMs: number) => void;

/**
 * Manages the session that owns this tab's ephemeral keys and locks, which are released when the session ends. The node
 * keeps renewing the session while it owns any.
 */
export class Lease {
  /** Called when the lease opens, and after each renewal. */
  onTerm: (term: LeaseTerm, session: number) => void = () => undefined;
  readonly #replies = new ReplyDecoder();
  #held: Held | null = null;
  /** The lease stays open until this time, even if it owns nothing. */
  #wantedUntil = 0;
  #isOpening = false;
  /** The callback of `renewNow`. It is called once, after the next renewal or when the lease ends. */
  #onRenewed: (() => void) | null = null;
  /** The callers that wait for a session, each with the function that cancels its timeout. */
  readonly #waiting = new Map<Done, () => void>();

  constructor(
    private readonly clock: Clock & Partial<DeviceClock>,
    private readonly request: Request,
    private readonly deps: {
      /** Whether the session owns anything. */
      isUsed(id: number): boolean;
      /** Called when the node gives up the session, which has expired or may do so at any moment. */
      onEnd(id: number): void;
      roundTripMs(): number;
      /** Like `roundTripMs`, but ignores links that have too few ping samples for a reliable estimate. */
      provenRoundTripMs(): number;
    },
  ) {}

  /** The session's id. Null: there is none. */
  get id(): number | null {
    return this.#held?.session.id ?? null;
  }

  /**
   * The time to live of the current lease or, if there is none, of a lease opened now. It is much longer than a write
   * from this tab takes, so it also serves as a timeout.
   */
  get ttlMs(): number {
    return this.#held?.ttlMs ?? leaseTtlOf(this.deps.roundTripMs());
  }

  /**
   * Passes the session's id to `done`, opening a session first if necessary. Fails after `timeoutMs`. The lease is
   * renewed for at least that long even if it owns nothing, so that the caller has time to use it.
   */
  open(timeoutMs: number, done: Done): void {
    const { id } = this;
    this.#wantedUntil = Math.max(this.#wantedUntil, this.clock.now() + timeoutMs + this.ttlMs);
    if (id !== null) {
      done({ outcome: 'ok', session: id });
      return;
    }
    const waiting: Done = (result) => done(result);
    const cancel = this.clock.after(timeoutMs, () => {
      this.#waiting.delete(waiting);
      done(NOT_HANDED_OVER);
    });
    this.#waiting.set(waiting, cancel);
    this.#open();
  }

  /**
   * Ends the lease because its session has expired in the replicated state. The local deadline normally passes first,
   * unless this device has slept.
   */
  onExpired(): void {
    if (this.#held !== null) this.#end(this.#held);
  }

  /** Stops renewing the session. Its keys and locks are released when it expires. */
  close(): void {
    this.#held?.cancel?.();
    this.#held = null;
  }

  /**
   * Renews the lease now, unless a renewal is in flight. Calls `done` once a renewal succeeds or there is no lease.
   * Only the most recent caller's `done` is called.
   */
  renewNow(done: () => void): void {
    const held = this.#held;
    this.#onRenewed = done;
    if (held === null) this.#reportRenewed();
    else if (held.cancel !== null) this.#renew(held);
  }

  /**
   * Suspends renewals until `wake`. Meanwhile, the quiescent room's pings extend the lease. Do not call this while a
   * renewal is in flight.
   */
  quiesce(): void {
    this.#held?.cancel?.();
  }

  wake(): void {
    const held = this.#held;
    if (held !== null) this.#renewIn(held, Math.max(AFTER_REST_MS, this.#dueInMs(held)));
  }

  /**
   * The time until the next renewal. Like the lease term, it is measured from the last request, so that a slow response
   * does not also delay the renewal.
   */
  #dueInMs({ endsAt, ttlMs }: Held): number {
    const requestedAt = endsAt - CERTAIN_SHARE * ttlMs;
    return Math.max(0, requestedAt + RENEW_MS - this.clock.now());
  }

  /** Opens the lease's session. Retrying is safe, because an unused duplicate simply expires. */
  #open(): void {
    if (this.#isOpening) return;
    const roundTripMs = this.deps.roundTripMs();
    if (this.deps.provenRoundTripMs() > MAX_ROUND_TRIP_MS) {
      this.#respond(tooSlow(roundTripMs));
      return;
    }
    this.#isOpening = true;
    if (roundTripMs > MAX_ROUND_TRIP_MS) {
      // Try again after more pings, which will show whether the link is really slow or has only stalled.
      this.clock.after(RETRY_MS, () => {
        this.#isOpening = false;
        if (this.#waiting.size > 0) this.#open();
      });
      return;
    }
    const { ttlMs } = this;
    const confirm = this.startTerm();
    this.request(openingRequest(ttlMs), Math.max(RENEW_MS, OPEN_ROUND_TRIPS * roundTripMs), (result) => {
      this.#isOpening = false;
      const failure = this.#opened(result, ttlMs, confirm);
      const { id } = this;
      if (id !== null) this.#respond({ outcome: 'ok', session: id });
      else if (failure !== null && !isWorthTrying(result)) this.#respond(failure);
      // Retry after a transient failure, or if the new lease has already run out because the tab was frozen.
      else if (this.#waiting.size > 0) this.#open();
    });
  }

  #opened(result: OperationResult, ttlMs: number, confirm: ConfirmTerm): Failure | null {
    // Report even an unknown outcome as `failed`. If a session was opened, it owns nothing and has no effect.
    if (result.outcome !== 'ok') return { ...result, outcome: 'failed' };
    const reply = this.#replies.decode(result.value);
    if (reply.kind !== 'opened') {
      const reason = reply.kind === 'malformed' ? reply.reason : 'no session was opened';
      return { outcome: 'failed', code: 'overloaded', reason: `The cluster refused: ${reason}.` };
    }
    const session = new ClientSession(reply.session);
    const held: Held = { session, ttlMs, endsAt: 0, cancel: null };
    this.#held = held;
    confirm(ttlMs);
    this.#renewIn(held, this.#dueInMs(held));
    return null;
  }

  #respond(result: SessionResult): void {
    const waiting = [...this.#waiting];
    this.#waiting.clear();
    for (const [done, cancel] of waiting) {
      cancel();
      done(result);
    }
  }

  /** The current time on the clock that `LeaseTerm.endsAt` uses. */
  date(): number {
    return this.clock.deviceNow?.() ?? this.clock.now();
  }

  /**
   * Records the start time of a lease term. Call it before sending a request that extends the lease, and call the
   * returned function on success. If the device may have slept in between, the term is not reported to the page.
   */
  startTerm(): ConfirmTerm {
    const askedAt = this.clock.now();
    const askedOn = this.date();
    const leadMs = dateLeadOf(this.clock);
    return (lastsMs) => {
      const held = this.#held;
      if (held === null) return;
      held.endsAt = askedAt + CERTAIN_SHARE * lastsMs;
      const leftMs = this.#leftMs(held);
      if (leftMs <= 0 || Math.abs(dateLeadOf(this.clock) - leadMs) > PARTED_MS) return;
      this.onTerm({ leftMs, endsAt: askedOn + CERTAIN_SHARE * lastsMs }, held.session.id);
    };
  }

  #leftMs({ endsAt }: Held): number {
    return endsAt - this.clock.now();
  }

  #renewIn(held: Held, delayMs: number): void {
    const leftMs = this.#leftMs(held);
    if (leftMs <= 0) this.#end(held);
    else held.cancel = this.clock.after(Math.min(delayMs, leftMs), () => this.#renew(held));
  }

  #renew(held: Held): void {
    const { session } = held;
    held.cancel?.();
    held.cancel = null;
    const confirm = this.startTerm();
    const leftMs = this.#leftMs(held);
    if (leftMs <= 0 || (this.clock.now() > this.#wantedUntil && !this.deps.isUsed(session.id))) {
      this.#end(held);
      return;
    }
    const place = session.begin();
    this.request(requestInSession(place, NOTHING), leftMs, (result) => {
      session.end(place);
      if (this.#held !== held) return;
      const reply = result.outcome === 'ok' ? this.#replies.decode(result.value) : null;
      if (reply !== null && reply.kind !== 'done') {
        this.#end(held);
        return;
      }
      if (reply !== null) confirm(held.ttlMs);
      this.#renewIn(held, reply === null ? RETRY_MS : this.#dueInMs(held));
      if (reply !== null) this.#reportRenewed();
    });
  }

  #end(held: Held): void {
    this.close();
    this.deps.onEnd(held.session.id);
    this.#reportRenewed();
  }

  #reportRenewed(): void {
    const done = this.#onRenewed;
    this.#onRenewed = null;
    done?.();
  }
}

export function leaseTtlOf(roundTripMs: number): number {
  return Math.max(LEASE_TTL_MS, Math.ceil(TTL_ROUND_TRIPS * roundTripMs));
}

function tooSlow(roundTripMs: number): Failure {
  const seconds = (roundTripMs / 1000).toFixed(1);
  const reason = `This tab’s round trip to the cluster takes ${seconds} s. Locks, presences and ephemeral keys need one below ${MAX_ROUND_TRIP_MS / 1000} s.`;
  return { outcome: 'failed', code: 'too-slow', reason };
}
