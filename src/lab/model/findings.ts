/** What the stage and the Inspect panels find out, and the `texts` modules put into words. */

import type { TraceEvent } from '../../instruments/trace/events/event.ts';
import type { ScriptRun } from '../../shared/base/script-keys.ts';
import type { FaultRule } from './api.ts';
import type { Cell } from './cells.ts';

/** The combined effect of the fault rules on one direction of a link. */
export type LinkFault =
  | { readonly kind: 'cut' | 'holding' | 'shuffled' }
  /** Every message of these types is dropped, and no other. */
  | { readonly kind: 'filtered'; readonly messages: readonly string[] }
  | { readonly kind: 'lossy'; readonly share: number }
  | { readonly kind: 'slow'; readonly meanMs: number };

export interface BrokenLink {
  readonly ends: readonly [string, string];
  /** `mixed` if the two directions have different faults. */
  readonly fault: LinkFault['kind'] | 'mixed';
}

/** The current faults. Members are identified by name. */
export interface Damage {
  readonly crashed: readonly string[];
  readonly paused: readonly string[];
  /** Members whose tabs are closed, asleep or unreachable. */
  readonly silent: readonly string[];
  /** Running members whose links to all other running members are cut. */
  readonly cutOff: readonly string[];
  /** The broken links between members that are in none of the lists above. */
  readonly links: readonly BrokenLink[];
}

export type Lead =
  /** The leader of the highest term comes first. */
  | { readonly kind: 'leaders'; readonly names: readonly string[] }
  | { readonly kind: 'candidates'; readonly names: readonly string[] }
  /** `stranded`: the only leader cannot replicate to a majority. */
  | { readonly kind: 'alone' | 'stranded'; readonly name: string }
  /** `unknown`: a user's module runs, and the page cannot tell whether it has a leader. */
  | { readonly kind: 'nobody' | 'not-needed' | 'unknown' };

/** Whether the cluster can accept writes, and whether its replicas agree. */
export type Outlook =
  /** The cluster has only one voter. `seats` is its target size. */
  | { readonly kind: 'few-tabs'; readonly seats: number; readonly members: number }
  | { readonly kind: 'agree'; readonly members: number }
  | { readonly kind: 'catching-up' | 'differ' | 'writable' }
  /** A majority of the voters can take part in a write. `able` is their number. */
  | { readonly kind: 'majority'; readonly able: number; readonly voters: number }
  /** A user's module runs, and the page cannot tell how many voters it needs. */
  | { readonly kind: 'running'; readonly running: number; readonly voters: number }
  /** No leader can reach a majority, but a majority is connected and can elect one. */
  | { readonly kind: 'electable' }
  | { readonly kind: 'no-majority'; readonly needed: number; readonly voters: number };

/** A majority of voters that this page cannot reach. They may still be working among themselves. */
export interface SilentMajority {
  readonly names: readonly string[];
  /** How many of them must return for the reachable voters to form a majority. */
  readonly needed: number;
}

/** The receiver's decision on a request, and the reason. The decision is read from the actual response. */
export type Decision =
  | { readonly kind: 'refused'; readonly reason: string }
  | { readonly kind: 'older-term'; readonly term: number }
  /** `isByRules` is true if Raft's rules allow the vote. It can be false when a safety rule is disabled. */
  | { readonly kind: 'granted'; readonly isByRules: boolean }
  | { readonly kind: 'voted'; readonly votedFor: string }
  | { readonly kind: 'newer-log'; readonly lastIndex: number; readonly lastTerm: number }
  | { readonly kind: 'stored'; readonly matchIndex: number }
  | { readonly kind: 'has-leader' | 'denied' | 'no-match' | 'follows' };

/** A request that has arrived. `decision` is null while its receiver has not answered. */
export interface Exchange {
  readonly request: TraceEvent & { kind: 'receive' };
  readonly decision: Decision | null;
}

/**
 * The label of a log entry. `kind` says where the entry came from:
 *
 * - `write`: a client asked for it.
 * - `scripted`: a test wrote it, or a lesson wrote it during cleanup.
 * - `internal`: the cluster wrote it for itself, such as a no-op or a configuration.
 * - `unknown`: this page does not know its content.
 */
export interface EntryLabel {
  readonly kind: 'write' | 'scripted' | 'internal' | 'unknown';
  readonly text: string;
  /** The run of consecutive scripted entries that ends with this entry. */
  readonly run?: ScriptRun;
  /** A member has applied the entry, and none of its keys changed. */
  readonly changedNothing?: true;
}

/** One cell of a log: an entry, or an empty slot. */
export interface Box extends Cell {
  readonly label: EntryLabel;
  /** The entry is committed in this log, and applying it changes nothing. */
  readonly changedNothing: boolean;
}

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
