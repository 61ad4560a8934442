import type { TraceEvent } from '../../../instruments/trace/events/event.ts';
import { MergedTrace, type Seen } from '../../../instruments/trace/merging/export.ts';
import { joinStreams } from '../../../instruments/trace/merging/merge.ts';
import { PAUSE_MS } from '../../../instruments/trace/merging/offsets.ts';
import { SLACK_MS, type EventOf, type Subject } from '../../../instruments/trace/story/telling.ts';
import { inShortTasks } from '../../../node/storage/tasks.ts';
import { BLOCKS, type PageRequest } from '../tabs/trace-pages.ts';
import { TraceReader, type TraceDeps } from './trace-reader.ts';

/** How much of the outline before an operation to read, to find conditions that were already in effect. */
const BEFORE_MS = 60_000;
/** Longer than the timeout of a page, so that a frozen tab only leaves its own trace out. */
const DEADLINE_MS = 30_000;
const ALL_ENTRIES: PageRequest = ['entries', 0, Number.MAX_SAFE_INTEGER];
const TOO_SLOW = `The tabs did not send their traces within ${DEADLINE_MS / 1000} seconds.`;

/** Implements `PageController.storyEvents`. This module is loaded on demand. */
export async function storyEvents(deps: TraceDeps, subject: Subject): Promise<TraceEvent[]> {
  const deadline = new AbortController();
  const reader = new TraceReader(deps, 'cluster', 'the explanation', deadline.signal);
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => {
      reject(new Error(TOO_SLOW));
      deadline.abort();
    }, DEADLINE_MS);
    void read(deps, reader, subject)
      .then(resolve, reject)
      .finally(() => clearTimeout(timer));
  });
}

/** Reads an outline of each node's trace, finds the entries that the operation may have become, and follows those. */
async function read(deps: TraceDeps, reader: TraceReader, subject: Subject): Promise<TraceEvent[]> {
  const { digest } = subject;
  const from = subject.from - SLACK_MS;
  const to = subject.to + SLACK_MS;
  const seen = deps.firstAfter(reader.reference, from) ?? deps.lastBefore(reader.reference, from);
  const outlines = await reader.read(['outline', seen?.seq ?? null, digest], (id) => [
    deps.lastBefore(id, from - BEFORE_MS)?.seq,
    undefined,
  ]);
  const outline = await merge(seen, outlines);
  const startOf = (id: string): number | undefined =>
    outline.findLast(({ node, time }) => node === id && time < from)?.seq;
  const endOf = (id: string): number | undefined =>
    outline.find(({ node, time }) => node === id && time > to)?.seq;
  // Later log events would lack the truncations among them.
  const lastOf = (id: string): number | undefined => outline.findLast(({ node }) => node === id)?.seq;
  const withMore = async (request: PageRequest, until: typeof endOf): Promise<TraceEvent[]> =>
    merge(seen, outlines, await reader.read(request, (id) => [startOf(id), until(id)]));

  const appends =
    digest === null
      ? appendsIn(await withMore(ALL_ENTRIES, endOf)).filter(({ time }) => time >= from && time <= to)
      : appendsIn(outline).filter(({ digests }) => digests.includes(digest));
  // The outline may omit all of a node's events during an operation that is shorter than `PAUSE_MS`.
  if (appends.length === 0) return subject.to - subject.from > PAUSE_MS ? outline : withMore(BLOCKS, endOf);
  const lowest = appends.reduce((least, { first }) => Math.min(least, first), Number.MAX_SAFE_INTEGER);
  const highest = appends.reduce((most, { first, terms }) => Math.max(most, first + terms.length - 1), 0);
  return withMore(['entries', lowest, highest], lastOf);
}

function appendsIn(events: readonly TraceEvent[]): EventOf<'append'>[] {
  return events.filter((event) => event.kind === 'append');
}

/** Merges the results of one or two reads in causal order, with times on this device's clock. */
async function merge(
  seen: Seen | null,
  traces: readonly TraceEvent[][],
  more: readonly TraceEvent[][] = [],
): Promise<TraceEvent[]> {
  const merged = new MergedTrace(seen);
  const overlaps = { onRepeated: () => undefined, onMisplaced: () => undefined };
  for (const [at, events] of traces.entries()) {
    const joined = joinStreams([events.values(), (more[at] ?? []).values()], overlaps);
    await inShortTasks(joined, (event) => merged.add(event));
  }
  const events: TraceEvent[] = [];
  await inShortTasks(merged.events(), ({ event, time }) => events.push({ ...event, time }));
  return events;
}
