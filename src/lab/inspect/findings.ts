import { cellAt } from '../model/cells.ts';
import type { LogSummary } from '../node/contract.ts';
import type { ShownMember } from '../playback/members.ts';
import type { FaultRule } from '../model/api.ts';

/** The results that the Inspect panels show and the `texts` modules describe. */

/** A fault rule's effect on messages, regardless of which links it covers. */
export interface FaultEffect {
  readonly kind: FaultRule['kind'];
  readonly messages: FaultRule['messages'];
  readonly probability: number;
  readonly delayMs: FaultRule['delayMs'];
}

/** A group of links with the same fault effects. An empty `from` or `to` means all members. */
export interface FaultPart {
  readonly from: readonly string[];
  readonly to: readonly string[];
  /** Whether the effects also apply in the opposite direction. */
  readonly isMutual: boolean;
  readonly effects: readonly FaultEffect[];
}

/** Commit latency over the whole period that the charts show. */
export interface Latency {
  readonly commits: number;
  readonly medianMs: number;
  readonly worstMs: number;
}

/** How the logs that this page knows relate to each other. */
export type Comparison =
  | { readonly kind: 'unknown' }
  /** These two members have entries of different terms at one index. */
  | { readonly kind: 'conflict'; readonly names: readonly [string, string] }
  /** These logs are shorter than the longest one, by up to `entries` entries. */
  | { readonly kind: 'behind'; readonly names: readonly string[]; readonly entries: number }
  | { readonly kind: 'level'; readonly names: readonly string[]; readonly last: number };

/** The main events in the timeline's visible range. */
export interface SpanSummary {
  /** The winners of elections, the newest last. */
  readonly elected: readonly string[];
  /** The highest index committed in the range, or null if it contains no commit. */
  readonly commitIndex: number | null;
  readonly lostMessages: number;
  /** How often the `state()` of a user's module changed. */
  readonly stateChanges: number;
}

/** A kind of event that the timeline can jump to. */
export type Landmark = 'election' | 'error';

export function compareLogs(members: readonly ShownMember[]): Comparison {
  const known = members.flatMap(({ name, live }) => (live === null ? [] : { name, log: live.detail.log }));
  if (known.length === 0) return { kind: 'unknown' };
  for (const { name, log } of known) {
    const rival = known.find((other) => conflict(log, other.log));
    if (rival !== undefined) return { kind: 'conflict', names: [name, rival.name] };
  }
  const ends = known.map(({ log }) => log.last);
  const last = Math.max(...ends);
  const behind = known.flatMap(({ name, log }) => (log.last < last ? name : []));
  if (behind.length > 0) return { kind: 'behind', names: behind, entries: last - Math.min(...ends) };
  return { kind: 'level', names: known.map(({ name }) => name), last };
}

/** Whether two logs conflict. Comparing their last common index is enough, because of Log Matching (§5.3). */
function conflict(one: LogSummary, other: LogSummary): boolean {
  const index = Math.min(one.last, other.last);
  const { term } = cellAt(one, index);
  const { term: otherTerm } = cellAt(other, index);
  return term !== null && otherTerm !== null && term !== otherTerm;
}
