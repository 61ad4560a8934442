import { sameBytes } from '../../core/common/bytes.ts';
import type { LogEntry } from '../../core/raft/log-entry.ts';

/** Log Matching (§5.3): the same index and term always mean the same entry and the same entries before it. */
export class LogMatching {
  /** For each (index, term): the entry and the term of the entry before it. */
  readonly #entries = new Map<string, { readonly prevTerm: number; readonly entry: LogEntry }>();

  /** Records an entry that a node appends. Returns how it differs from an earlier append, or null. */
  add(entry: LogEntry, prevTerm: number): string | null {
    const key = `${entry.index}/${entry.term}`;
    const known = this.#entries.get(key) ?? { prevTerm, entry };
    this.#entries.set(key, known);
    if (known.prevTerm === prevTerm && (known.entry === entry || samePayload(known.entry, entry)))
      return null;
    return `differs from other nodes in entry ${entry.index} of term ${entry.term}, or in the preceding entry`;
  }

  forgetBefore(index: number): void {
    for (const [key, { entry }] of this.#entries) if (entry.index < index) this.#entries.delete(key);
  }
}

function samePayload(a: LogEntry, b: LogEntry): boolean {
  if (a.payload.kind !== b.payload.kind) return false;
  if (a.payload.kind === 'command' && b.payload.kind === 'command')
    return sameBytes(a.payload.command, b.payload.command);
  return JSON.stringify(a.payload) === JSON.stringify(b.payload);
}
