import type { LogEntry } from '../../../src/core/raft/log-entry.ts';
import type { Operation, RaftMessage } from '../../../src/core/raft/message.ts';
import type { Raft } from '../../../src/core/raft/state.ts';
import { describeInbox, sentence, wordsOf } from '../search/model.ts';
import type { Action, NodeEvent, RaftNode, Turn } from './driver.ts';
import { nameOf } from './invariants.ts';

const NOUNS: Partial<Record<string, string>> = { command: 'write', noop: 'no-op' };

/** Runs the event, and describes it together with its consequences for the node. */
export function narrate(
  node: RaftNode,
  event: NodeEvent,
  run: (node: RaftNode, event: NodeEvent) => Turn,
): string {
  const cause = describeEvent(node, event);
  const { role, term, votedFor, commitIndex, requests, log } = node.raft;
  const entries = log.range(log.firstIndex, log.lastIndex);
  const calls = new Map(requests);
  const pending = new Set(node.writes);
  const heldBefore = node.held.length;
  const queued = node.inbox.length;
  const { facts, events } = run(node, event);
  const { raft, writes } = node;
  const results = event.kind === 'crash' ? [] : describeInbox(queued, node.inbox.length);
  if (raft.role !== role || raft.term !== term)
    results.push(`is now a ${wordsOf(raft.role)} in term ${raft.term}`);
  if (event.kind !== 'crash' && raft.votedFor !== null && (raft.votedFor !== votedFor || raft.term !== term))
    results.push(`votes for ${raft.votedFor === raft.id ? 'itself' : raft.votedFor}`);
  if (event.kind === 'message') {
    const responses = [...events.filter((sent) => sent.kind === 'message'), ...node.held.slice(heldBefore)];
    if (responses.some(({ message }) => isRejection(message))) results.push('rejects the request');
    if (responses.some(({ message }) => message.type === 'voteResponse' && !message.granted))
      results.push('refuses its vote');
  }
  const removed = entries.filter((entry) => isRemoved(entry, raft));
  if (removed.length > 0)
    results.push(`${event.kind === 'crash' ? 'loses' : 'deletes'} ${describeEntries(removed)}`);
  const appended = writes.flatMap((write) => (pending.has(write) ? [] : write.entries));
  if (appended.length > 0)
    results.push(
      `appends ${describeEntries(appended)} (${appended.map(({ payload }) => NOUNS[payload.kind] ?? payload.kind).join(', ')})`,
    );
  if (raft.commitIndex > commitIndex) results.push(`commits up to ${entryAt(raft, raft.commitIndex)}`);
  for (const fact of facts) {
    if (fact.kind !== 'replied') continue;
    const kind = calls.get(fact.request)?.operation.kind ?? 'call';
    results.push(`answers the ${NOUNS[kind] ?? kind} with "${fact.result.outcome}"`);
  }
  if (event.kind === 'action' && event.action.type === 'tick') results.push(...describeSent(events));
  return sentence(event.at, cause, results);
}

/** A tick's messages show which timer has fired. */
function describeSent(events: readonly NodeEvent[]): string[] {
  const messages = events.filter((event) => event.kind === 'message').map(({ message }) => message);
  return [...new Set(messages.map(({ type }) => type))].map((type) => {
    const receivers = new Set(messages.filter((each) => each.type === type).map(({ to }) => to));
    return `sends its ${wordsOf(type)} to ${[...receivers].join(', ')}`;
  });
}

function isRemoved({ index, term }: LogEntry, { log }: Raft): boolean {
  return index >= log.firstIndex && log.termAt(index) !== term;
}

function isRejection(message: RaftMessage): boolean {
  return message.type === 'appendResponse' && message.result.kind === 'rejected';
}

function describeEvent({ raft, writes: [write] }: RaftNode, event: NodeEvent): string {
  if (event.kind === 'crash') return 'crashes and restarts';
  if (event.kind === 'action') return describeAction(event.action);
  if (event.kind === 'message') return `receives ${event.from}'s ${describeMessage(event.message, raft)}`;
  if (write?.snapshot) return 'stores its snapshot on disk';
  return `stores ${write?.entries.length ? describeEntries(write.entries) : 'its term and vote'} on disk`;
}

const ACTIONS = {
  busy: 'becomes busy',
  campaign: 'is told to start an election',
  compact: 'takes a snapshot',
  expire: 'reaches the deadline of a call',
  heartbeat: 'sends heartbeats',
  hurry: 'is told that the leader has left',
  tick: 'lets one tick pass',
  timeout: 'hears nothing for an election timeout',
};

function describeAction(action: Action): string {
  return action.type === 'request'
    ? `is asked to ${describeOperation(action.operation)}`
    : ACTIONS[action.type];
}

function describeOperation(operation: Operation): string {
  if (operation.kind === 'change')
    return operation.changes.map(({ kind, id }) => `${kind} ${id}`).join(' and ');
  if (operation.kind === 'transfer') return `make ${operation.to} the leader`;
  if (operation.kind === 'read') return 'read';
  return operation.repeatable ? 'write, with retries' : 'write';
}

/** `raft` is the message's sender or its receiver. */
export function describeMessage(message: RaftMessage, raft: Raft): string {
  // After a change of term, the node may have another entry at the index that the message refers to.
  const entryOf = (index: number): string =>
    raft.term === message.term ? entryAt(raft, index) : `index ${index}, sent in term ${message.term}`;
  switch (message.type) {
    case 'appendRequest':
      return message.entries.length > 0
        ? describeEntries(message.entries)
        : `commit index ${message.commitIndex}`;
    case 'appendResponse':
      if (message.result.kind === 'rejected') return 'rejection of an append';
      return `acknowledgement of ${entryOf(message.result.matchIndex)}`;
    case 'preVoteResponse':
    case 'voteResponse':
      return `${wordsOf(message.type)} "${message.granted ? 'yes' : 'no'}" for term ${message.term}`;
    case 'commitOffer':
      return `offer to commit ${entryOf(message.storedIndex)}`;
    case 'forwardRequest':
      return 'forwarded write';
    case 'forwardResponse':
      return `result "${message.result.outcome}" for the forwarded write`;
    case 'timeoutNow':
      return 'request to start an election';
    default:
      return `${wordsOf(message.type)} of term ${message.term}`;
  }
}

function entryAt({ log }: Raft, index: number): string {
  const term = log.termAt(index);
  return term === null ? `index ${index}` : nameOf({ index, term });
}

/** For example, "entries 4, 5 of term 2 and entry 6 of term 3". */
function describeEntries(entries: readonly LogEntry[]): string {
  const terms = [...new Set(entries.map(({ term }) => term))];
  const groups = terms.map((term) => {
    const indexes = entries.filter((entry) => entry.term === term).map(({ index }) => index);
    return `${indexes.length === 1 ? 'entry' : 'entries'} ${indexes.join(', ')} of term ${term}`;
  });
  return groups.join(' and ');
}
