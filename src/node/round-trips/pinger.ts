import type { MemberId } from '../../core/common/ids.ts';
import type { PingMessage } from '../../core/message.ts';
import { MAX_ROUND_TRIP_MS } from '../../core/raft/pace.ts';
import type { Clock } from '../../shared/base/clock.ts';

export interface PingerOptions {
  readonly id: MemberId;
  readonly periodMs: number;
  /** A member that has been silent for longer counts as unreachable. */
  readonly silenceMs: number;
}

/** How many unanswered pings are tracked per member. Beyond that, the oldest one that no caller awaits is forgotten. */
const MAX_PINGS_IN_FLIGHT = 64;

/** The periodic ping is skipped if the member has sent other traffic within this fraction of the ping period. */
const RECENT = 0.75;
/** Even a member that sends other traffic is pinged once in this many periods, to measure the round trip. */
const MEASURED_PERIODS = 10;
/**
 * How many recent round trips are kept. Their minimum is the typical round trip, because retransmissions and busy
 * workers inflate single samples.
 */
const SAMPLES = 3;
/** A round trip that exceeds the typical one by more than this is measured again in the next period. */
const SURPRISE_MS = 100;
/**
 * A member normally sends something within this many periods. A message after a longer silence may mean that the
 * latency has jumped.
 */
const QUIET_PERIODS = 1.8;
/** A suspected latency jump is dismissed if no pong arrives within this multiple of the silence that suggested it. */
const RISE_SILENCES = 3;
/** A member stays reachable through a silence of this many round trips, if that is longer than `silenceMs`. */
const SILENT_ROUND_TRIPS = 12;

/** A node with more peers than this skips its periodic ping to any peer that has recently pinged it. */
const FEW_PEERS = 8;

interface Peer {
  /** When each ping in flight was sent, by nonce. */
  readonly sentAt: Map<number, number>;
  pingedAt: number;
  /** The last round trips, oldest first. */
  samples: number[];
  sampledAt: number;
  /**
   * A suspected latency jump, set when a long silence ends. `ms` is the suspected round-trip time. The suspicion ends
   * after `SAMPLES` pongs, or at the time `until` if no pong has arrived.
   */
  rise: { ms: number; until: number; pongs: number } | null;
  /**
   * When the last message arrived. Infinity if the member was reachable when the room became quiescent, so that it
   * stays reachable until the room wakes.
   */
  heardAt: number;
  /**
   * When the last message other than a ping or pong arrived. A recent one lets this node skip its periodic ping. Pings
   * and pongs are excluded so that two members do not suppress each other's pings, except that incoming pings do count
   * when there are more than `FEW_PEERS` peers.
   */
  talkedAt: number;
}

/**
 * Pings every linked member and measures round-trip times. Pings go through the fault proxy like Raft's messages, so an
 * injected partition also makes a member unreachable.
 */
export class Pinger {
  /** Called when a round trip may have changed. */
  onEstimate: () => void = () => undefined;
  readonly #peers = new Map<MemberId, Peer>();
  readonly #waiting = new Map<number, (roundTripMs: number) => void>();
  #cancel: () => void;
  #nextNonce = 1;

  constructor(
    private readonly options: PingerOptions,
    private readonly clock: Clock,
    private readonly send: (message: PingMessage) => void,
  ) {
    this.#cancel = this.#pingLater();
  }

  setLinks(linked: readonly MemberId[]): void {
    for (const id of this.#peers.keys()) if (!linked.includes(id)) this.#peers.delete(id);
    for (const id of linked) {
      if (this.#peers.has(id)) continue;
      // Count the member as just heard, because opening the link exchanged a hello in both directions.
      const now = this.clock.now();
      const peer: Peer = {
        sentAt: new Map(),
        pingedAt: now,
        samples: [],
        sampledAt: now,
        rise: null,
        heardAt: now,
        talkedAt: now,
      };
      this.#peers.set(id, peer);
      this.#ping(id, peer);
    }
  }

  /**
   * Records a message other than a ping or pong, which shows that the member is reachable. `receive` takes pings and
   * pongs.
   */
  heard(id: MemberId): void {
    const peer = this.#peers.get(id);
    if (peer === undefined) return;
    this.#hear(id, peer);
    peer.talkedAt = this.clock.now();
  }

  receive(message: PingMessage): void {
    const peer = this.#peers.get(message.from);
    // Look up the send time first, because `#hear` may send a new ping, which can evict this one from `sentAt`.
    const sentAt = peer?.sentAt.get(message.nonce);
    if (peer !== undefined) this.#hear(message.from, peer);
    if (message.type === 'ping') {
      if (peer !== undefined && this.#peers.size > FEW_PEERS) peer.talkedAt = this.clock.now();
      this.send({ type: 'pong', from: this.options.id, to: message.from, nonce: message.nonce });
      return;
    }
    if (peer === undefined || sentAt === undefined) return;
    peer.sentAt.delete(message.nonce);
    const roundTripMs = this.clock.now() - sentAt;
    this.#addSample(peer, roundTripMs);
    if (peer.rise !== null) {
      const pongs = peer.rise.pongs + 1;
      peer.rise =
        pongs === SAMPLES ? null : { ms: Math.min(peer.rise.ms, roundTripMs), until: Infinity, pongs };
    }
    this.#waiting.get(message.nonce)?.(roundTripMs);
    this.#waiting.delete(message.nonce);
    this.onEstimate();
  }

  /**
   * Records a round trip. Pongs delayed by the same stall arrive together with decreasing times, and count as one
   * sample.
   */
  #addSample(peer: Peer, roundTripMs: number): void {
    const now = this.clock.now();
    const gainMs = (peer.samples.at(-1) ?? 0) - roundTripMs;
    if (gainMs > SURPRISE_MS && now - peer.sampledAt < gainMs) peer.samples.pop();
    peer.samples = [...peer.samples.slice(1 - SAMPLES), roundTripMs];
    peer.sampledAt = now;
  }

  #hear(id: MemberId, peer: Peer): void {
    const silentMs = this.clock.now() - peer.heardAt;
    peer.heardAt = Math.max(peer.heardAt, this.clock.now());
    if (silentMs <= QUIET_PERIODS * this.options.periodMs) return;
    peer.rise = { ms: silentMs, until: peer.heardAt + RISE_SILENCES * silentMs, pongs: 0 };
    // Ping immediately, to distinguish a brief stall from a lasting rise in latency.
    this.#ping(id, peer);
    this.onEstimate();
  }

  /** Sends one ping and measures its round trip. Null: no response came in time, or there is no link. */
  async ping(id: MemberId, timeoutMs: number): Promise<number | null> {
    const peer = this.#peers.get(id);
    if (peer === undefined) return null;
    const nonce = this.#ping(id, peer);
    return new Promise((resolve) => {
      const cancel = this.clock.after(timeoutMs, () => {
        this.#waiting.delete(nonce);
        resolve(null);
      });
      this.#waiting.set(nonce, (roundTripMs) => {
        cancel();
        resolve(roundTripMs);
      });
    });
  }

  pingAll(): void {
    for (const [id, peer] of this.#peers) this.#ping(id, peer);
  }

  isReachable(id: MemberId): boolean {
    const heardAt = this.#peers.get(id)?.heardAt;
    const limitMs = Math.max(
      this.options.silenceMs,
      SILENT_ROUND_TRIPS * Math.min(this.typicalMs(id), MAX_ROUND_TRIP_MS),
    );
    return heardAt !== undefined && this.clock.now() - heardAt <= limitMs;
  }

  /** For how long a linked member has sent nothing. Null: there is no link. */
  silentMs(id: MemberId): number | null {
    const heardAt = this.#peers.get(id)?.heardAt;
    return heardAt === undefined ? null : Math.max(0, this.clock.now() - heardAt);
  }

  roundTripMs(id: MemberId): number | null {
    return this.#peers.get(id)?.samples.at(-1) ?? null;
  }

  /** The typical round trip. 0: none was measured. */
  typicalMs(id: MemberId): number {
    const samples = this.#peers.get(id)?.samples ?? [];
    return samples.length === 0 ? 0 : Math.min(...samples);
  }

  /** The typical round trip, or 0 until there are `SAMPLES` samples. With fewer, a single stall could distort it. */
  provenMs(id: MemberId): number {
    return this.#peers.get(id)?.samples.length === SAMPLES ? this.typicalMs(id) : 0;
  }

  /** A pessimistic round-trip time: the typical one, or that of a suspected latency jump (`rise`) if it is longer. */
  cautiousMs(id: MemberId): number {
    const rise = this.#peers.get(id)?.rise ?? null;
    return Math.max(this.typicalMs(id), rise !== null && this.clock.now() < rise.until ? rise.ms : 0);
  }

  /**
   * Stops the periodic pings until `wake`. Members that are reachable now stay so, because a quiescent room checks them
   * with its own occasional pings.
   */
  quiesce(): void {
    this.#cancel();
    for (const [id, peer] of this.#peers) if (this.isReachable(id)) peer.heardAt = Infinity;
  }

  wake(): void {
    this.#cancel = this.#pingLater();
    for (const peer of this.#peers.values()) peer.heardAt = Math.min(peer.heardAt, this.clock.now());
  }

  close(): void {
    this.#cancel();
    this.#peers.clear();
  }

  #pingLater(): () => void {
    return this.clock.after(this.options.periodMs, () => {
      this.#cancel = this.#pingLater();
      this.#pingSilentMembers();
    });
  }

  #pingSilentMembers(): void {
    const now = this.clock.now();
    const { periodMs } = this.options;
    for (const [id, peer] of this.#peers) {
      const { talkedAt, pingedAt, samples } = peer;
      const isHeard = now - talkedAt < RECENT * periodMs;
      const isInDoubt =
        (samples.at(-1) ?? 0) > (samples.length < SAMPLES ? 0 : this.typicalMs(id)) + SURPRISE_MS;
      if (!isHeard || isInDoubt || now - pingedAt >= MEASURED_PERIODS * periodMs) this.#ping(id, peer);
    }
  }

  #ping(id: MemberId, peer: Peer): number {
    const nonce = this.#nextNonce;
    this.#nextNonce += 1;
    this.#noteSent(peer, nonce);
    this.send({ type: 'ping', from: this.options.id, to: id, nonce });
    return nonce;
  }

  #noteSent(peer: Peer, nonce: number): void {
    const { sentAt } = peer;
    peer.pingedAt = this.clock.now();
    sentAt.set(nonce, peer.pingedAt);
    if (sentAt.size <= MAX_PINGS_IN_FLIGHT) return;
    // Never evict the ping just sent, because its caller is not registered in `#waiting` yet.
    const oldest = [...sentAt.keys()].find((sent) => sent !== nonce && !this.#waiting.has(sent));
    if (oldest !== undefined) sentAt.delete(oldest);
  }
}
