import { DecodeError } from '../../../../core/common/bytes.ts';
import { unreachable } from '../../../../core/common/assert.ts';
import { RANGE_VERSION } from '../../../../core/common/cluster-version.ts';
import { decodeTransaction, encodeTransaction, type Instruction } from '../../../../core/kv/instruction.ts';
import { changesKeys } from '../../../../core/kv/ops.ts';
import type { KeyValueMachine } from '../../../../core/kv/machine.ts';
import { isUserData } from '../../../../core/kv/reserved.ts';
import { MARKS } from '../../contract/room-keys.ts';
import { versionInForce } from '../../../../core/raft/cluster-versions.ts';
import type { LogEntry, Payload } from '../../../../core/raft/log-entry.ts';
import type { Raft } from '../../../../core/raft/state.ts';
import { decodeEnvelope, encodeEnvelope } from '../../../../core/session/envelope.ts';

/**
 * A leader's first entry, which nodes compare to detect diverged logs. The term alone is not enough, because a member
 * whose browser profile was copied or reverted can lead the same term twice. A mark is an ordinary write to a reserved
 * key, so snapshots preserve it (docs/decisions/recovery.md).
 */
export interface LeaderMark {
  readonly index: number;
  readonly term: number;
  /** A random number that the leader's node drew when it started. */
  readonly run: number;
}

export interface StoredMark extends LeaderMark {
  /**
   * The `shortId` of each member that voted for this leader. If one of them later has a term below this mark's, its
   * storage has lost that vote.
   */
  readonly voters: readonly string[];
}

/** The number of most recent terms whose marks are kept in the key-value state. */
export const MARKED_TERMS = 512;

export const shortId = (member: string): string => member.slice(0, 8);

/** The keys form a ring: a term's mark overwrites the one from `MARKED_TERMS` terms before. */
const keyOf = (term: number): string => `${MARKS}${term % MARKED_TERMS}`;

/**
 * Returns a new leader's first entry, which writes its mark. Returns a no-op entry instead if the cluster version is
 * too old to hide the reserved key from apps.
 */
export function firstEntryOf(raft: Raft, run: number): Payload {
  if (versionInForce(raft) < RANGE_VERSION) return { kind: 'noop' };
  const voters = raft.election.votes.flatMap(({ voter, granted }) => (granted ? shortId(voter) : []));
  const val = [raft.term, run, ...voters].join(' ');
  const command = encodeTransaction([{ op: 'SET', key: keyOf(raft.term), val }]);
  return { kind: 'command', command: encodeEnvelope({ kind: 'plain', command }), timeMs: raft.logTimeMs };
}

/**
 * Reads the applied marks from the key-value state, oldest first, because the log may have dropped their entries.
 * `lastTerm` is the log's last term. A key's `modified` is the index of the entry that wrote it.
 */
export function marksInState(values: Pick<KeyValueMachine, 'item'>, lastTerm: number): StoredMark[] {
  const marks: StoredMark[] = [];
  for (let term = Math.max(1, lastTerm + 1 - MARKED_TERMS); term <= lastTerm; term += 1) {
    const item = values.item(keyOf(term));
    if (item !== null) marks.push(...parseMark(item.value, item.modified, term));
  }
  return marks;
}

/**
 * Returns all marks of a copy: the `applied` ones from its state, followed by those in its unapplied `entries`. Only a
 * term's first entry can be a mark. The result is limited to the last `MARKED_TERMS` marks.
 */
export function withMarksOf(entries: readonly LogEntry[], applied: readonly StoredMark[]): StoredMark[] {
  const marks = [...applied];
  let lastTerm = applied.at(-1)?.term ?? 0;
  for (const { index, term, payload } of entries) {
    if (term <= lastTerm) continue;
    lastTerm = term;
    const [first] = instructionsOf(payload);
    if (first?.op === 'SET' && first.key === keyOf(term))
      marks.push(...parseMark(first.val ?? '', index, term));
  }
  return marks.slice(-MARKED_TERMS);
}

/**
 * Returns the index of the last unapplied entry in `entries` that may change the user data in `values`, or 0 if there
 * is none. Conditions are not evaluated, so a write counts even if it will fail. Deleting a key, or making it
 * ephemeral, counts only if the key may be persistent at that point.
 */
export function lastWriteIn(entries: readonly LogEntry[], values: Pick<KeyValueMachine, 'item'>): number {
  const written = new Set<string>();
  let lastWrite = 0;
  for (const { index, payload } of entries) {
    for (const instruction of instructionsOf(payload)) {
      if (!changesKeys(instruction) || !isUserData(instruction.key)) continue;
      const { key } = instruction;
      switch (instruction.op) {
        case 'SET':
        case 'OWN':
          if (instruction.op === 'SET' && instruction.val !== null) written.add(key);
          if (written.has(key) || values.item(key)?.owner === 0) lastWrite = index;
          break;
        case 'DELETE_PREFIX':
          lastWrite = index;
          break;
        default:
          unreachable(instruction);
      }
    }
  }
  return lastWrite;
}

/**
 * Parses a stored mark, and returns it as a one-element array. The array is empty if the mark belongs to another term,
 * which is possible because terms reuse keys.
 */
function parseMark(text: string, index: number, term: number): StoredMark[] {
  const [marked, run, ...voters] = text.split(' ');
  return Number(marked) === term ? [{ index, term, run: Number(run) >>> 0, voters }] : [];
}

/**
 * Decodes the key-value instructions of an entry. Returns an empty array if the entry is not a key-value transaction.
 * That includes envelopes of kind `epochs`, whose commands are for the quorum registers.
 */
export function instructionsOf(payload: Payload): Instruction[] {
  if (payload.kind !== 'command') return [];
  try {
    const envelope = decodeEnvelope(payload.command);
    return 'command' in envelope && envelope.kind !== 'epochs' ? decodeTransaction(envelope.command) : [];
  } catch (error) {
    if (error instanceof DecodeError) return []; // Such a command changes nothing.
    throw error;
  }
}
