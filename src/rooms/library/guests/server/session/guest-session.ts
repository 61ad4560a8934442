import type { Budget } from '../../../../../shared/base/budget.ts';
import type { InvitationTerms } from '../../../api/types.ts';
import { CLOCK_TOPIC, timeResponseOf, type TimeQuestion } from '../../../topics/shared-clock.ts';
import type { ReadSince, SessionGrant } from '../../protocol/grants.ts';
import { TICK_MS, type MessageStream } from '../../protocol/message-stream.ts';
import {
  PROGRESS_TOPIC,
  ROUND_TRIP_TOPIC,
  type MemberMessage,
  type RefusalReason,
  type Refused,
} from '../../protocol/messages.ts';
import { Permit, type Want } from '../../protocol/rights.ts';
import { CallHandler } from './call-handler.ts';
import { ChannelHandler } from './channel-handler.ts';
import { ConnectionFence } from './connection-fence.ts';
import { PresenceHandler } from './presence-handler.ts';
import { ReadHandler } from './read-handler.ts';
import { readTerms, type GrantEnding } from './read-terms.ts';
import type { ParsedRequest } from './requests.ts';
import type { ServingMember } from './serving-member.ts';
import type { SessionContext } from './session-context.ts';
import { WatchHandler } from './watch-handler.ts';

const MAX_RUNNING_TASKS = 4;
/** Lossy messages are dropped while this many characters are queued for the guest. */
const MAX_LOSSY_CHARS = 32 * 1024;
/** The read that determines why a grant is invalid times out after this long plus `VERDICT_ROUND_TRIPS` round trips. */
const VERDICT_MS = 1500;
const VERDICT_ROUND_TRIPS = 2;
/** The smallest change in the member's round-trip time that is reported to the guest. */
const TRIP_CHANGE_MS = 250;

export type DismissalReason = RefusalReason | GrantEnding;

/** A guest tab whose grant was valid when it connected. */
export interface AdmittedGuest {
  readonly grant: SessionGrant;
  /** The invitation's terms at the grant's revision. */
  readonly terms: InvitationTerms;
  readonly readSince: ReadSince;
  /** The id returned by `tabOf`. */
  readonly tab: string;
  /** `Hello.connection`. */
  readonly connectionNumber: number;
}

export interface GuestConnection {
  readonly stream: MessageStream;
  /** The rate limit for the guest's requests. */
  readonly input: Budget;
  /** Called once, when the session stops serving. */
  onEnd(): void;
}

/** Serves one tab of an admitted guest. A request that violates the protocol throws, which ends the session. */
export class GuestSession<V> implements SessionContext<V> {
  readonly grant: SessionGrant;
  readonly tab: string;
  readonly connectionNumber: number;
  readonly permit: Permit;
  readonly channels: ChannelHandler<V>;
  readonly calls: CallHandler<V>;
  readonly #reads = new ReadHandler<V>(this);
  readonly #watches = new WatchHandler<V>(this);
  readonly #presence: PresenceHandler<V>;
  #waitingTasks: (() => Promise<void>)[] = [];
  #runningTasks = 0;
  /** True once the guest must receive no more data. The stream may stay open to tell the guest why. */
  #hasEnded = false;
  /** The round-trip time to the cluster that was last reported to the guest, initially in the `welcome`. */
  #reportedTripMs: number;

  constructor(
    readonly member: ServingMember<V>,
    guest: AdmittedGuest,
    readonly connection: GuestConnection,
  ) {
    this.grant = guest.grant;
    this.tab = guest.tab;
    this.connectionNumber = guest.connectionNumber;
    this.permit = new Permit(guest.terms, guest.tab, guest.readSince);
    this.#reportedTripMs = member.data.roundTripMs;
    this.#presence = new PresenceHandler(this, new ConnectionFence(guest.tab, guest.connectionNumber));
    this.channels = new ChannelHandler(this);
    this.calls = new CallHandler(this, guest.terms.actions.length > 0);
    member.data.deps.platform.clock.watchCounters?.(() =>
      this.#hasEnded ? null : { guestTasks: this.#runningTasks },
    );
  }

  get isBusy(): boolean {
    return this.#waitingTasks.length + this.#reads.waitingReads >= this.member.limits.guestRequests;
  }

  /** `isConfirmed` is true if a linearizable read has begun and succeeded since the guest made the request. */
  handle(request: ParsedRequest, isConfirmed = false): void {
    if (this.#hasEnded) return;
    switch (request.type) {
      case 'read':
        this.#reads.handle(request);
        return;
      case 'watch':
        this.#watches.open(request, isConfirmed);
        return;
      case 'feed':
        this.#watches.feed(request);
        return;
      case 'presence':
        this.#presence.handle(request);
        return;
      case 'channel':
        this.channels.fromGuest(request.body);
        return;
      case 'actions':
        this.calls.handle(request.body);
        if (request.body.wantsResponse) this.#reportProgress();
        return;
      case 'clock':
        this.#tellTime(request.body);
    }
  }

  charge(cost: number): void {
    this.connection.input.charge(cost);
  }

  authorize(id: number, wants: readonly Want[]): boolean {
    for (const want of wants) {
      const refusal = this.permit.refusal(want);
      if (refusal === null) continue;
      this.enqueue(() => this.send({ type: 'failed', id, code: 'forbidden', message: refusal.message }));
      return false;
    }
    return true;
  }

  async send(message: MemberMessage): Promise<void> {
    await this.confirmGrant();
    if (this.#hasEnded) return;
    this.connection.stream.send(message);
    await this.drained();
  }

  sendLossy(message: MemberMessage): void {
    const { stream } = this.connection;
    if (stream.queuedChars < MAX_LOSSY_CHARS) stream.send(message);
  }

  drained(): Promise<void> {
    return this.connection.stream.drained();
  }

  enqueue(task: () => Promise<void>): void {
    this.#waitingTasks.push(task);
    if (this.#runningTasks < MAX_RUNNING_TASKS) void this.#runTasks();
  }

  async confirmGrant(): Promise<void> {
    const holds = await this.member.confirmer.confirm(this.grant);
    if (holds || this.#hasEnded) return;
    this.#stopServing();
    const timeoutMs = VERDICT_MS + VERDICT_ROUND_TRIPS * this.member.data.roundTripMs;
    // Find the reason with a linearizable read, because the replica may only be stale or its node stopped. If no reason
    // is found, as after an update of the invitation, the guest reconnects.
    const terms = await readTerms(this.member, this.grant, timeoutMs).catch(() => null);
    this.end(typeof terms === 'string' ? terms : undefined);
  }

  tick(): void {
    this.connection.stream.tick();
    this.#watches.tick();
    this.#reportRoundTrip();
    if (this.#runningTasks > 0) this.#reportProgress();
  }

  /** Tells the guest that this member's transfers are advancing, which extends the default timeouts of its calls. */
  #reportProgress(): void {
    const { progress, deps } = this.member.data;
    if (deps.platform.clock.now() - progress.advancedAt < TICK_MS)
      this.sendLossy({ type: 'topic', topic: PROGRESS_TOPIC, body: null });
  }

  /** Reports a significant change in the round-trip time, so that the guest can leave a slow member. */
  #reportRoundTrip(): void {
    const { roundTripMs } = this.member.data;
    if (Math.abs(roundTripMs - this.#reportedTripMs) < TRIP_CHANGE_MS) return;
    this.#reportedTripMs = roundTripMs;
    void this.send({ type: 'topic', topic: ROUND_TRIP_TOPIC, body: roundTripMs });
  }

  end(reason?: DismissalReason): void {
    hangUp(this.connection.stream, reason);
    this.#stopServing();
  }

  /** Ends the session because its tab has connected to this member again. */
  endAsReplaced(): void {
    hangUp(this.connection.stream);
    this.#stopServing(true);
  }

  #stopServing(mayReturn = this.connection.stream.wire.wasCut): void {
    if (this.#hasEnded) return;
    const { connection } = this;
    this.#hasEnded = true;
    this.#waitingTasks = [];
    this.#watches.close();
    this.#presence.close(mayReturn);
    connection.onEnd();
  }

  async #runTasks(): Promise<void> {
    this.#runningTasks += 1;
    for (let task = this.#waitingTasks.shift(); task !== undefined; task = this.#waitingTasks.shift()) {
      await task().catch(() => {
        if (!this.#hasEnded) this.end('no-quorum');
      });
      // Resume reading requests, in case the stream was paused because too many tasks were queued.
      this.connection.stream.resume();
    }
    this.#runningTasks -= 1;
  }

  #tellTime(question: TimeQuestion): void {
    const { sharedClock } = this.member;
    if (!sharedClock.isSure) return;
    this.sendLossy({
      type: 'topic',
      topic: CLOCK_TOPIC,
      body: timeResponseOf(question, sharedClock.estimate()),
    });
  }
}

/** Closes a guest's stream. Without a reason, the guest treats this as a lost connection. */
export function hangUp(stream: MessageStream, reason?: DismissalReason): void {
  if (reason === undefined) stream.close();
  // Send a removal as `revoked`, the only reason that a guest treats as final.
  else if (reason === 'removed')
    stream.close({ type: 'refused', reason: 'revoked', isRemoved: true } satisfies Refused);
  else stream.close({ type: 'refused', reason } satisfies Refused);
}
