import type { Instruction } from '../../core/kv/instruction.ts';
import { isChange, isKnownOp } from '../../core/kv/ops.ts';
import type { LogEntryView } from '../model/api.ts';
import { LESSON_KEY } from '../../shared/base/script-keys.ts';
import type { KnownEntry } from '../node/contract.ts';
import type { EntryLabel } from '../model/findings.ts';
import * as text from '../texts/common.ts';

/**
 * Returns the label of the entry at `index`. `term` is null if it is unknown. `own` lists the entries of the log being
 * drawn, if they are available.
 */
export type LabelOf = (index: number, term: number | null, own?: readonly LogEntryView[]) => EntryLabel;

const UNKNOWN: EntryLabel = { kind: 'unknown', text: '' };
/**
 * The combined length limit for a key and its value, in UTF-16 code units. Nodes report slightly longer keys and values
 * than a label can show, so that the page can tell when to add an ellipsis.
 */
const ROOM = 30;
/** The key's maximum share of `ROOM`. */
const KEY_ROOM = 16;

/** Replaces the prefix of a lesson's keys in labels. A footnote on the stage explains the symbol. */
export const LESSON_MARK = '†';

/** Returns a function that looks up labels by index and term. That pair identifies an entry in every log (§5.3). */
export function labelsOf(entries: readonly KnownEntry[] = []): LabelOf {
  const found = new Map<string, EntryLabel>();
  return (index, term, own) => {
    const held = own?.find((one) => one.index === index && one.term === term);
    if (held !== undefined) return labelOf(held);
    const id = `${index} ${term}`;
    let label = found.get(id);
    if (label === undefined) {
      const forms = entries.filter((one) => one.index === index && one.term === term);
      const entry =
        forms.find(({ changedNothing }) => changedNothing) ??
        forms.find(({ run }) => run !== undefined) ??
        forms.at(-1);
      found.set(id, (label = entry === undefined ? UNKNOWN : labelOf(entry)));
    }
    return label;
  };
}

/** Formats a write for display. `value` is null if the write deletes the key. */
export function writeLabel(key: string, value: string | null): string {
  return value === null ? text.deleted(shortKey(key)) : assignment(key, value);
}

/** Shortens a key for display. Keeps the end, because keys often share a prefix. */
export function shortKey(stored: string): string {
  const key = stored.startsWith(LESSON_KEY) ? LESSON_MARK + stored.slice(LESSON_KEY.length) : stored;
  return endOf(key, KEY_ROOM);
}

/** Truncates the start of `key` to fit `room` characters, without splitting a surrogate pair. */
export function endOf(key: string, room: number): string {
  return key.length <= room ? key : `…${key.slice(key.length + 1 - room).replace(/^[\udc00-\udfff]/, '')}`;
}

/** How many of `room` characters are left for a key, after reserving up to 60% of them for its value. */
export function keyRoomBeside(value: string, room: number): number {
  return room - Math.min(value.length, Math.floor(0.6 * room));
}

/** Shortens a label to `room` characters. An assignment shows both its key and its value. */
export function fitLabel(label: string, room: number): string {
  const at = label.indexOf('=');
  if (at < 0) return startOf(label, room);
  const value = label.slice(at);
  const key = endOf(label.slice(0, at), keyRoomBeside(value, room));
  return startOf(key + value, room);
}

export function shortValue(value: string): string {
  return startOf(value, ROOM);
}

function labelOf(entry: KnownEntry): EntryLabel {
  const { run, changedNothing } = entry;
  const label = { ...contentLabel(entry), ...(changedNothing && { changedNothing }) };
  return run === undefined ? label : { ...label, kind: 'scripted', run };
}

function contentLabel({ kind, data }: LogEntryView): EntryLabel {
  if (kind !== 'transaction') return { kind: 'internal', text: text.internal[kind] ?? kind };
  if (!Array.isArray(data)) return UNKNOWN;
  // If a key changes several times, the last change wins.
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

/** Formats an instruction's change. Returns null for conditions, session cleanup and unknown instructions. */
function changeOf(instruction: Instruction): string | null {
  if (!isKnownOp(instruction.op) || !isChange(instruction)) return null;
  const { key } = instruction;
  switch (instruction.op) {
    case 'SET':
    case 'OWN':
      return writeLabel(key, instruction.val);
    case 'DELETE_PREFIX':
      return text.deleted(`${shortKey(key)}*`);
    case 'LOCK':
      return text.locked(shortKey(key));
    case 'UNLOCK':
      return text.unlocked(shortKey(key));
    case 'DISOWN':
      return null;
  }
}

function assignment(key: string, value: string): string {
  const shown = shortKey(key);
  return `${shown}=${startOf(value, ROOM - shown.length)}`;
}

/** Truncates the end of `value` to fit `room` characters, without splitting a surrogate pair. */
export function startOf(value: string, room: number): string {
  return value.length <= room ? value : `${value.slice(0, room - 1).replace(/[\ud800-\udbff]$/, '')}…`;
}

/** Whether `label` matches one of the writes that a sentence mentions. Sentences omit the prefix of lesson keys. */
export function isAmong(writes: readonly string[], label: string): boolean {
  return writes.some((write) => label === write || label === LESSON_MARK + write);
}
