import { DecodeError } from '../../core/common/bytes.ts';
import type { LogEntry } from '../../core/raft/log-entry.ts';
import { decodeEnvelope, uncompressedLength } from '../../core/session/envelope.ts';

/** Longer commands are not decoded for display, because that would slow down each write. They have no label. */
const MAX_COMMAND_BYTES = 16_384;

/** A command's position in its session. */
interface Place {
  readonly session: number;
  readonly sequence: number;
  /** The sequence number of the command that must take effect before this one, or null. */
  readonly after: number | null;
  readonly lowestPending: number;
}

const places = new WeakMap<LogEntry, Place | null>();

export function isTooLongToDecode({ payload }: LogEntry): boolean {
  return payload.kind === 'command' && uncompressedLength(payload.command) > MAX_COMMAND_BYTES;
}

/**
 * Finds the entries that have no effect: duplicates of a retried command, and commands that overtook an earlier one
 * (docs/decisions/consensus.md). `entries` must be consecutive. The result is conservative: it omits any entry that cannot
 * be proven to be ignored from `entries` alone.
 */
export function ignoredAmong(entries: readonly LogEntry[]): Set<LogEntry> {
  const ignored = new Set<LogEntry>();
  /** The numbers of the commands that have taken effect, by session. */
  const applied = new Map<number, number[]>();
  for (const entry of entries) {
    // Forget all sessions after an entry that is too long to decode, because it could belong to any of them.
    if (isTooLongToDecode(entry)) applied.clear();
    const place = placeOf(entry);
    if (place === null) continue;
    const before = applied.get(place.session) ?? [];
    if (isIgnored(place, before)) ignored.add(entry);
    else if (before.length > 0 || (place.after ?? 0) < place.lowestPending)
      applied.set(place.session, [...before, place.sequence]);
  }
  return ignored;
}

function isIgnored({ sequence, after }: Place, applied: readonly number[]): boolean {
  if (applied.includes(sequence)) return true;
  const last = Math.max(...applied);
  return applied.length > 0 && after !== null && (sequence < last || last < after);
}

function placeOf(entry: LogEntry): Place | null {
  if (!places.has(entry)) places.set(entry, decodePlace(entry));
  return places.get(entry) ?? null;
}

function decodePlace(entry: LogEntry): Place | null {
  if (entry.payload.kind !== 'command' || isTooLongToDecode(entry)) return null;
  try {
    const envelope = decodeEnvelope(entry.payload.command);
    if (envelope.kind !== 'ordered' && envelope.kind !== 'session') return null;
    const { session, sequence, lowestPending } = envelope;
    return { session, sequence, lowestPending, after: envelope.kind === 'ordered' ? envelope.after : null };
  } catch (error) {
    if (error instanceof DecodeError) return null;
    throw error;
  }
}
