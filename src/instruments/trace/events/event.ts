import type { MemberId } from '../../../core/common/ids.ts';
import type { MessageType } from '../../../core/message.ts';
import type { RaftRole } from '../../../core/raft/interface.ts';

/**
 * The fields common to all trace events. `seq` is the event's sequence number at its node. `clock` is a vector clock
 * (Fidge 1988, Mattern 1989): for each node, it holds the `seq` of the latest event that may have influenced this one.
 * For the event's own node, it holds the event's own `seq`. Event `a` therefore happened before another event `b` if
 * and only if `b.clock[a.node] >= a.seq`.
 */
export interface EventHeader {
  readonly seq: number;
  readonly node: MemberId;
  /** The node's display name, or null if it has none yet. */
  readonly name: string | null;
  /** Fractional milliseconds since 1970, by the node's own clock. */
  readonly time: number;
  readonly clock: VectorClock;
  /** Only in a live view's sample: the time from this event to the last one that was merged into it. */
  readonly mergedMs?: number;
}

/** For each node, the `seq` of its newest known event. Nodes without a known event are absent. */
export type VectorClock = Readonly<Record<MemberId, number>>;

/**
 * The number of sequence numbers reserved for each run of a node. A run's events are numbered from
 * `run * RUN_LENGTH + 1`, so no number is reused even if a crash lost the previous run's last events.
 */
export const RUN_LENGTH = 2 ** 32;

/** Returns the run that an event's sequence number belongs to. Runs are numbered from 1. */
export function runOf(seq: number): number {
  return Math.floor(seq / RUN_LENGTH);
}

/** The number of an event within its run, counted from 1. */
export function countOf(seq: number): number {
  return seq % RUN_LENGTH;
}

/** The scalar message fields that a trace records, such as indexes, terms and whether a vote was granted. */
export type MessageFacts = Readonly<Record<string, number | string | boolean | null>>;

/** The fields of a module's `state()` in their own order, each as shortened text. Empty if it has no state. */
export type ModuleState = Readonly<Record<string, string>>;

/** The actions that the fault proxy can take on an outgoing message. */
export const PROXY_ACTS = ['dropped', 'delayed', 'held', 'duplicated', 'reordered', 'lost'] as const;
export type ProxyAct = (typeof PROXY_ACTS)[number];

export type TraceDetail =
  /**
   * The node begins a run with the state that it found in its storage. `lastTerm` is null if that term is no longer
   * known.
   */
  | {
      readonly kind: 'start';
      readonly term: number;
      readonly commitIndex: number;
      readonly snapshotIndex: number;
      readonly lastIndex: number;
      readonly lastTerm: number | null;
      /** Only in a view of a user's module, which leaves out Raft's state. */
      readonly isBare?: true;
    }
  /** The node stops permanently. */
  | { readonly kind: 'stop'; readonly reason: string }
  | { readonly kind: 'role'; readonly role: RaftRole; readonly term: number }
  /** The node has learnt who leads, or that no leader is known. */
  | { readonly kind: 'leader'; readonly leader: MemberId | null; readonly term: number }
  | { readonly kind: 'vote'; readonly candidate: MemberId; readonly term: number; readonly preVote: boolean }
  | {
      readonly kind: 'send';
      readonly to: MemberId;
      readonly message: MessageType;
      readonly facts: MessageFacts;
    }
  /**
   * The node received a message. `sent` is the `seq` of the matching `send` event, and `sentAt` is its time by the
   * sender's clock. Both are null if the sender has tracing disabled.
   */
  | {
      readonly kind: 'receive';
      readonly from: MemberId;
      readonly message: MessageType;
      readonly facts: MessageFacts;
      readonly sent: number | null;
      readonly sentAt: number | null;
    }
  /** The fault proxy acted on a message. `sent` is the `seq` of the message's `send` event. */
  | {
      readonly kind: 'proxy';
      readonly act: ProxyAct;
      readonly to: MemberId;
      readonly message: MessageType;
      readonly sent: number;
      /** Only in a view of a user's module: the facts of the `send` event. */
      readonly facts?: MessageFacts | undefined;
    }
  /**
   * The node has appended entries `first` to `first + terms.length - 1`. `prevTerm` is the term of the preceding entry,
   * or null if that entry was compacted. `digests` identify the contents (`payloadDigest`). The entries are durable
   * only after a later `write` event.
   */
  | {
      readonly kind: 'append';
      readonly first: number;
      readonly prevTerm: number | null;
      readonly terms: readonly number[];
      readonly digests: readonly number[];
    }
  /** The node has removed entry `from` and all later ones. */
  | { readonly kind: 'truncate'; readonly from: number }
  /** The node's commit index has risen from `from` to `to`, in its term `term`. */
  | { readonly kind: 'commit'; readonly from: number; readonly to: number; readonly term: number }
  /** The state machine has applied entries `from` to `to`. */
  | { readonly kind: 'apply'; readonly from: number; readonly to: number }
  /**
   * The node took or installed a snapshot. An installed snapshot replaces the log up to `index`, or the whole log if
   * that has no entry with this index and term.
   */
  | {
      readonly kind: 'snapshot';
      readonly index: number;
      readonly term: number;
      readonly origin: 'taken' | 'installed';
    }
  /**
   * The node now uses the configuration in entry `index`. `outgoing` lists the old voters of a joint configuration, and
   * is otherwise null.
   */
  | {
      readonly kind: 'configuration';
      readonly index: number;
      readonly voters: readonly string[];
      readonly learners: readonly string[];
      readonly outgoing: readonly string[] | null;
    }
  /** A storage write became durable. `ms` is how long it took. */
  | { readonly kind: 'write'; readonly ms: number; readonly entries: number; readonly registers: number }
  /**
   * This node's clients started a burst of operations. `operations` is their count, `first` is the number of the first
   * one within the node's run, and `keys` lists the keys of the first few.
   */
  | {
      readonly kind: 'invoke';
      readonly first: number;
      readonly operations: number;
      readonly f: string;
      readonly keys: readonly string[];
    }
  /** A batch of client operations ended with the same outcome. The fastest took `leastMs`, and the slowest `mostMs`. */
  | {
      readonly kind: 'result';
      readonly first: number;
      readonly operations: number;
      readonly f: string;
      readonly keys: readonly string[];
      readonly leastMs: number;
      readonly mostMs: number;
      readonly outcome: 'ok' | 'failed' | 'unknown';
      readonly reason: string | null;
    }
  /**
   * The node's fault rules changed. `rules` lists the ids of all active rules, and `own` those that name this member or
   * apply to all members.
   */
  | { readonly kind: 'faults'; readonly rules: readonly string[]; readonly own: readonly string[] }
  | { readonly kind: 'paused' | 'resumed' | 'campaign' }
  /**
   * The tab did not run for `ms`, for example because the device slept. Setting the device's clock forward also causes
   * this event.
   */
  | { readonly kind: 'gap'; readonly ms: number }
  /** The leader stepped down because it could not reach a majority. */
  | { readonly kind: 'quorum-lost'; readonly term: number }
  | {
      readonly kind: 'transfer';
      readonly to: MemberId;
      readonly outcome: 'begun' | 'done' | 'given-up';
    }
  /** The cluster has removed this node. */
  | { readonly kind: 'removed'; readonly term: number }
  | { readonly kind: 'link'; readonly peer: MemberId; readonly state: 'open' | 'closed' }
  /** The node rejected an invalid message, or dropped something because a buffer was full. */
  | { readonly kind: 'refused'; readonly what: string; readonly from: string | null; readonly reason: string }
  | { readonly kind: 'error'; readonly message: string }
  /** The `state()` of a user's module has changed. */
  | { readonly kind: 'state'; readonly fields: ModuleState }
  /** A user's module has written a line to its `console`. */
  | { readonly kind: 'log'; readonly line: string };

export type TraceEvent = EventHeader & TraceDetail;
export type EventKind = TraceDetail['kind'];

export const EVENT_KINDS = [
  'start',
  'stop',
  'role',
  'leader',
  'vote',
  'send',
  'receive',
  'proxy',
  'append',
  'truncate',
  'commit',
  'apply',
  'snapshot',
  'configuration',
  'write',
  'invoke',
  'result',
  'faults',
  'paused',
  'resumed',
  'campaign',
  'gap',
  'quorum-lost',
  'transfer',
  'removed',
  'link',
  'refused',
  'error',
  'state',
  'log',
] as const satisfies readonly EventKind[];

/** Formats an event as a line that `parseEvent` can read. */
export function formatEvent(event: TraceEvent): string {
  return JSON.stringify(event);
}
