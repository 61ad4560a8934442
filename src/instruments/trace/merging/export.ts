import type { MemberId } from '../../../core/common/ids.ts';
import { CommonTime, type EventTimes } from './common-time.ts';
import { Names } from '../events/describe.ts';
import type { TraceEvent } from '../events/event.ts';
import { traceFormat, type TraceFormatName } from './formats.ts';
import { parseTrace } from '../events/lines.ts';
import { mergeByCausality } from './merge.ts';
import { ClockOffsets } from './offsets.ts';

/** An inclusive time range, in milliseconds since the epoch. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

export const EVER: Span = { from: 0, to: Number.POSITIVE_INFINITY };

/** Identifies an event, and gives its time by the caller's clock. */
export type Seen = Pick<TraceEvent, 'node' | 'seq' | 'time'>;

/**
 * Merges the traces of several nodes. If `seen` gives one event's time by the caller's clock, all times are converted
 * to that clock. It works one event at a time, so that a page can spread the work over many tasks.
 */
export class MergedTrace {
  readonly #names = new Names();
  readonly #offsets = new ClockOffsets();
  readonly #traces = new Map<MemberId, TraceEvent[]>();
  #reference: TraceEvent | null = null;

  constructor(private readonly seen: Seen | null = null) {}

  /** Adds an event. Each node's events must be added in `seq` order. */
  add(event: TraceEvent): void {
    this.#names.add(event);
    this.#offsets.add(event);
    if (event.seq === this.seen?.seq && event.node === this.seen.node) this.#reference = event;
    const trace = this.#traces.get(event.node);
    if (trace === undefined) this.#traces.set(event.node, [event]);
    else trace.push(event);
  }

  /** Yields the events in causal order, with their converted times. */
  *events(): Generator<EventTimes & { readonly event: TraceEvent }> {
    const { seen } = this;
    const common = new CommonTime(this.#offsets.estimate());
    const aheadMs = this.#reference === null || seen === null ? 0 : common.of(this.#reference) - seen.time;
    const streams = new Map([...this.#traces].map(([node, events]) => [node, events.values()]));
    const timeOf = (event: TraceEvent): number => common.of(event);
    for (const event of mergeByCausality(streams, { timeOf, onContradiction: () => undefined })) {
      const { time, sentAt } = common.place(event);
      yield { event, time: time - aheadMs, sentAt: sentAt === null ? null : sentAt - aheadMs };
    }
  }

  /** Formats the events between `from` and `to`. It yields an empty string for each other event. */
  *lines(format: TraceFormatName, { from, to }: Span = EVER): Generator<string> {
    const written = traceFormat(format, this.#names);
    yield written.head;
    for (const placed of this.events())
      yield placed.time >= from && placed.time <= to ? written.line(placed.event, placed) : '';
  }
}

/** Merges and formats the traces of several nodes. Each trace consists of JSON lines in `seq` order. */
export function exportTrace(texts: readonly string[], format: TraceFormatName): string {
  const merged = new MergedTrace();
  for (const text of texts) for (const event of parseTrace(text).events) merged.add(event);
  return [...merged.lines(format)].join('');
}

/** Formats the events between `from` and `to` of an already merged trace of JSON lines. */
export function exportRange(text: string, { from, to }: Span, format: TraceFormatName): string {
  const names = new Names();
  const { events } = parseTrace(text);
  for (const event of events) names.add(event);
  const written = traceFormat(format, names);
  const chosen = events.filter(({ time }) => time >= from && time <= to);
  return [
    written.head,
    ...chosen.map((event) => written.line(event, { time: event.time, sentAt: null })),
  ].join('');
}
