import type { MemberId } from '../../../core/common/ids.ts';
import type { TraceEvent } from '../events/event.ts';

/** Why an operation ended as unknown. */
export interface TraceStory {
  readonly sentences: readonly string[];
  /** The operation's event in the timeline. Null: none is known. */
  readonly event: { readonly node: MemberId; readonly seq: number } | null;
  /** The entry that the leader appended for it. Null: there is none, or it is not known. */
  readonly entry: { readonly index: number; readonly term: number } | null;
}

export interface Telling {
  readonly nameOf: (id: MemberId) => string;
  /** The time of day. */
  readonly clock: (time: number) => string;
}

export type EventOf<K extends TraceEvent['kind']> = TraceEvent & { readonly kind: K };

/** The client and the node report the end at slightly different times. */
export const SLACK_MS = 250;

/** Formats names as “A, B and C”. */
export function listOf(names: readonly string[]): string {
  const last = names.at(-1) ?? '';
  return names.length < 2 ? last : `${names.slice(0, -1).join(', ')} and ${last}`;
}
