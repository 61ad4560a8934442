import type { DeviceClock } from '../../../base/clock.ts';
import { MessageStream, TICK_MS } from '../protocol/message-stream.ts';
import type { ListeningMember, MemberSearch } from '../network/network.ts';
import type { GuestRequest, MemberMessage, Refusal } from '../protocol/messages.ts';

/** A further member is dialled if the last one has not responded within this time. */
const STAGGER_MS = 1500;
const MAX_ATTEMPTS = 3;
/** An older attempt holds no other one back. It stays open, because its member may only be slow. */
const HOPE_MS = 7000;
/** If the date moves this far between two ticks and the monotonic clock does not, the device has slept. */
const SLEPT_MS = 7000;
/** The pause before a member is dialled again doubles from the first to the second. While another one serves, it is longer. */
const RETRY_MS = [1000, 8000] as const;
const SERVED_FACTOR = 8;
/** A member that was lost after this long counts as having worked. */
const STABLE_MS = 10_000;
/** A guest moves to a member that it prefers only after a random part of this time. */
const REBALANCE_MS = 8000;

interface Candidate {
  readonly host: ListeningMember;
  /** The lowest is preferred. It is random, so the guests spread evenly. A member in this browser goes first. */
  readonly rank: number;
  /** It is dialled, or serves this guest. */
  line: MessageStream | null;
  /** When it was last dialled, lost, or first seen. */
  changedAt: number;
  failures: number;
  refusal: Refusal | null;
}

interface DialerDeps {
  readonly clock: DeviceClock;
  readonly hello: GuestRequest;
  /** From 0 to 1. */
  random(): number;
  search(onChange: () => void): MemberSearch;
  /** Another member serves this guest from now on. Resolves once that member has written the guest's presences. */
  onWelcome(welcome: Extract<MemberMessage, { type: 'welcome' }>): Promise<void>;
  /** The further messages of that member. */
  onMessage(message: MemberMessage): void;
  onRevoked(): void;
  /** Called after any change, and each second. */
  onChange(): void;
}

/** Keeps a guest connected to one member. It lets go of that one only once the next has welcomed the guest. */
export class Dialer {
  readonly search: MemberSearch;
  /** When the guest was last served, or has started. */
  aloneSince: number;
  readonly #candidates = new Map<string, Candidate>();
  #serving: Candidate | null = null;
  /**
   * The line to the former member, whose messages are ignored. That member deletes the guest's presences when the line closes.
   * So it stays open until the new member has written them.
   */
  #lingering: MessageStream | null = null;
  #cancelTick: () => void;
  #isClosed = false;
  /** The date minus the monotonic time, at the last tick. */
  #dateLeadMs: number;

  constructor(private readonly deps: DialerDeps) {
    const { clock } = deps;
    this.aloneSince = clock.now();
    this.#dateLeadMs = clock.deviceNow() - clock.now();
    this.search = deps.search(() => clock.soon(() => this.#review()));
    this.#cancelTick = clock.after(TICK_MS, () => this.#tick());
    clock.soon(() => this.#review());
  }

  /** Null: no member serves this guest. */
  get line(): MessageStream | null {
    return this.#serving?.line ?? null;
  }

  /** Why the members that are open do not serve this guest. */
  get refusals(): (Refusal | null)[] {
    return [...this.#candidates.values()].map(({ refusal }) => refusal);
  }

  /** A member is being dialled that has not failed before. */
  get isHopeful(): boolean {
    return this.#attempts.some(({ failures }) => failures === 0);
  }

  get #attempts(): Candidate[] {
    const now = this.deps.clock.now();
    return [...this.#candidates.values()].filter(
      (each) => each.line !== null && each !== this.#serving && now - each.changedAt < HOPE_MS,
    );
  }

  /** The page is unloaded or frozen, so the members need not wait for its silence. */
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

  #tick(): void {
    const { clock } = this.deps;
    const formerLeadMs = this.#dateLeadMs;
    this.#dateLeadMs = clock.deviceNow() - clock.now();
    this.#cancelTick = clock.after(TICK_MS, () => this.#tick());
    // The members have given this guest up meanwhile.
    if (this.#dateLeadMs - formerLeadMs > SLEPT_MS) this.hangUp();
    for (const { line } of this.#candidates.values()) line?.tick();
    this.#review();
  }

  #review(): void {
    if (this.#isClosed) return;
    const { hosts } = this.search;
    const now = this.deps.clock.now();
    // The server may list a member before this browser does. That member starts anew, and its old line stays meanwhile.
    for (const { id, isLocal } of hosts) {
      const known = this.#candidates.get(id);
      if (!isLocal || known?.host.isLocal !== false) continue;
      this.#candidates.delete(id);
      this.#candidates.set(`${id} by the server`, known);
    }
    for (const [id, { line }] of this.#candidates)
      if (line === null && !hosts.some((host) => host.id === id)) this.#candidates.delete(id);
    for (const host of hosts) {
      if (this.#candidates.has(host.id)) continue;
      const rank = this.deps.random() - (host.isLocal ? 1 : 0);
      this.#candidates.set(host.id, { host, rank, line: null, changedAt: now, failures: 0, refusal: null });
    }
    const all = [...this.#candidates.values()];
    const attempts = this.#attempts;
    if (attempts.length < MAX_ATTEMPTS && attempts.every(({ changedAt }) => now - changedAt >= STAGGER_MS)) {
      const due = all.filter((each) => each.line === null && now - each.changedAt >= this.#pauseOf(each));
      const [next] = due.sort((a, b) => a.failures - b.failures || a.rank - b.rank);
      if (next) this.#dial(next);
    }
    this.deps.onChange();
  }

  #pauseOf({ failures, rank }: Candidate): number {
    const retryMs = failures === 0 ? 0 : Math.min(RETRY_MS[0] * 2 ** (failures - 1), RETRY_MS[1]);
    if (this.#serving === null) return retryMs;
    if (rank >= this.#serving.rank) return Infinity;
    // The low digits of the rank are random, even for the best one.
    return retryMs * SERVED_FACTOR + TICK_MS + (Math.abs(rank * 1e9) % REBALANCE_MS);
  }

  #dial(candidate: Candidate): void {
    const { clock, hello } = this.deps;
    const wire = this.search.dial(candidate.host);
    wire.onPath = () => this.#review();
    candidate.changedAt = clock.now();
    const line: MessageStream = new MessageStream(wire, clock, {
      onMessage: (message) => {
        if (line === candidate.line) this.#onMessage(candidate, message as MemberMessage);
      },
      onEnd: () => {
        if (line === candidate.line) this.#onLost(candidate, null);
      },
    });
    candidate.line = line;
    line.send(hello);
  }

  #onMessage(candidate: Candidate, message: MemberMessage): void {
    if (message.type === 'refused') {
      if (message.reason === 'revoked') this.deps.onRevoked();
      else this.#onLost(candidate, message.reason);
      return;
    }
    if (message.type !== 'welcome') {
      this.deps.onMessage(message);
      return;
    }
    if (this.#serving !== null && this.#serving !== candidate) this.#retire(this.#serving);
    for (const other of this.#candidates.values()) if (other !== candidate) this.#drop(other);
    candidate.refusal = null;
    this.#serving = candidate;
    const former = this.#lingering;
    void this.deps.onWelcome(message).then(() => former?.close());
  }

  #onLost(candidate: Candidate, refusal: Refusal | null): void {
    const hasWorked = candidate === this.#serving && this.deps.clock.now() - candidate.changedAt > STABLE_MS;
    candidate.failures = hasWorked ? 1 : candidate.failures + 1;
    candidate.refusal = refusal;
    this.#drop(candidate);
    this.#review();
  }

  #retire(former: Candidate): void {
    this.#lingering?.close();
    this.#lingering = former.line;
    former.line = null;
    former.changedAt = this.deps.clock.now();
  }

  #dropAll(): void {
    this.#lingering?.close();
    for (const candidate of this.#candidates.values()) this.#drop(candidate);
  }

  #drop(candidate: Candidate): void {
    if (candidate.line === null) return;
    candidate.line.close();
    candidate.line = null;
    candidate.changedAt = this.deps.clock.now();
    if (candidate !== this.#serving) return;
    this.#serving = null;
    this.aloneSince = candidate.changedAt;
  }
}
