import type { MemberId } from '../../../core/common/ids.ts';
import { RUN_LENGTH, type TraceEvent } from '../events/event.ts';
import { firstAt } from '../../../shared/base/first-at.ts';
import { SIGN_MS, type Offset } from './offsets.ts';

/**
 * The maximum correction that moves an event after its cause. Clock offsets are estimates, so a message may appear to
 * arrive just before it was sent. A larger error means that an offset has changed or a clock is broken. It is not
 * corrected this way, so that one broken clock cannot distort the times of other nodes.
 */
const MAX_MOVED_MS = 1000;
const MAX_MOVED_SENDS = 10_000;

type Place = Pick<TraceEvent, 'node' | 'seq' | 'time'>;

/** An event's time on the common clock. For a `receive` event, `sentAt` is when the message was sent. */
export interface EventTimes {
  readonly time: number;
  readonly sentAt: number | null;
}

interface Stretch {
  readonly seq: number;
  /** The time of the first event to which this offset applies, by the node's own clock. */
  readonly since: number;
  readonly offsetMs: number;
}

interface Node {
  /** The periods in which the node's clock offset was constant, sorted by the `seq` of their first events. */
  stretches: Stretch[];
  /** The time of the node's last event: `ownTime` by its own clock, and `time` by the reference clock. */
  ownTime: number;
  time: number;
}

/** Converts the times of events to the reference clock, so that no effect comes before its cause. */
export class CommonTime {
  readonly #nodes = new Map<MemberId, Node>();
  /** The adjusted times of `send` events that were moved later, by node and `seq`. */
  readonly #movedSends = new Map<string, number>();

  constructor(offsets: readonly Offset[] = []) {
    this.use(offsets);
  }

  /** Replaces the clock offset estimates. An offset smaller than its uncertainty is treated as zero. */
  use(offsets: readonly Offset[]): void {
    const stretches = new Map<MemberId, Stretch[]>();
    for (const { node, run, from, since, offsetMs, uncertaintyMs } of offsets) {
      const seq = run * RUN_LENGTH + from;
      const isKnown = Math.abs(offsetMs) > (uncertaintyMs ?? 0);
      const own = stretches.get(node) ?? [];
      own.push({ seq, since, offsetMs: isKnown ? offsetMs : 0 });
      stretches.set(node, own);
    }
    for (const [id, own] of stretches) {
      this.#node(id).stretches = own.sort((a, b) => a.seq - b.seq);
    }
  }

  /** Converts an event's time by its node's offset alone, without the causality corrections of `place`. */
  of({ node, seq, time }: Place): number {
    const known = this.#nodes.get(node);
    return known === undefined ? time : time - offsetAt(known.stretches, seq);
  }

  /** Converts an event's time, and moves it after its causes if necessary. Call once per event, in causal order. */
  place(event: TraceEvent): EventTimes {
    const node = this.#node(event.node);
    let time = this.of(event);
    let sentAt: number | null = null;
    if (event.kind === 'receive' && event.sent !== null && event.sentAt !== null) {
      sentAt = this.#sentAt(event.from, event.sent, event.sentAt);
      if (sentAt > time) time = this.#leap(node, event, sentAt - time) ?? time;
      if (this.#nodes.has(event.from)) time = moved(time, sentAt);
      // Even if the sender's clock is unknown or wrong, never show a message as arriving before it was sent.
      sentAt = Math.min(sentAt, time);
    }
    if (event.time >= node.ownTime) time = moved(time, node.time);
    if (event.kind === 'send' && time > this.of(event)) this.#noteMoved(event, time);
    node.ownTime = event.time;
    node.time = time;
    return { time, sentAt };
  }

  #node(id: MemberId): Node {
    let node = this.#nodes.get(id);
    if (node === undefined) {
      node = { stretches: [], ownTime: Number.NEGATIVE_INFINITY, time: Number.NEGATIVE_INFINITY };
      this.#nodes.set(id, node);
    }
    return node;
  }

  #sentAt(from: MemberId, sent: number, sentAt: number): number {
    const time = this.of({ node: from, seq: sent, time: sentAt });
    return this.#movedSends.size === 0 ? time : (this.#movedSends.get(`${from}/${sent}`) ?? time);
  }

  /**
   * Handles a message that appears to arrive `earlyMs` before it was sent. The receiver's clock offset may have changed
   * earlier than estimated. If the next offset explains the error, this applies it from this event onwards and returns
   * the corrected time. Otherwise it returns null.
   */
  #leap({ stretches }: Node, { seq, time }: TraceEvent, earlyMs: number): number | null {
    const at = stretches.findIndex((stretch) => stretch.seq > seq);
    const next = stretches[at];
    if (next === undefined || (earlyMs <= MAX_MOVED_MS && next.since - time > SIGN_MS)) return null;
    const leapMs = offsetAt(stretches, seq) - next.offsetMs;
    if (leapMs < earlyMs) return null;
    stretches[at] = { ...next, seq, since: time };
    return time - next.offsetMs;
  }

  #noteMoved({ node, seq }: TraceEvent, time: number): void {
    const [oldest] = this.#movedSends.keys();
    if (oldest !== undefined && this.#movedSends.size >= MAX_MOVED_SENDS) this.#movedSends.delete(oldest);
    this.#movedSends.set(`${node}/${seq}`, time);
  }
}

function offsetAt(stretches: readonly Stretch[], seq: number): number {
  const at = stretches.length < 2 ? 0 : firstAt(stretches, (stretch) => stretch.seq, seq + 1) - 1;
  return stretches[Math.max(at, 0)]?.offsetMs ?? 0;
}

/** Returns the time of the cause if it is slightly later than `time`, and otherwise `time`. */
function moved(time: number, cause: number): number {
  return cause > time && cause - time <= MAX_MOVED_MS ? cause : time;
}
