import type { MemberId } from '../../../core/common/ids.ts';
import { CommonTime } from '../../../trace/merging/common-time.ts';
import { countOf, runOf, type TraceEvent } from '../../../trace/events/event.ts';
import { ClockLead } from '../../../trace/merging/clock-offset.ts';
import type { Offset } from '../../../trace/merging/offsets.ts';

/** Pages of earlier releases do not tell their node's time. But a node with others records something this often. */
const SILENCE_MS = 1000;
/** Messages that are still under way may come from before a sleep, but not from before many. */
const MAX_STRETCHES = 8;

/** One answer of a node to this page. The first two times are by this page's clock. */
export interface TimesAnswer {
  /** Null: unknown. */
  readonly askedAt: number | null;
  readonly heardAt: number;
  /** By the node's clock, when it answered. Null: it did not tell. */
  readonly now: number | null;
}

/** The clock of one run of a node. */
interface Clock {
  readonly run: number;
  /** How far it is ahead of this page's clock. */
  readonly lead: ClockLead;
  readonly stretches: Offset[];
}

/**
 * Converts the times of all nodes to this page's time. Each question of the page and its answer tell how far the node's
 * clock is ahead at this moment.
 */
export class NodeTimes {
  readonly #clocks = new Map<MemberId, Clock>();
  readonly #common = new CommonTime();

  /** The new events of one node, in the page's time. */
  take(node: MemberId, events: readonly TraceEvent[], response: TimesAnswer): TraceEvent[] {
    const last = events.at(-1);
    if (last === undefined) return [];
    this.#learn(node, events, last, response);
    this.#common.use([...this.#clocks.values()].flatMap(({ stretches }) => stretches));
    return events.map((event) => {
      const { time, sentAt } = this.#common.place(event);
      if (event.kind === 'receive') return { ...event, time, sentAt };
      return time === event.time ? event : { ...event, time };
    });
  }

  /** Nothing will come from this node for now. */
  forget(node: MemberId): void {
    this.#clocks.delete(node);
  }

  #learn(node: MemberId, events: readonly TraceEvent[], last: TraceEvent, response: TimesAnswer): void {
    const run = runOf(last.seq);
    let clock = this.#clocks.get(node);
    if (clock?.run !== run) this.#clocks.set(node, (clock = { run, lead: new ClockLead(), stretches: [] }));
    const { lead, stretches } = clock;
    const { askedAt, heardAt, now } = response;
    const isKnown = now !== null && askedAt !== null;
    const [earliest, itsTime] = isKnown ? [askedAt, now] : [heardAt - SILENCE_MS, last.time];
    // The page's clock shows whole milliseconds.
    const isSame = lead.learn(itsTime - heardAt - 1, itsTime - earliest);
    const before = isSame ? stretches.pop() : undefined;
    const offsetMs = this.#offsetWithin(lead, before?.offsetMs ?? 0);
    const first = events.find(({ kind }) => !isSame && kind === 'gap') ?? events[0] ?? last;
    const from = before?.from ?? (stretches.length === 0 ? 1 : countOf(first.seq));
    stretches.push({ node, run, from, since: before?.since ?? first.time, offsetMs, uncertaintyMs: 0 });
    if (stretches.length > MAX_STRETCHES) stretches.shift();
  }

  /**
   * The tabs of one device have nearly the same clock. So the nodes share an offset where they can: then the messages
   * between them take as long in the picture as by their own clocks.
   */
  #offsetWithin({ least, most }: ClockLead, current: number): number {
    const others = [...this.#clocks.values()].map(({ stretches }) => stretches.at(-1)?.offsetMs ?? 0);
    const shared = [0, current, ...others].find((offsetMs) => offsetMs >= least && offsetMs <= most);
    return shared ?? (least + most) / 2;
  }
}
