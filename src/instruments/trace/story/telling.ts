import type { MemberId } from '../../../core/common/ids.ts';
import type { TraceEvent } from '../events/event.ts';

/** A human-readable explanation of why an operation's outcome is `unknown`. */
export interface TraceStory {
  readonly sentences: readonly string[];
  /** The trace event that represents the operation in the timeline, or null if none was found. */
  readonly event: { readonly node: MemberId; readonly seq: number } | null;
  /** The log entry that the leader appended for the operation. Null if there is none, or if it is unknown. */
  readonly entry: { readonly index: number; readonly term: number } | null;
}

/** The operation that a story is about. `digest` is that of its log entry, or null if the client does not know it. */
export interface Subject {
  readonly from: number;
  readonly to: number;
  readonly digest: number | null;
}

export interface Telling {
  readonly nameOf: (id: MemberId) => string;
  /** Formats a timestamp as the time of day. */
  readonly clock: (time: number) => string;
}

export type EventOf<K extends TraceEvent['kind']> = TraceEvent & { readonly kind: K };

/** The tolerance between the end times that the client and the node report for one operation. */
export const SLACK_MS = 250;

/** Formats names as “A, B and C”. */
export function listOf(names: readonly string[]): string {
  const last = names.at(-1) ?? '';
  return names.length < 2 ? last : `${names.slice(0, -1).join(', ')} and ${last}`;
}
