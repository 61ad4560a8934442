import type { Clock } from '../../../../shared/base/clock.ts';
import type { ChannelPacket } from '../../topics/channel-packet.ts';

/**
 * Limits on the channel values that wait for the mirror to catch up. Beyond them, the oldest values are dropped, which
 * is acceptable because channels do not guarantee delivery.
 */
const MAX_HELD_VALUES = 1024;
const MAX_HOLD_MS = 10_000;
/** How often to poll for the mirror's revision. A watch does not report new revisions unless its keys change. */
const POLL_MS = 50;

interface ChannelGateDeps {
  readonly clock: Clock;
  /** Returns the current cluster's id, which recovery can change. Revisions are comparable only within one cluster. */
  clusterId(): string;
  /** Asks the mirror to advance to `revision`. The result is reported through `ChannelGate.onMirror`. */
  requestRevision(revision: number): void;
  /** Sends the value to the guests whose grants are valid in the mirror. */
  forward(packet: ChannelPacket): void;
}

/**
 * Prevents a revoked guest from receiving channel values from a sender that already knew of the revocation
 * (docs/decisions/guests.md). Each value is held until this member's mirror of the invitations is as recent as the
 * sender's.
 */
export class ChannelGate {
  #mirrorRevision = 0;
  /** The mirror's revision when the invitations last changed. */
  #changedRevision = 0;
  /** The latest revocation that this tab has committed, or null once the mirror has caught up with it. */
  #revocation: { readonly clusterId: string; readonly revision: number } | null = null;
  #held: { readonly packet: ChannelPacket; readonly until: number }[] = [];
  #isPolling = false;

  constructor(private readonly deps: ChannelGateDeps) {}

  /** Returns the revision up to which this tab knows of all revocations. */
  grantsRevision(): number {
    const own = this.#revocation;
    const isPending = own !== null && own.clusterId === this.deps.clusterId();
    return isPending ? own.revision : this.#changedRevision;
  }

  /** Records this tab's own revocation or update, because the call can resolve before the local replica has applied it. */
  onRevoked(revision: number): void {
    if (revision > Math.max(this.#mirrorRevision, this.grantsRevision()))
      this.#revocation = { clusterId: this.deps.clusterId(), revision };
  }

  onMirror(revision: number, hasChanged: boolean): void {
    this.#mirrorRevision = revision;
    const hasCaughtUp = this.#revocation !== null && this.#revocation.revision <= revision;
    if (hasCaughtUp) this.#revocation = null;
    if (hasChanged || hasCaughtUp) this.#changedRevision = revision;
    const ready = this.#held.filter(({ packet }) => this.#isReady(packet));
    this.#held = this.#held.filter(({ packet }) => !this.#isReady(packet));
    for (const { packet } of ready) this.#forward(packet);
  }

  /**
   * Forwards a value, or holds it until the mirror catches up. Each sender's values stay in order, because its revision
   * never decreases.
   */
  add(packet: ChannelPacket): void {
    if (this.#isReady(packet)) {
      this.#forward(packet);
      return;
    }
    this.#held.push({ packet, until: this.deps.clock.now() + MAX_HOLD_MS });
    if (this.#held.length > MAX_HELD_VALUES) this.#held.shift();
    if (!this.#isPolling) this.#poll();
  }

  #isReady({ grantsRevision = 0 }: ChannelPacket): boolean {
    return grantsRevision <= this.#mirrorRevision;
  }

  /** Strips `grantsRevision`, because guests must not learn when other invitations change. */
  #forward(packet: ChannelPacket): void {
    this.deps.forward({ ...packet, grantsRevision: undefined });
  }

  #poll(): void {
    const { clock } = this.deps;
    this.#held = this.#held.filter(({ until }) => until > clock.now());
    this.#isPolling = this.#held.length > 0;
    if (!this.#isPolling) return;
    this.deps.requestRevision(this.#mirrorRevision + 1);
    clock.after(POLL_MS, () => this.#poll());
  }
}
