import type { MemberId } from '../../../core/common/ids.ts';
import type { EventTimes } from './common-time.ts';
import { describeTraceEvent, type Names } from '../events/describe.ts';
import { countOf, formatEvent, runOf, type TraceEvent } from '../events/event.ts';

/** An output format for a merged trace. An instance may keep state between events, so use it for only one trace. */
export interface TraceFormat {
  /** The text before the first event. */
  readonly head: string;
  /** Formats one event. `times` are on the reference clock that all nodes share. */
  line(event: TraceEvent, times: EventTimes): string;
}

export const TRACE_FORMATS = ['text', 'jsonl', 'shiviz'] as const;
export type TraceFormatName = (typeof TRACE_FORMATS)[number];

export function traceFormat(name: TraceFormatName, names: Names): TraceFormat {
  switch (name) {
    case 'text':
      return textFormat(names);
    case 'jsonl':
      return { head: '', line: (event) => `${formatEvent(event)}\n` };
    case 'shiviz':
      return new ShivizFormat(names);
  }
}

function textFormat(names: Names): TraceFormat {
  return {
    head: '',
    line(event, { time }) {
      const { node, seq } = event;
      const head = `${textTime(time)} ${names.of(node).padEnd(2)} ${`${runOf(seq)}:${countOf(seq)}`.padStart(8)}  `;
      return `${head}${indented(describeTraceEvent(event, names.of))}\n`;
    },
  };
}

/** Formats a timestamp as an ISO 8601 string with microseconds. */
export function textTime(time: number): string {
  const microseconds = String(Math.floor((time % 1) * 1000)).padStart(3, '0');
  return new Date(time).toISOString().replace('Z', `${microseconds}Z`);
}

/** Indents every line after the first, so that a multi-line string reads as one entry. */
export function indented(text: string): string {
  return text.replace(/\n(?!$)/g, '\n    ');
}

/**
 * The format that ShiViz reads with its default expression: `(?<event>.*)\n(?<host>\S*) (?<clock>{.*})`. ShiViz
 * requires each host's events to be numbered from 1 without gaps, so the vector clocks are renumbered to count only the
 * events in this output.
 */
class ShivizFormat implements TraceFormat {
  readonly head = '';
  /** For each node, the sequence numbers of the events written so far. */
  readonly #seqs = new Map<MemberId, number[]>();
  readonly #hosts = new Map<MemberId, string>();

  constructor(private readonly names: Names) {}

  line(event: TraceEvent): string {
    let seqs = this.#seqs.get(event.node);
    if (seqs === undefined) this.#seqs.set(event.node, (seqs = []));
    seqs.push(event.seq);
    const clock: Record<string, number> = {};
    for (const node in event.clock) {
      const count = this.#countUpTo(node as MemberId, event.clock[node as MemberId] ?? 0);
      if (count > 0) clock[this.#hostOf(node as MemberId)] = count;
    }
    const text = describeTraceEvent(event, this.names.of).replaceAll('\n', ' ');
    return `${text}\n${this.#hostOf(event.node)} ${JSON.stringify(clock)}\n`;
  }

  /** Counts the node's events that have been written and whose sequence number is at most `seq`. */
  #countUpTo(node: MemberId, seq: number): number {
    const seqs = this.#seqs.get(node) ?? [];
    let low = 0;
    let high = seqs.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((seqs[middle] ?? 0) <= seq) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** The node's name in ShiViz: without spaces, and different for each node. */
  #hostOf(node: MemberId): string {
    const known = this.#hosts.get(node);
    if (known !== undefined) return known;
    const name = this.names.of(node).replace(/\s/g, '_');
    const isTaken = [...this.#hosts.values()].includes(name);
    const host = isTaken ? `${name}-${node}` : name;
    this.#hosts.set(node, host);
    return host;
  }
}
