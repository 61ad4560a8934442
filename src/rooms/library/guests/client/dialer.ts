import { backoffMs } from '../../../../shared/base/backoff.ts';
import { momentOf, type DeviceClock, type Moment } from '../../../../shared/base/clock.ts';
import { isTooOld, RELEASE } from '../../../../shared/base/release.ts';
import { OpenObjects } from '../../seam/inspection.ts';
import type { ListeningMember, MemberSearch } from '../network/network.ts';
import { MessageStream, TICK_MS } from '../protocol/message-stream.ts';
import type {
  DataMessage,
  EarlyRequest,
  Hello,
  MemberMessage,
  RefusalReason,
  TopicDelivery,
  Welcome,
} from '../protocol/messages.ts';
import { isBetter, isSlow, mayBeBetter, type MeasuredMember } from './preference.ts';
import { ResponseMonitor } from './response-monitor.ts';

/** Another member is dialled if the previous one has not responded within this time. */
const STAGGER_MS = 1500;
const MAX_ATTEMPTS = 3;
/** An attempt older than this no longer blocks new ones. It stays open, because its member may just be slow. */
const ATTEMPT_MS = 7000;
/** The device is assumed to have slept if the wall clock gains this much on the monotonic clock between two ticks. */
const SLEPT_MS = 7000;
/** The pause before a member is dialled again doubles with each failure. */
const RETRY_MS = { first: 1000, most: 8000 };
/** Multiplies the retry delay while another member is serving the guest. */
const SERVED_FACTOR = 8;
/** A connection that lasted this long resets the member's backoff when it is lost. */
const STABLE_MS = 10_000;
/** The maximum random delay before moving to a preferred member, so that guests do not all move at once. */
const REBALANCE_MS = 8000;
/**
 * The delay before retrying a member that was no better than the serving one, since it may only have been busy. It
 * doubles each time.
 */
const RECONSIDER_MS = 30_000;
/**
 * The minimum timeout of the ping that tests the connection after a network change. If the admission by that member
 * took longer, its duration is used instead.
 */
const PROBE_MS = 1500;

/** A member that may serve this guest. */
interface Candidate extends MeasuredMember {
  readonly member: ListeningMember;
  /** The stream to the member while it is being dialled or is serving this guest, and null otherwise. */
  stream: MessageStream | null;
  /** The monotonic time at which the member was discovered, or last dialled or disconnected. */
  changedAt: number;
  /** The number of consecutive failed attempts. */
  failures: number;
  /** The number of times that this member admitted the guest but the guest chose another member. */
  rejections: number;
  /** The reason for this member's last refusal, or null if it gave none. */
  refusal: RefusalReason | null;
}

interface DialerDeps {
  readonly clock: DeviceClock;
  hello(): Omit<Hello, 'release' | 'connection'>;
  /** Returns a random number from 0 to 1. */
  random(): number;
  search(onChange: () => void): MemberSearch;
  /** Returns the requests to send right after the `hello`, without waiting for the `welcome`. */
  earlyRequests(): readonly EarlyRequest[];
  /**
   * Called when a new member starts serving this guest. `early` lists the requests already sent to that member. Must
   * resolve once the member has written the guest's presence entries.
   */
  onWelcome(welcome: Welcome, early: readonly EarlyRequest[], dialledOn: Moment): Promise<unknown>;
  /** Receives the serving member's messages after its `welcome`. */
  onMessage(message: DataMessage | TopicDelivery): void;
  /** Called while a long message is arriving. */
  onProgress(): void;
  onLockedOut(how: 'revoked' | 'removed'): void;
  /** Called after any change, and each second. */
  onChange(): void;
}

/** Keeps a guest connected to one member. When switching, it disconnects only after the next member has taken over. */
export class Dialer {
  readonly search: MemberSearch;
  readonly streams = new OpenObjects<MessageStream>((stream) => !stream.isClosed);
  /** The monotonic time at which the guest lost its serving member, or its start time if it has never had one. */
  aloneSince: number;
  /** The known members, keyed by member id. */
  readonly #candidates = new Map<string, Candidate>();
  /** The member that serves this guest, or null. Its stream is always set. */
  #serving: Candidate | null = null;
  /** Watches the serving member. Null if there is none. */
  #monitor: ResponseMonitor | null = null;
  /** The history id from the last `welcome`. Null until a member has served the guest. */
  #history: string | null = null;
  /** The invitation's terms from the last `welcome`, as JSON. */
  #terms: string | null = null;
  /**
   * The stream to the previous serving member, which may already be closed. Its incoming messages are ignored. Closing
   * it makes that member delete the guest's presence entries, so it stays open until the new member has rewritten them
   * and, unless the previous member was overdue, all queued messages have been sent.
   */
  #formerStream: MessageStream | null = null;
  /**
   * Numbers the connections. Accepting a `welcome` drops all other attempts, so the number of the serving connection
   * only increases.
   */
  #dials = 0;
  #cancelTick: () => void;
  #isClosed = false;
  /** How far the wall clock was ahead of the monotonic clock at the last check. It grows while the device sleeps. */
  #dateLeadMs: number;

  constructor(private readonly deps: DialerDeps) {
    const { clock } = deps;
    this.aloneSince = clock.now();
    this.#dateLeadMs = clock.deviceNow() - clock.now();
    this.search = deps.search(() => clock.soon(() => this.#review()));
    this.#cancelTick = clock.after(TICK_MS, () => this.#tick());
    clock.soon(() => this.#review());
  }

  /** The stream to the member that serves this guest, or null if there is none. */
  get stream(): MessageStream | null {
    return this.#serving?.stream ?? null;
  }

  /** The member that serves this guest, or null if there is none. */
  get serving(): MeasuredMember | null {
    return this.#serving;
  }

  get knowsMembers(): boolean {
    return this.#candidates.size > 0;
  }

  /** The reasons that the open members have given for not serving this guest. */
  get refusals(): RefusalReason[] {
    return [...this.#candidates.values()].flatMap(({ refusal }) => refusal ?? []);
  }

  /** True while the guest is dialling a member that has no recent failures. */
  get hasFreshAttempt(): boolean {
    return this.#attempts.some(({ failures }) => failures === 0);
  }

  /** Call this after sending a request that a user waits for, so that a silent member is replaced sooner. */
  onCall(): void {
    this.#monitor?.onCall();
  }

  /** Called when the serving member reports a new round-trip time to its cluster. */
  onClusterTrip(tripMs: number): void {
    const serving = this.#serving;
    if (serving === null) return;
    const wasSlow = isSlow(serving);
    serving.clusterTripMs = tripMs;
    if (wasSlow || !isSlow(serving)) return;
    // The serving member has become slow, so reconsider the members that were passed over. Restart their random delays,
    // so that guests do not all move at once.
    for (const other of this.#candidates.values()) {
      other.rejections = 0;
      if (other.stream === null) other.changedAt = this.deps.clock.now();
    }
  }

  /** Disconnects when the page is unloaded or frozen, so that members need not wait for a timeout. */
  hangUp(): void {
    this.#dropAll();
    this.deps.onChange();
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelTick();
    this.#dropAll();
    this.search.close();
  }

  /** The serving member, unless it is overdue. The guest then stays with it only until another one responds. */
  get #responsive(): Candidate | null {
    return this.#monitor?.isOverdue === true ? null : this.#serving;
  }

  /** The members that were dialled lately, and have not responded. */
  get #attempts(): Candidate[] {
    const now = this.deps.clock.now();
    return [...this.#candidates.values()].filter(
      (each) => each.stream !== null && each !== this.#serving && now - each.changedAt < ATTEMPT_MS,
    );
  }

  #tick(): void {
    this.#cancelTick = this.deps.clock.after(TICK_MS, () => this.#tick());
    this.#hangUpAfterSleep();
    for (const { stream } of this.#candidates.values()) stream?.tick();
    this.#review();
  }

  /**
   * If the device has slept, drops all connections and returns true. The members have already timed this guest out, and
   * their last messages may be hours old.
   */
  #hangUpAfterSleep(): boolean {
    const { clock } = this.deps;
    const formerLeadMs = this.#dateLeadMs;
    this.#dateLeadMs = clock.deviceNow() - clock.now();
    const hasSlept = this.#dateLeadMs - formerLeadMs > SLEPT_MS;
    if (hasSlept) this.hangUp();
    return hasSlept;
  }

  #review(): void {
    if (this.#isClosed) return;
    this.#updateCandidates();
    const next = this.#nextToDial();
    if (next !== undefined) this.#dial(next);
    this.deps.onChange();
  }

  #updateCandidates(): void {
    const { members } = this.search;
    const candidates = this.#candidates;
    // A member that the signaling server listed may later turn out to be in this browser. Move its candidate to another
    // key, so that its stream stays open while a new, local candidate is created below.
    for (const { id, isLocal } of members) {
      const known = candidates.get(id);
      if (known === undefined || known.member.isLocal || !isLocal) continue;
      candidates.delete(id);
      candidates.set(`${id} by the server`, known);
    }
    // Forget the members that are no longer listed, unless they have a stream: a direct connection keeps working
    // without the signaling server.
    for (const [id, { stream }] of candidates)
      if (stream === null && !members.some((member) => member.id === id)) candidates.delete(id);
    for (const member of members) {
      if (candidates.has(member.id)) continue;
      const rank = this.deps.random() - (member.isLocal ? 1 : 0);
      const changedAt = this.deps.clock.now();
      candidates.set(member.id, {
        member,
        rank,
        stream: null,
        changedAt,
        failures: 0,
        rejections: 0,
        refusal: null,
        admissionMs: 0,
        clusterTripMs: 0,
      });
    }
  }

  #nextToDial(): Candidate | undefined {
    const now = this.deps.clock.now();
    const attempts = this.#attempts;
    if (attempts.length >= MAX_ATTEMPTS || attempts.some(({ changedAt }) => now - changedAt < STAGGER_MS))
      return undefined;
    const isDue = (each: Candidate): boolean =>
      each.stream === null && now - each.changedAt >= this.#pauseOf(each);
    const due = [...this.#candidates.values()].filter(isDue);
    return due.sort((one, other) => one.failures - other.failures || one.rank - other.rank).at(0);
  }

  #pauseOf(candidate: Candidate): number {
    const { failures, rejections, rank } = candidate;
    const retryMs = failures === 0 ? 0 : backoffMs(RETRY_MS, failures - 1);
    if (this.#responsive === null) return retryMs;
    if (!mayBeBetter(candidate, this.#responsive)) return Infinity;
    // Use the low-order digits of the random rank as jitter. The rank itself is biased, because guests prefer low
    // ranks.
    const spreadMs = Math.abs(rank * 1e9) % REBALANCE_MS;
    const reconsiderMs = rejections === 0 ? 0 : RECONSIDER_MS * 2 ** (rejections - 1);
    return retryMs * SERVED_FACTOR + reconsiderMs + TICK_MS + spreadMs;
  }

  #dial(candidate: Candidate): void {
    const { clock } = this.deps;
    const wire = this.search.dial(candidate.member);
    const dialledOn = momentOf(clock);
    let early: readonly EarlyRequest[] = [];
    wire.onPath = () => this.#review();
    wire.onEarlyData = () => {
      // Send requests before the `welcome` only if no member is serving the guest. Otherwise, the watches would keep
      // advancing through the serving member, and these requests would be outdated.
      if (this.#serving === null) early = this.deps.earlyRequests();
      for (const request of early) stream.send(request);
    };
    wire.onDisturbed = () => {
      if (stream === this.stream) stream.probe(Math.max(PROBE_MS, candidate.admissionMs));
    };
    const stream: MessageStream = new MessageStream(wire, clock, {
      onMessage: (message) => {
        if (stream === candidate.stream)
          this.#onMessage(candidate, message as MemberMessage, early, dialledOn);
      },
      onProgress: () => this.deps.onProgress(),
      onPing: () => {
        if (stream === this.stream) this.#monitor?.onPing();
      },
      onHeard: () => {
        if (stream === this.stream) this.#monitor?.onHeard();
      },
      onEnd: () => {
        if (stream === candidate.stream) this.#onLost(candidate, null);
      },
    });
    candidate.stream = this.streams.add(stream);
    candidate.changedAt = clock.now();
    this.#dials += 1;
    stream.send({ ...this.deps.hello(), release: RELEASE, connection: this.#dials } satisfies Hello);
  }

  #onMessage(
    candidate: Candidate,
    message: MemberMessage,
    early: readonly EarlyRequest[],
    dialledOn: Moment,
  ): void {
    if (message.type === 'welcome' && !isSupported(message)) this.#onLost(candidate, 'version');
    else if (message.type === 'welcome') this.#onWelcome(candidate, message, early, dialledOn);
    else if (message.type !== 'refused') this.deps.onMessage(message);
    else if (message.reason === 'revoked') this.deps.onLockedOut(message.isRemoved ? 'removed' : 'revoked');
    else this.#onLost(candidate, message.reason);
  }

  #onWelcome(
    candidate: Candidate,
    welcome: Welcome,
    early: readonly EarlyRequest[],
    dialledOn: Moment,
  ): void {
    if (this.#hangUpAfterSleep()) return;
    // Check for a fork explicitly, because both of its sides may report the same history id.
    const isForked = welcome.problems.includes('forked');
    const mayDiffer = isForked || welcome.history !== this.#history;
    // Never switch to the other side of a fork while the serving member may still be alive.
    if (this.#serving !== null && mayDiffer) {
      this.#onLost(candidate, null);
      return;
    }
    candidate.admissionMs = this.deps.clock.now() - candidate.changedAt;
    candidate.clusterTripMs = welcome.roundTripMs;
    if (this.#responsive !== null && !isBetter(candidate, this.#responsive)) {
      candidate.rejections += 1;
      this.#drop(candidate);
      return;
    }
    this.#history = welcome.history;
    // An update of the invitation ends the connection. That is not a failure, so it must not increase the backoff.
    const terms = JSON.stringify(welcome.terms);
    if (this.#terms !== null && terms !== this.#terms) candidate.failures = 0;
    this.#terms = terms;
    if (this.#serving !== null && this.#serving !== candidate) this.#retire(this.#serving);
    for (const other of this.#candidates.values()) if (other !== candidate) this.#drop(other);
    candidate.refusal = null;
    const formerStream = this.#formerStream;
    // The queue to an overdue member may never drain.
    const drained = this.#responsive === null ? null : formerStream?.drained();
    this.#setServing(candidate);
    void Promise.all([this.deps.onWelcome(welcome, early, dialledOn), drained]).then(() =>
      formerStream?.close(),
    );
  }

  #setServing(candidate: Candidate | null): void {
    this.#serving = candidate;
    this.#monitor?.stopTimer();
    const deps = {
      clock: this.deps.clock,
      ping: () => this.stream?.ping(),
      onChange: () => this.#onOverdueChange(),
    };
    this.#monitor = candidate && new ResponseMonitor(deps, candidate.admissionMs);
  }

  /** Dials another member, or spares it the rest of the admission if the serving one has responded after all. */
  #onOverdueChange(): void {
    if (this.#responsive === null) this.#review();
    else for (const attempt of this.#attempts) this.#drop(attempt);
  }

  #onLost(candidate: Candidate, refusal: RefusalReason | null): void {
    const hasWorked = candidate === this.#serving && this.deps.clock.now() - candidate.changedAt > STABLE_MS;
    // An unanswered probe follows a network change, which is not the member's fault, so redial without a backoff.
    if (candidate.stream?.hasUnansweredProbe === true) candidate.failures = 0;
    else candidate.failures = hasWorked ? 1 : candidate.failures + 1;
    candidate.refusal = refusal;
    if (candidate === this.#serving && this.#responsive === null) this.#forgiveHedges();
    this.#drop(candidate);
    this.#review();
  }

  /** Resets the backoff of the members that were dialled in vain while the serving one was overdue. */
  #forgiveHedges(): void {
    const now = this.deps.clock.now();
    for (const other of this.#candidates.values())
      if (other !== this.#serving && now - other.changedAt < ATTEMPT_MS) other.failures = 0;
  }

  #retire(former: Candidate): void {
    this.#formerStream?.close();
    this.#formerStream = former.stream;
    former.stream = null;
    former.rejections += 1;
    if (this.#responsive === null) former.failures += 1;
    former.changedAt = this.deps.clock.now();
  }

  #dropAll(): void {
    this.#formerStream?.close();
    for (const candidate of this.#candidates.values()) this.#drop(candidate);
  }

  #drop(candidate: Candidate): void {
    if (candidate.stream === null) return;
    candidate.stream.close();
    candidate.stream = null;
    candidate.changedAt = this.deps.clock.now();
    if (candidate !== this.#serving) return;
    this.#setServing(null);
    this.aloneSince = candidate.changedAt;
  }
}

/** False if the member's release is too old, or its `welcome` lacks the `sighting`, as up to 0.8.0. */
function isSupported(welcome: Welcome): boolean {
  return !isTooOld(welcome.release) && Object.hasOwn(welcome, 'sighting');
}
