import { isDeepStrictEqual } from 'node:util';
import { messageOf } from '../../../src/core/common/error-text.ts';
import type { MemberId } from '../../../src/core/common/ids.ts';
import type { InitialState } from '../../../src/core/raft/interface.ts';
import type { LogEntry } from '../../../src/core/raft/log-entry.ts';
import type { OperationResult } from '../../../src/core/raft/message.ts';
import { configurationInForce, ownKind, snapshotIndex, type Raft } from '../../../src/core/raft/state.ts';
import { Violation } from '../search/model.ts';

export type Fact =
  | { kind: 'called'; request: number; isRead: boolean }
  | { kind: 'replied'; at: MemberId; request: number; result: OperationResult; appliedIndex: number }
  | { kind: 'applied'; at: MemberId; term: number; entries: readonly LogEntry[] }
  | { kind: 'elected'; at: MemberId; term: number; log: Pick<InitialState, 'snapshot' | 'entries'> }
  | { kind: 'waits'; at: MemberId; readIndex: number }
  | { kind: 'snapshot'; at: MemberId; index: number; term: number }
  | { kind: 'violation'; invariant: string; detail: string };

type FactOf<Kind> = Extract<Fact, { kind: Kind }>;

/** What the invariants need to know about the past. */
export interface History {
  /** The entries that any node has applied, each with the term in which that first happened. */
  readonly committed: { readonly entry: LogEntry; readonly inTerm: number }[];
  /** By term. */
  readonly leaders: Record<number, MemberId>;
  /** By request. An open read is the index of the write that it must see, or 0. */
  readonly calls: Record<number, number | 'write' | 'failed write' | 'finished read'>;
}

export function record(history: History, fact: Fact): void {
  const { committed, calls } = history;
  switch (fact.kind) {
    case 'called':
      calls[fact.request] = fact.isRead ? lastWriteIn(committed) : 'write';
      break;
    case 'replied':
      recordReply(history, fact);
      break;
    case 'applied':
      for (const entry of fact.entries) {
        const first = (committed[entry.index - 1] ??= { entry, inTerm: fact.term });
        if (isDeepStrictEqual(first.entry, entry)) continue;
        const detail = `${fact.at} applies ${nameOf(entry)}, but a different ${nameOf(first.entry)} was applied before`;
        throw new Violation('state machine safety', detail, { index: entry.index });
      }
      break;
    case 'elected':
      recordElection(history, fact);
      break;
    case 'snapshot':
      if (committed[fact.index - 1]?.entry.term === fact.term) break;
      throw new Violation(
        'state machine safety',
        `${fact.at}'s snapshot does not end with a committed entry`,
        { index: fact.index },
      );
    case 'waits':
      if (fact.readIndex <= committed.length) break;
      throw new Violation(
        'reads wait for no lost entry',
        `${fact.at}'s read waits for entry ${fact.readIndex}, which its term did not commit`,
      );
    case 'violation':
      throw new Violation(fact.invariant, fact.detail);
  }
  if (committed.some(({ entry }) => calls[requestOf(entry)] === 'failed write'))
    throw new Violation('truthful results', 'a write was reported as failed, but is committed');
}

/** A write's command is its request id. */
export function requestOf(entry: LogEntry | undefined): number {
  return (entry?.payload.kind === 'command' ? entry.payload.command[0] : null) ?? 0;
}

/** Two logs can have different entries at one index, so an entry's name includes its term. */
export function nameOf({ index, term }: Pick<LogEntry, 'index' | 'term'>): string {
  return `entry ${index} of term ${term}`;
}

/**
 * The index of the latest applied write, or 0. Other entries change no value, so a read may miss them.
 *
 * A read must see even an unacknowledged write, because watchers and local reads already show it. Requiring an
 * acknowledgement would lengthen counterexamples, and let walks miss bugs.
 */
function lastWriteIn(committed: History['committed']): number {
  return committed.findLastIndex(({ entry }) => entry.payload.kind === 'command') + 1;
}

function recordReply(
  { committed, calls }: History,
  { at, request, result, appliedIndex }: FactOf<'replied'>,
): void {
  const call = calls[request];
  if (typeof call === 'number') {
    calls[request] = 'finished read';
    if (result.outcome !== 'ok' || appliedIndex >= call) return;
    const missed = nameOf({ index: call, term: committed[call - 1]?.entry.term ?? 0 });
    const detail = `${at}'s read misses the write in ${missed}, which was applied before the read began`;
    throw new Violation('linearizable reads', detail, { index: call });
  }
  if (call !== 'write') return;
  if (result.outcome === 'failed') calls[request] = 'failed write';
  if (result.outcome === 'ok' && requestOf(committed[result.index - 1]?.entry) !== request)
    throw new Violation('truthful results', `${at} acknowledges a write that is not committed`);
}

function recordElection({ committed, leaders }: History, { at, term, log }: FactOf<'elected'>): void {
  const first = (leaders[term] ??= at);
  if (first !== at)
    throw new Violation('election safety', `${first} and ${at} both lead term ${term}`, { term });
  for (const { entry, inTerm } of committed.slice(log.snapshot?.metadata.index))
    if (inTerm < term && !log.entries.some((own) => own.index === entry.index && own.term === entry.term))
      throw new Violation('leader completeness', `${at} leads without the committed ${nameOf(entry)}`, {
        index: entry.index,
      });
}

/** `restarted` has each node as it would start from its disk. The checks run the nodes' rules, which may throw. */
export function checkRestart(restarted: readonly Raft[], history: History): void {
  try {
    for (const [at, raft] of restarted.entries()) {
      for (const other of restarted.slice(at + 1)) checkLogMatching(raft, other);
      checkDurability(raft, restarted, history);
    }
  } catch (error) {
    if (error instanceof Violation) throw error;
    const detail = `if all nodes crashed now, an election would stop with the error "${messageOf(error)}"`;
    throw new Violation('assertions', detail);
  }
}

function checkLogMatching({ id, log }: Raft, { id: otherId, log: other }: Raft): void {
  for (const entry of log.range(other.firstIndex, other.lastIndex)) {
    const { index, term } = entry;
    if (other.termAt(index) !== term) continue;
    const previous = [log.termAt(index - 1), other.termAt(index - 1)];
    if (
      !isDeepStrictEqual(other.at(index), entry) ||
      (!previous.includes(null) && previous[0] !== previous[1])
    )
      throw new Violation(
        'log matching',
        `${id} and ${otherId} differ up to entry ${index} of term ${term}`,
        { index },
      );
  }
}

/** Every node that could be elected needs all committed entries. This finds a lost write before any node crashes. */
function checkDurability(candidate: Raft, restarted: readonly Raft[], { committed }: History): void {
  const { id, log, rules } = candidate;
  const lost = committed
    .slice(snapshotIndex(candidate))
    .find(({ entry }) => log.termAt(entry.index) !== entry.term);
  if (lost === undefined || ownKind(candidate) !== 'voter') return;
  const votes = restarted.map((voter) => ({ voter: voter.id, granted: rules.isUpToDate(log, voter.log) }));
  if (!rules.isElected(configurationInForce(candidate).configuration, votes)) return;
  const detail = `if all nodes crashed now, ${id} could be elected without the committed ${nameOf(lost.entry)}`;
  throw new Violation('durability', detail, { index: lost.entry.index });
}
