import { isDeepStrictEqual } from 'node:util';
import type { InitialState } from '../../../src/core/raft/interface.ts';
import type { LogEntry } from '../../../src/core/raft/log-entry.ts';
import type { RaftMessage } from '../../../src/core/raft/message.ts';
import { ownKind, type Raft } from '../../../src/core/raft/state.ts';
import type { RaftMember, RecordedCall, RecordedMessage } from '../../../src/lab/counterexample/recording.ts';
import { votersOf } from '../../../src/lab/node/detail.ts';
import type { NodeEvent, RaftNode } from '../raft/driver.ts';
import { requestOf, type Fact } from '../raft/invariants.ts';
import { describeMessage } from '../raft/narrate.ts';
import { withNames } from '../search/model.ts';
import { drawable, type MessageEvent, type Observer } from './observer.ts';

/** The model's writes have no content, so the report numbers them: the first one stores 1, the second 2. */
export class RaftObserver implements Observer<RaftNode, NodeEvent, Fact> {
  readonly calls: RecordedCall[] = [];
  /** By request. */
  readonly #calls = new Map<number, RecordedCall>();
  readonly #values = new Map<number, number>();
  /** The applied entries by index, which a member may know only from its snapshot. */
  readonly #applied = new Map<number, LogEntry>();

  onStep(step: number, { raft }: RaftNode, _: NodeEvent, facts: readonly Fact[]): void {
    for (const fact of facts) {
      if (fact.kind === 'applied') for (const entry of fact.entries) this.#applied.set(entry.index, entry);
      if (fact.kind === 'called') this.#onCall(step, raft, fact.request, fact.isRead);
      if (fact.kind !== 'replied') continue;
      const call = this.#calls.get(fact.request);
      if (call === undefined) continue;
      call.answer = { outcome: fact.result.outcome, at: step };
      if (call.kind === 'read') call.value = this.#valueAt(raft, fact.appliedIndex)?.toString() ?? null;
    }
  }

  memberOf({ raft, disk }: RaftNode): RaftMember {
    const { id, role, term, votedFor, log, commitIndex, election } = raft;
    const entries = log.range(log.firstIndex, log.lastIndex);
    const others = election.votes.filter(({ voter, granted }) => granted && voter !== id);
    const isCampaigning = role === 'candidate' || role === 'preCandidate';
    const { current, outgoing } = votersOf(raft, withNames);
    return {
      algorithm: 'raft',
      name: withNames(id),
      disk: describeDisk(disk),
      role: role === 'follower' && ownKind(raft) !== 'voter' ? 'learner' : role,
      term,
      votedFor: votedFor && withNames(votedFor),
      granted: isCampaigning ? [id, ...others.map(({ voter }) => voter)].map(withNames) : [],
      voters: { current: [...current], outgoing: outgoing && [...outgoing] },
      progress: Array.from(raft.leadership?.progress ?? [], ([member, { matchIndex, nextIndex }]) => ({
        name: withNames(member),
        matchIndex: drawable(matchIndex),
        nextIndex: drawable(nextIndex),
      })),
      first: log.firstIndex,
      log: entries.map((entry) => ({ term: entry.term, content: this.#contentOf(entry) })),
      commitIndex: drawable(commitIndex),
      durableIndex: (entries.find((entry) => !isStored(entry, disk))?.index ?? log.lastIndex + 1) - 1,
      value: this.#valueAt(raft, raft.appliedIndex),
    };
  }

  messageOf(
    { raft }: RaftNode,
    { message }: MessageEvent<NodeEvent>,
  ): Pick<RecordedMessage, 'type' | 'text' | 'facts'> {
    return { type: message.type, text: describeMessage(message, raft), facts: factsOf(message) };
  }

  #onCall(step: number, { id }: Raft, request: number, isRead: boolean): void {
    const call: RecordedCall = {
      at: withNames(id),
      kind: isRead ? 'read' : 'write',
      value: isRead ? null : String(this.#valueOf(request)),
      askedAt: step,
      answer: null,
    };
    this.#calls.set(request, call);
    this.calls.push(call);
  }

  #valueOf(request: number): number {
    const value = this.#values.get(request) ?? this.#values.size + 1;
    this.#values.set(request, value);
    return value;
  }

  #contentOf(entry: LogEntry): RaftMember['log'][number]['content'] {
    const { kind } = entry.payload;
    return kind === 'command' ? this.#valueOf(requestOf(entry)) : kind;
  }

  /** The value of the last write up to this index of the member's log. */
  #valueAt({ log }: Raft, lastIndex: number): number | null {
    for (let index = Math.min(lastIndex, log.lastIndex); index > 0; index -= 1) {
      const entry = index >= log.firstIndex ? log.at(index) : this.#applied.get(index);
      if (entry?.payload.kind === 'command') return this.#valueOf(requestOf(entry));
    }
    return null;
  }
}

function isStored(entry: LogEntry, { entries, snapshot }: InitialState): boolean {
  if (entry.index <= (snapshot?.metadata.index ?? 0)) return true;
  return entries.some((stored) => isDeepStrictEqual(stored, entry));
}

function describeDisk({ hardState, snapshot, entries }: InitialState): string {
  const vote = hardState?.votedFor ? `voted for ${withNames(hardState.votedFor)}` : 'no vote';
  const last = entries.at(-1) ?? snapshot?.metadata;
  const log = last === undefined ? 'no entries' : `up to entry ${last.index} of term ${last.term}`;
  return `term ${hardState?.term ?? 0}, ${vote}, ${log}`;
}

function factsOf(message: RaftMessage): RecordedMessage['facts'] {
  // A wrong rule may not return a boolean.
  if ('granted' in message) return { granted: Boolean(message.granted as unknown) };
  if (message.type !== 'appendRequest') return {};
  return { term: message.term, prevIndex: drawable(message.prevIndex), entries: message.entries.length };
}
