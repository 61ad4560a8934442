import type { MemberId } from '../../../core/common/ids.ts';
import { CommonTime } from './common-time.ts';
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
 * Merges the traces of several nodes, and formats the events between `from` and `to`. Each trace consists of JSON lines
 * in `seq` order. If `seen` gives one event's time by the caller's clock, all times are converted to that clock.
 */
export function exportTrace(
  texts: readonly string[],
  format: TraceFormatName,
  { from, to }: Span = EVER,
  seen: Seen | null = null,
): string {
  const names = new Names();
  const offsets = new ClockOffsets();
  const streams = new Map<MemberId, Iterator<TraceEvent>>();
  let reference: TraceEvent | null = null;
  for (const text of texts) {
    const { events } = parseTrace(text);
    for (const event of events) {
      names.add(event);
      offsets.add(event);
      if (event.seq === seen?.seq && event.node === seen.node) reference = event;
    }
    const [first] = events;
    if (first !== undefined) streams.set(first.node, events.values());
  }
  const common = new CommonTime(offsets.estimate());
  const aheadMs = reference === null || seen === null ? 0 : common.of(reference) - seen.time;
  const written = traceFormat(format, names);
  const lines = [written.head];
  const timeOf = (event: TraceEvent): number => common.of(event);
  for (const event of mergeByCausality(streams, { timeOf, onContradiction: () => undefined })) {
    const times = common.place(event);
    const time = times.time - aheadMs;
    const sentAt = times.sentAt === null ? null : times.sentAt - aheadMs;
    if (time >= from && time <= to) lines.push(written.line(event, { time, sentAt }));
  }
  return lines.join('');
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
