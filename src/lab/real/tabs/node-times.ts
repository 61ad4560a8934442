import type { MemberId } from '../../../core/common/ids.ts';
import { CommonTime } from '../../../instruments/trace/merging/common-time.ts';
import { countOf, runOf, type TraceEvent } from '../../../instruments/trace/events/event.ts';
import { ClockLead } from '../../../instruments/trace/merging/clock-offset.ts';
import type { Offset } from '../../../instruments/trace/merging/offsets.ts';

/**
 * How many clock offsets are kept per node. The offset changes when a device sleeps, and older offsets are needed only
 * for messages that were sent before a recent sleep.
 */
const MAX_STRETCHES = 8;

/** The timing of one poll. `askedAt` and `heardAt` are on this page's clock. */
export interface TimesAnswer {
  readonly askedAt: number;
  readonly heardAt: number;
  /** The node's clock when it responded. Null if tracing is off, so that there are no events. */
  readonly now: number | null;
}

/** The clock of one run of a node. */
interface Clock {
  readonly run: number;
  /** Bounds on how far the node's clock is ahead of this page's. */
  readonly lead: ClockLead;
  readonly stretches: Offset[];
}

/** Converts all nodes' timestamps to page time. Each poll's round trip bounds the node's current clock offset. */
export class NodeTimes {
  readonly #clocks = new Map<MemberId, Clock>();
  readonly #common = new CommonTime();

  /** Converts the timestamps of one node's new events to page time. */
  take(node: MemberId, events: readonly TraceEvent[], response: TimesAnswer): TraceEvent[] {
    const last = events.at(-1);
    const { now } = response;
    if (last === undefined || now === null) return [];
    this.#learn(node, events, last, { ...response, now });
    this.#common.use([...this.#clocks.values()].flatMap(({ stretches }) => stretches));
    return events.map((event) => {
      const { time, sentAt } = this.#common.place(event);
      if (event.kind === 'receive') return { ...event, time, sentAt };
      return time === event.time ? event : { ...event, time };
    });
  }

  /** How far the node's clock is currently ahead of page time, or 0 if that is unknown. */
  offsetOf(node: MemberId): number {
    return this.#clocks.get(node)?.stretches.at(-1)?.offsetMs ?? 0;
  }

  /** Discards the clock of a disconnected node. */
  forget(node: MemberId): void {
    this.#clocks.delete(node);
  }

  #learn(
    node: MemberId,
    events: readonly TraceEvent[],
    last: TraceEvent,
    response: TimesAnswer & { readonly now: number },
  ): void {
    const run = runOf(last.seq);
    let clock = this.#clocks.get(node);
    if (clock?.run !== run) this.#clocks.set(node, (clock = { run, lead: new ClockLead(), stretches: [] }));
    const { lead, stretches } = clock;
    const { askedAt, heardAt, now } = response;
    // The extra millisecond allows for the resolution of the page's clock.
    const isSame = lead.learn(now - heardAt - 1, now - askedAt);
    const before = isSame ? stretches.pop() : undefined;
    const offsetMs = this.#offsetWithin(lead, before?.offsetMs ?? 0);
    const first = events.find(({ kind }) => !isSame && kind === 'gap') ?? events[0] ?? last;
    const from = before?.from ?? (stretches.length === 0 ? 1 : countOf(first.seq));
    stretches.push({ node, run, from, since: before?.since ?? first.time, offsetMs, uncertaintyMs: 0 });
    if (stretches.length > MAX_STRETCHES) stretches.shift();
  }

  /**
   * Picks a clock offset within the bounds, preferring zero or one that is already in use. Tabs on one device have
   * nearly the same clock, so sharing an offset preserves the message latencies that they measured.
   */
  #offsetWithin({ least, most }: ClockLead, current: number): number {
    const others = [...this.#clocks.values()].map(({ stretches }) => stretches.at(-1)?.offsetMs ?? 0);
    const shared = [0, current, ...others].find((offsetMs) => offsetMs >= least && offsetMs <= most);
    return shared ?? (least + most) / 2;
  }
}
