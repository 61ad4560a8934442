import type { MemberId } from '../../../core/common/ids.ts';
import type { TraceEvent } from '../events/event.ts';
import { entryIn, fateOf, type Fate, type Stored } from './entry-fate.ts';
import { isResultOf } from './story.ts';
import { listOf, type TraceStory, type Telling } from './telling.ts';
import { troubleOf } from './trouble.ts';

/** The client's record of a write that got no response. Times are on the same clock as the trace events. */
export interface TriedWrite {
  readonly key: string;
  /** The `payloadDigest` by which `append` events identify the write's log entry. It is the same for all attempts. */
  readonly digest: number;
  readonly tries: readonly Try[];
}

interface Try {
  readonly node: MemberId;
  readonly from: number;
  readonly to: number;
}

/**
 * Explains what happened to the write's log entry. If the trace has no such entry, explains why the contacted nodes may
 * not have stored the write.
 */
export function storyOfTries(events: readonly TraceEvent[], write: TriedWrite, telling: Telling): TraceStory {
  const { tries, digest } = write;
  const { nameOf } = telling;
  const span = {
    from: Math.min(...tries.map(({ from }) => from)),
    to: Math.max(...tries.map(({ to }) => to)),
  };
  const asked = [...new Set(tries.map(({ node }) => node))];
  const tried =
    tries.length === 1
      ? `The client contacted ${listOf(asked.map(nameOf))}.`
      : `The client tried ${tries.length} times, at ${listOf(asked.map(nameOf))}.`;
  const event = resultOf(events, write);
  const stored = storedAs(events, digest);
  if (stored === null) {
    const known = events.some(
      ({ node, time }) => asked.includes(node) && time >= span.from && time <= span.to,
    );
    if (!known)
      return { sentences: [tried, 'The nodes have no trace events from that time.'], event, entry: null };
    const causes = new Set(asked.flatMap((node) => troubleOf(events, node, span, telling)));
    return { sentences: [tried, ...causes, 'No tab has recorded it in its log.'], event, entry: null };
  }
  const { entry, fate } = choose(events, stored, telling);
  const { node, index, term, seq } = entry;
  const causes = troubleOf(events, node, span, telling);
  return {
    sentences: [tried, `${nameOf(node)} was the leader in term ${term}.`, ...causes, ...fate.sentences],
    event: event ?? { node, seq },
    entry: { index, term },
  };
}

/**
 * Returns the distinct log entries with this digest, or null if there are none. Each attempt that reached a leader may
 * have added one.
 */
function storedAs(events: readonly TraceEvent[], digest: number): readonly Stored[] | null {
  const entries = new Map<string, Stored>();
  const leaders = new Map<number, MemberId>();
  for (const event of events) {
    if (event.kind === 'role' && event.role === 'leader') leaders.set(event.term, event.node);
    if (event.kind !== 'append') continue;
    const at = event.digests.indexOf(digest);
    if (at < 0) continue;
    const entry = entryIn(event, at);
    const name = `${entry.index} ${entry.term}`;
    if (!entries.has(name) || leaders.get(entry.term) === entry.node) entries.set(name, entry);
  }
  return entries.size === 0 ? null : [...entries.values()];
}

const ORDER: readonly Fate['end'][] = ['committed', 'open', 'lost'];

/** Chooses the attempt that decides the write's outcome: a committed entry, or else one that may still commit. */
function choose(
  events: readonly TraceEvent[],
  entries: readonly Stored[],
  telling: Telling,
): { entry: Stored; fate: Fate } {
  const told = entries.map((entry) => ({ entry, fate: fateOf(events, entry, telling) }));
  return told.reduce((best, one) =>
    ORDER.indexOf(one.fate.end) < ORDER.indexOf(best.fate.end) ? one : best,
  );
}

/** Returns the event in which a node reported the write's outcome as `unknown`, or null if there is none. */
function resultOf(events: readonly TraceEvent[], { key, tries }: TriedWrite): TraceStory['event'] {
  for (const { node, from, to } of tries) {
    const found = events.find(
      (event) => event.node === node && event.time >= from && isResultOf(event, { key, to }),
    );
    if (found !== undefined) return { node, seq: found.seq };
  }
  return null;
}
