import type { Instruction } from '../../core/kv/instruction.ts';
import type { LogEntryView } from '../api.ts';
import * as text from './texts/entry-label.ts';

/**
 * What a box of a log says about its entry.
 *
 * - `write`: a client asked for it.
 * - `internal`: the cluster wrote it for itself, such as a no-op or a configuration.
 * - `unknown`: this page does not know its content.
 */
export interface EntryLabel {
  readonly kind: 'write' | 'internal' | 'unknown';
  readonly text: string;
}

/** `term`: null if it is not known. */
export type LabelOf = (index: number, term: number | null) => EntryLabel;

const UNKNOWN: EntryLabel = { kind: 'unknown', text: '' };
/** A key and its value share so many characters. */
const ROOM = 11;
/** A long key leaves so many of them to its value. */
const VALUE_ROOM = 6;

/** Finds entries by index and term, which identify an entry in every log (§5.3). */
export function labelsOf(entries: readonly LogEntryView[] = []): LabelOf {
  return (index, term) => {
    const entry = entries.findLast((one) => one.index === index && one.term === term);
    return entry === undefined ? UNKNOWN : labelOf(entry);
  };
}

function labelOf({ kind, data }: LogEntryView): EntryLabel {
  if (kind !== 'transaction') return { kind: 'internal', text: text.internal[kind] ?? kind };
  if (!Array.isArray(data)) return UNKNOWN;
  const [first, second] = (data as Instruction[]).flatMap((one) => changeOf(one) ?? []);
  if (first === undefined) return { kind: 'internal', text: text.noChange };
  return { kind: 'write', text: second === undefined ? first : text.andMore(first) };
}

/** Null: the instruction is a condition, or cleans up after a session. */
function changeOf(instruction: Instruction): string | null {
  const { op, key } = instruction;
  if (op === 'SET' || op === 'OWN')
    return instruction.val === null ? text.deleted(endOf(key, VALUE_ROOM)) : assignment(key, instruction.val);
  if (op === 'DELETE_PREFIX') return text.deleted(`${endOf(key, VALUE_ROOM)}*`);
  if (op === 'LOCK') return text.locked(endOf(key, VALUE_ROOM));
  return op === 'UNLOCK' ? text.unlocked(endOf(key, VALUE_ROOM)) : null;
}

function assignment(key: string, value: string): string {
  const shown = startOf(value, Math.max(VALUE_ROOM, ROOM - key.length));
  return `${endOf(key, ROOM - Array.from(shown).length)}=${shown}`;
}

function startOf(value: string, room: number): string {
  const characters = Array.from(value.slice(0, 2 * room + 1));
  return characters.length <= room ? value : `${characters.slice(0, room - 1).join('')}…`;
}

/** Keys often share a prefix, so their ends tell them apart. */
function endOf(key: string, room: number): string {
  const characters = Array.from(key.slice(-2 * room - 1));
  return characters.length <= room ? key : `…${characters.slice(1 - room).join('')}`;
}
