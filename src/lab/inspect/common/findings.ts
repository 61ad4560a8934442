import type { FaultRule } from '../../model/api.ts';

/** What the panels find out. Their texts put it into words. */

/** What a rule does, without its links. */
export interface FaultEffect {
  readonly kind: FaultRule['kind'];
  readonly messages: FaultRule['messages'];
  readonly probability: number;
  readonly delayMs: FaultRule['delayMs'];
}

/** Links that suffer the same effects. An empty side stands for all members. */
export interface FaultPart {
  readonly from: readonly string[];
  readonly to: readonly string[];
  /** The opposite direction suffers them too. */
  readonly isMutual: boolean;
  readonly effects: readonly FaultEffect[];
}

/** The commit latencies of all seconds that the curves show. */
export interface Latency {
  readonly commits: number;
  readonly medianMs: number;
  readonly worstMs: number;
}

/** The entries of one column, both ends included. */
export interface IndexRun {
  readonly from: number;
  readonly to: number;
}

/** How the logs that this page knows relate to each other. */
export type Comparison =
  | { readonly kind: 'unknown' }
  /** These two members have entries of different terms at one index. */
  | { readonly kind: 'conflict'; readonly names: readonly [string, string] }
  /** The shortest of these logs lacks `entries` entries of the longest log. */
  | { readonly kind: 'behind'; readonly names: readonly string[]; readonly entries: number }
  | { readonly kind: 'level'; readonly names: readonly string[]; readonly last: number };

/** The main events of the picture. */
export interface SpanSummary {
  /** The winners of elections, the newest last. */
  readonly elected: readonly string[];
  /** The highest index that a member has committed. Null: the picture has no commit. */
  readonly commitIndex: number | null;
  readonly lostMessages: number;
}

/** A kind of event that the timeline can jump to. */
export type Landmark = 'election' | 'error';
