import { TraceInvariants, type TraceVerdict } from '../../instruments/check/traces/trace-invariants.ts';
import type { MemberId } from '../../core/common/ids.ts';
import { CommonTime } from '../../instruments/trace/merging/common-time.ts';
import { Names } from '../../instruments/trace/events/describe.ts';
import { runOf, type TraceEvent } from '../../instruments/trace/events/event.ts';
import { indented, textTime, type TraceFormat } from '../../instruments/trace/merging/formats.ts';
import { Gaps, type Gap } from '../../instruments/trace/events/gaps.ts';
import { joinStreams, mergeByCausality } from '../../instruments/trace/merging/merge.ts';
import { ClockOffsets, type Offset } from '../../instruments/trace/merging/offsets.ts';
import {
  readEvents,
  readMessages,
  type DamagedLine,
  type LogMessage,
  type TraceFiles,
} from './trace-files.ts';

/** How many damaged lines the report lists. It counts all of them. */
const MAX_NAMED = 100;
const PROGRESS_EVENTS = 20_000;

export interface NodeSummary {
  readonly node: MemberId;
  readonly name: string;
  readonly events: number;
  readonly runs: number;
}

type Named<T extends { readonly node: MemberId }> = T & { readonly name: string };

export interface MonitorReport {
  readonly files: readonly string[];
  readonly events: number;
  readonly nodes: readonly NodeSummary[];
  /** The number of messages from text logs. */
  readonly messages: number;
  /** The differences between the nodes' clocks, estimated from messages in both directions. */
  readonly offsets: readonly Named<Offset>[];
  readonly gaps: readonly Named<Gap>[];
  readonly damagedLines: number;
  /** The first damaged lines. */
  readonly damaged: readonly DamagedLine[];
  /**
   * `repeated`: events that occurred more than once, in one file or in several. `misplaced`: events that were out of
   * order and are left out.
   */
  readonly repeated: number;
  readonly misplaced: number;
  /** How often the nodes' clocks contradict each other. */
  readonly contradictions: number;
  readonly verdicts: readonly TraceVerdict[];
}

export interface MergeOutput {
  /** Whether the format includes the nodes' text messages. */
  readonly withMessages: boolean;
  readonly format: (names: Names) => TraceFormat;
}

export interface MergeDeps {
  readonly write: (text: string) => void;
  readonly onProgress: (text: string) => void;
  readonly isInterrupted: () => boolean;
}

/** The results of the first pass through all files. */
class Survey {
  readonly names = new Names();
  readonly offsets = new ClockOffsets();
  readonly damaged: DamagedLine[] = [];
  damagedLines = 0;
  total = 0;
  /** The files that contain events of each node. */
  readonly files = new Map<MemberId, Set<string>>();
  readonly #runs = new Map<MemberId, Set<number>>();
  readonly #events = new Map<MemberId, number>();

  add(file: string, event: TraceEvent): void {
    const { node, seq } = event;
    this.total += 1;
    this.names.add(event);
    this.offsets.add(event);
    setOf(this.files, node).add(file);
    setOf(this.#runs, node).add(runOf(seq));
    this.#events.set(node, (this.#events.get(node) ?? 0) + 1);
  }

  readonly onDamaged = (line: DamagedLine): void => {
    this.damagedLines += 1;
    if (this.damaged.length < MAX_NAMED) this.damaged.push(line);
  };

  nodes(): NodeSummary[] {
    return [...this.#events].map(([node, events]) => {
      return { node, name: this.names.of(node), events, runs: this.#runs.get(node)?.size ?? 0 };
    });
  }
}

function setOf<K, V>(sets: Map<K, Set<V>>, key: K): Set<V> {
  let set = sets.get(key);
  if (set === undefined) sets.set(key, (set = new Set<V>()));
  return set;
}

/**
 * Reads all files twice. The first pass finds the nodes and estimates the differences between their clocks. The
 * second pass merges the events. Returns null if it is interrupted.
 */
export async function mergeFiles(
  { traces, logs }: TraceFiles,
  output: MergeOutput,
  deps: MergeDeps,
): Promise<MonitorReport | null> {
  const survey = new Survey();
  for (const file of traces)
    for (const event of readEvents(file, null, survey.onDamaged)) {
      survey.add(file, event);
      if (survey.total % PROGRESS_EVENTS === 0 && (await isOver(deps, `${survey.total} events read`)))
        return null;
    }
  const offsets = survey.offsets.estimate();
  const common = new CommonTime(offsets);
  const timeOf = (event: TraceEvent): number => common.of(event);
  const counts = { repeated: 0, misplaced: 0, contradictions: 0, messages: 0, merged: 0 };
  const gaps = new Gaps();
  const invariants = new TraceInvariants();
  const written = output.format(survey.names);
  const messages = output.withMessages
    ? inTime(logs.map((file) => readMessages(file, survey.onDamaged)))
    : noMessages();
  const tellMessages = (before: number): void => {
    for (const message of messages.until(before)) {
      counts.messages += 1;
      deps.write(messageLine(message));
    }
  };
  deps.write(written.head);
  const onContradiction = (): void => void (counts.contradictions += 1);
  for (const event of mergeByCausality(streamsOf(survey, counts), { timeOf, onContradiction })) {
    const times = common.place(event);
    gaps.add(event);
    invariants.feed(event);
    tellMessages(times.time);
    deps.write(written.line(event, times));
    counts.merged += 1;
    const text = `${counts.merged} of ${survey.total} events merged`;
    if (counts.merged % PROGRESS_EVENTS === 0 && (await isOver(deps, text))) return null;
  }
  tellMessages(Number.POSITIVE_INFINITY);
  const named = <T extends { readonly node: MemberId }>(one: T): Named<T> => ({
    ...one,
    name: survey.names.of(one.node),
  });
  const { merged, ...told } = counts;
  return {
    files: [...traces, ...logs],
    events: merged,
    nodes: survey.nodes(),
    ...told,
    offsets: offsets.map(named),
    gaps: gaps.list().map(named),
    damagedLines: survey.damagedLines,
    damaged: survey.damaged,
    verdicts: invariants.verdicts(),
  };
}

/** Returns one event stream per node, merged from all of its files. A file with several nodes is read once per node. */
function streamsOf(
  { files }: Survey,
  counts: { repeated: number; misplaced: number },
): Map<MemberId, Generator<TraceEvent>> {
  const onRepeated = (): void => void (counts.repeated += 1);
  const onMisplaced = (): void => void (counts.misplaced += 1);
  return new Map(
    [...files].map(([node, its]) => {
      const readers = [...its].map((file) => readEvents(file, node));
      return [node, joinStreams(readers, { onRepeated, onMisplaced })];
    }),
  );
}

/** Reports progress. Returns whether to stop. */
async function isOver({ onProgress, isInterrupted }: MergeDeps, text: string): Promise<boolean> {
  onProgress(text);
  await new Promise(setImmediate);
  return isInterrupted();
}

interface Messages {
  /** Consumes and yields the messages logged up to `time`. */
  until(time: number): Generator<LogMessage>;
}

function noMessages(): Messages {
  return {
    *until() {
      // There are no messages.
    },
  };
}

function inTime(streams: readonly Iterator<LogMessage>[]): Messages {
  const heads = streams.map((stream) => ({ stream, next: stream.next() }));
  return {
    *until(time) {
      for (;;) {
        let first: { readonly head: (typeof heads)[number]; readonly message: LogMessage } | null = null;
        for (const head of heads)
          if (head.next.done !== true && head.next.value.time <= Math.min(time, first?.message.time ?? time))
            first = { head, message: head.next.value };
        if (first === null) return;
        yield first.message;
        first.head.next = first.head.stream.next();
      }
    },
  };
}

function messageLine({ time, name, text }: LogMessage): string {
  return `${textTime(time)} ${name.padEnd(2)} ${'log'.padStart(8)}  ${indented(text)}\n`;
}
