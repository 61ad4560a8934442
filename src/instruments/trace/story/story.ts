import type { MemberId } from '../../../core/common/ids.ts';
import { NOOP_DIGEST } from '../events/digest.ts';
import type { TraceEvent } from '../events/event.ts';
import type { Span } from '../merging/export.ts';
import { entryIn, fateOf, type Stored } from './entry-fate.ts';
import { SLACK_MS, type EventOf, type TraceStory, type Telling } from './telling.ts';
import { troubleOf } from './trouble.ts';

/** The client's record of an operation that got no response. Times are on the same clock as the trace events. */
export interface Unanswered {
  /** The member to which the client submitted the operation. */
  readonly node: MemberId;
  readonly key: string | null;
  readonly from: number;
  readonly to: number;
  /** The leader that this member knew at the time, or null if it knew none. */
  readonly leader: MemberId | null;
  readonly term: number;
}

/**
 * The maximum skew between a page's clock and its node's. An entry appended more than this long before an operation
 * started cannot belong to it.
 */
const CLOCK_MS = 20;

/** Explains what happened to the operation. `events` has the events of all nodes, sorted by time. */
export function storyOf(events: readonly TraceEvent[], asked: Unanswered, telling: Telling): TraceStory {
  const { node, from, leader, term } = asked;
  const { nameOf } = telling;
  const result = events.find(
    (event) => event.node === node && isResultOf(event, asked) && event.time >= from - SLACK_MS,
  );
  const event = result === undefined ? null : { node, seq: result.seq };
  if (!events.some((one) => one.node === node && one.time <= asked.to))
    return { sentences: ['The nodes have no trace events from that time.'], event, entry: null };
  if (leader === null) {
    const text = `${nameOf(node)} had no leader to forward it to.`;
    return { sentences: [text, ...troubleOf(events, node, asked, telling)], event, entry: null };
  }
  const way =
    leader === node
      ? `${nameOf(node)} was the leader in term ${term}.`
      : `${nameOf(node)} forwarded it to ${nameOf(leader)}, the leader in term ${term}.`;
  const who = leader === node ? [leader] : [leader, node];
  const causes = new Set(who.flatMap((one) => troubleOf(events, one, asked, telling)));
  const writes = writesDuring(events, timeAtNode(events, asked), leader);
  // Retries of one command share a digest, so different digests mean that other writes were in flight.
  if (new Set(writes.map(({ digest }) => digest)).size > 1) {
    const open = 'Other writes were in flight, so the trace does not show which entry it became.';
    return { sentences: [way, ...causes, open], event, entry: null };
  }
  const [stored] = writes;
  if (stored === undefined) {
    const none = `It is not in ${nameOf(leader)}’s log.`;
    return { sentences: [way, ...causes, none], event, entry: null };
  }
  const { index, term: storedIn } = stored;
  const { sentences } = fateOf(events, stored, telling);
  return { sentences: [way, ...causes, ...sentences], event, entry: { index, term: storedIn } };
}

/**
 * Explains a `result` event whose outcome is `unknown`. Returns null for other events, or if the trace does not show
 * who was the leader when the operation started.
 */
export function storyOfResult(
  events: readonly TraceEvent[],
  result: TraceEvent,
  telling: Telling,
): TraceStory | null {
  if (result.kind !== 'result' || result.outcome !== 'unknown') return null;
  // Skip quorum register operations, because explanations rely on the Raft log, which they do not use.
  if (result.f.startsWith('register')) return null;
  const { node, time, mostMs, keys } = result;
  const from = time - mostMs;
  const lead = events.findLast(
    (event): event is EventOf<'leader'> =>
      event.kind === 'leader' && event.node === node && event.time <= from,
  );
  if (lead === undefined) return null;
  const { leader, term } = lead;
  return storyOf(events, { node, key: keys[0] ?? null, from, to: time, leader, term }, telling);
}

/** Whether this event reports an `unknown` outcome that may belong to the operation on `key` that ended at `to`. */
export function isResultOf(
  event: TraceEvent,
  { key, to }: Pick<Unanswered, 'key' | 'to'>,
): event is EventOf<'result'> {
  if (event.kind !== 'result' || event.outcome !== 'unknown' || event.time > to + SLACK_MS) return false;
  return key === null || event.keys.includes(key) || event.operations > event.keys.length;
}

/**
 * Returns the period during which the node handled the operation. The client's own period may be longer, for example
 * because it includes setting and clearing a fault. That period is the fallback unless exactly one `result` event
 * matches.
 */
function timeAtNode(events: readonly TraceEvent[], asked: Unanswered): Span {
  const [only, another] = events
    .filter((event) => isResultOf(event, asked))
    .filter(({ node, time, mostMs }) => node === asked.node && time - mostMs >= asked.from - CLOCK_MS);
  return only === undefined || another !== undefined
    ? asked
    : { from: only.time - only.mostMs, to: only.time };
}

/** Returns the entries that the leader appended in this period, excluding no-ops and configuration changes. */
function writesDuring(
  events: readonly TraceEvent[],
  { from, to }: Span,
  leader: MemberId,
): (Stored & { digest: number })[] {
  const own = events.filter(({ node, time }) => node === leader && time >= from - CLOCK_MS && time <= to);
  const changes = own.filter((event) => event.kind === 'configuration');
  return own
    .filter((event) => event.kind === 'append')
    .flatMap((append) => append.digests.map((digest, at) => ({ ...entryIn(append, at), digest })))
    .filter(({ digest }) => digest !== NOOP_DIGEST)
    .filter(({ index, time }) => !changes.some((change) => change.index === index && change.time === time));
}
