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

/** `term`: null if it is not known. `own`: the entries of the log in question, if they are known. */
export type LabelOf = (index: number, term: number | null, own?: readonly LogEntryView[]) => EntryLabel;

const UNKNOWN: EntryLabel = { kind: 'unknown', text: '' };
/** A key and its value share so many characters. */
const ROOM = 11;
/** A long key leaves so many of them to its value. */
const VALUE_ROOM = 6;

/** The keys of lessons begin with this, so that they overwrite nobody's data. Labels leave it out. */
export const LESSON_KEY = 'lesson:';

/** Finds entries by index and term, which identify an entry in every log (§5.3). */
export function labelsOf(entries: readonly LogEntryView[] = []): LabelOf {
  const found = new Map<string, EntryLabel>();
  return (index, term, own) => {
    const held = own?.find((one) => one.index === index && one.term === term);
    if (held !== undefined) return labelOf(held);
    const id = `${index} ${term}`;
    let label = found.get(id);
    if (label === undefined) {
      const entry = entries.findLast((one) => one.index === index && one.term === term);
      found.set(id, (label = entry === undefined ? UNKNOWN : labelOf(entry)));
    }
    return label;
  };
}

/** `value`: null if the write deletes the key. */
export function writeLabel(key: string, value: string | null): string {
  return value === null ? text.deleted(endOf(key, VALUE_ROOM)) : assignment(key, value);
}

export function shortKey(key: string): string {
  return endOf(key, ROOM);
}

export function shortValue(value: string): string {
  return startOf(value, ROOM);
}

function labelOf({ kind, data }: LogEntryView): EntryLabel {
  if (kind !== 'transaction') return { kind: 'internal', text: text.internal[kind] ?? kind };
  if (!Array.isArray(data)) return UNKNOWN;
  // Of several changes of one key, the last one counts.
  const changes = new Map<string, string>();
  for (const instruction of data as Instruction[]) {
    const change = changeOf(instruction);
    if (change !== null) changes.set(instruction.key, change);
    if (changes.size > 1) break;
  }
  const [first, second] = changes.values();
  if (first === undefined) return { kind: 'internal', text: text.noChange };
  return { kind: 'write', text: second === undefined ? first : text.andMore(first) };
}

/** Null: the instruction is a condition, or cleans up after a session. */
function changeOf(instruction: Instruction): string | null {
  const { op, key } = instruction;
  if (op === 'SET' || op === 'OWN') return writeLabel(key, instruction.val);
  if (op === 'DELETE_PREFIX') return text.deleted(`${endOf(key, VALUE_ROOM)}*`);
  if (op === 'LOCK') return text.locked(endOf(key, VALUE_ROOM));
  return op === 'UNLOCK' ? text.unlocked(endOf(key, VALUE_ROOM)) : null;
}

function assignment(key: string, value: string): string {
  const shown = startOf(value, Math.max(VALUE_ROOM, ROOM - plainKey(key).length));
  return `${endOf(key, ROOM - Array.from(shown).length)}=${shown}`;
}

function startOf(value: string, room: number): string {
  const characters = Array.from(value.slice(0, 2 * room + 1));
  return characters.length <= room ? value : `${characters.slice(0, room - 1).join('')}…`;
}

/** Keys often share a prefix, so their ends tell them apart. */
function endOf(stored: string, room: number): string {
  const key = plainKey(stored);
  const characters = Array.from(key.slice(-2 * room - 1));
  return characters.length <= room ? key : `…${characters.slice(1 - room).join('')}`;
}

function plainKey(key: string): string {
  return key.startsWith(LESSON_KEY) ? key.slice(LESSON_KEY.length) : key;
}
