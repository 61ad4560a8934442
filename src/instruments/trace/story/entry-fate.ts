import type { MemberId } from '../../../core/common/ids.ts';
import type { TraceEvent } from '../events/event.ts';
import { listOf, type EventOf, type Telling } from './telling.ts';

/** An entry that a leader has stored. */
export interface Stored {
  readonly node: MemberId;
  readonly index: number;
  readonly term: number;
  readonly time: number;
  readonly seq: number;
}

export interface Fate {
  readonly end: 'committed' | 'lost' | 'open';
  readonly sentences: readonly string[];
}

/** The entry at position `at` of an append event. */
export function entryIn({ node, first, terms, time, seq }: EventOf<'append'>, at: number): Stored {
  return { node, index: first + at, term: terms[at] ?? 0, time, seq };
}

/**
 * Determines from the trace whether the entry was committed, was lost or is still undecided, and explains that to the
 * user.
 */
export function fateOf(
  events: readonly TraceEvent[],
  { node: leader, index, term, time }: Stored,
  { nameOf, clock }: Telling,
): Fate {
  const others = new Set<MemberId>();
  let committedAt: number | null = null;
  let isReplaced = false;
  const held = new Map<MemberId, number | null>([[leader, term]]);
  for (const event of events) {
    if (event.time < time) continue;
    if (event.kind === 'append' && index >= event.first && index < event.first + event.terms.length) {
      const found = event.terms[index - event.first] ?? null;
      held.set(event.node, found);
      if (found === term && event.node !== leader) others.add(event.node);
    }
    if (event.kind === 'truncate' && event.from <= index) held.set(event.node, null);
    if (event.kind !== 'commit' || event.to < index || event.from >= index) continue;
    if (held.get(event.node) === term) committedAt ??= event.time;
    else if (held.get(event.node) !== undefined) isReplaced = true;
  }
  const name = nameOf(leader);
  const names = [...others].map(nameOf).sort();
  const stored =
    names.length === 0
      ? `Only ${name} stored it, as entry ${index}.`
      : `${name} stored it as entry ${index}, and so did ${listOf(names)}.`;
  if (committedAt !== null)
    return { end: 'committed', sentences: [stored, `It was eventually committed at ${clock(committedAt)}.`] };
  if (isReplaced)
    return {
      end: 'lost',
      sentences: [stored, 'Another entry has since replaced it, so it is lost.'],
    };
  return { end: 'open', sentences: [stored, 'It may still be committed or lost.'] };
}
