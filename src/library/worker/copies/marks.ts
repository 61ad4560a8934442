import { DecodeError } from '../../../core/common/bytes.ts';
import { unreachable } from '../../../core/common/assert.ts';
import { RANGE_VERSION } from '../../../core/common/cluster-version.ts';
import { decodeTransaction, encodeTransaction, type Instruction } from '../../../core/kv/instruction.ts';
import { changesKeys } from '../../../core/kv/ops.ts';
import type { KeyValueMachine } from '../../../core/kv/machine.ts';
import { isUserData, MARKS } from '../../../core/kv/reserved.ts';
import { versionInForce } from '../../../core/raft/cluster-versions.ts';
import type { LogEntry, Payload } from '../../../core/raft/log-entry.ts';
import type { Raft } from '../../../core/raft/state.ts';
import { decodeEnvelope, encodeEnvelope } from '../../../core/session/envelope.ts';

/**
 * A browser profile that was copied or reverted can lead a term for a second time, so a term does not identify a
 * history. Each leader therefore starts its term with a mark, which nodes compare. A mark is a write of a reserved key,
 * so snapshots keep it, and so do nodes of earlier releases (docs/decisions/copied-replicas.md).
 */
export interface LeaderMark {
  readonly index: number;
  readonly term: number;
  /** A random number that the leader's node drew when it started. */
  readonly run: number;
}

export interface StoredMark extends LeaderMark {
  /**
   * The `shortId` of each member that has voted for this leader. A voter whose term is lower has forgotten that vote.
   */
  readonly voters: readonly string[];
}

/** A state keeps the marks of this many terms. */
export const MARKED_TERMS = 512;

export const shortId = (member: string): string => member.slice(0, 8);

/** The keys form a ring: a term's mark overwrites the one from `MARKED_TERMS` terms before. */
const keyOf = (term: number): string => `${MARKS}${term % MARKED_TERMS}`;

/**
 * The first entry of a new leader: its mark. It is a no-op under cluster versions that would show the reserved key to
 * apps.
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
 * All marks of a copy: those in its state (`applied`), followed by the later ones in its unapplied `entries`. Only a
 * term's first entry can be a mark. The list is cut to as many as a state keeps.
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
 * The index of the last of these unapplied entries that may change the users' data in `values`, or 0. A write counts
 * even if its condition will fail. Deleting a key, or making it ephemeral, counts only if that key may be a persistent
 * one.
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

/** Parses the value of a mark's key into a list of one mark. Empty: the key holds the mark of another term. */
function parseMark(text: string, index: number, term: number): StoredMark[] {
  const [marked, run, ...voters] = text.split(' ');
  return Number(marked) === term ? [{ index, term, run: Number(run) >>> 0, voters }] : [];
}

/**
 * The key-value instructions of an entry. This file searches them for marks and writes. Empty: it is not a transaction.
 * An envelope wraps a command with its session's data. One of kind `epochs` holds a command for the quorum registers
 * instead.
 */
function instructionsOf(payload: Payload): Instruction[] {
  if (payload.kind !== 'command') return [];
  try {
    const envelope = decodeEnvelope(payload.command);
    return 'command' in envelope && envelope.kind !== 'epochs' ? decodeTransaction(envelope.command) : [];
  } catch (error) {
    if (error instanceof DecodeError) return []; // Such a command changes nothing.
    throw error;
  }
}
