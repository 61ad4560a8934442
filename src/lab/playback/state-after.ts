import type { ModuleState, TraceEvent } from '../../instruments/trace/events/event.ts';
import type { Campaign, LogSummary, LiveRole } from '../node/contract.ts';
import { stopped, type LiveNode } from '../model/view.ts';

const ROLES: Readonly<Partial<Record<string, LiveRole>>> = {
  follower: 'follower',
  preCandidate: 'candidate',
  candidate: 'candidate',
  leader: 'leader',
};

type NameOf = (memberId: string) => string | null;

/** Applies one of a node's events to its state. Returns null if nothing visible changes. */
export function stateAfter(node: LiveNode, event: TraceEvent, nameOf: NameOf): LiveNode | null {
  const named = (memberId: string): string => nameOf(memberId) ?? memberId;
  switch (event.kind) {
    case 'start':
      return { ...withState(afterStart(stopped(node), event), {}), role: roleOf(node, 'follower') };
    case 'state':
      return withState(node, event.fields);
    case 'role': {
      const asks = event.role === 'candidate' || event.role === 'preCandidate';
      const campaign = { isPreVote: event.role === 'preCandidate', granted: [named(event.node)] };
      const next = {
        ...campaigning(timerReset(inTerm(node, event.term)), asks ? campaign : undefined),
        role: roleOf(node, event.role),
      };
      // A candidate votes for itself.
      return event.role === 'candidate' ? voted(next, named(event.node)) : next;
    }
    case 'leader':
      if (event.leader === null) return { ...inTerm(node, event.term), leader: null };
      return { ...timerReset(inTerm(node, event.term)), leader: named(event.leader) };
    case 'vote':
      // A pre-vote is not binding, so it changes neither the term nor the vote.
      return event.preVote ? null : voted(inTerm(node, event.term), named(event.candidate));
    case 'receive':
      return afterGrant(node, event, named(event.from)) ?? afterReceiving(node, event);
    case 'send':
      return afterSending(node, event, named(event.node));
    default:
      return afterLog(node, event);
  }
}

function withState(node: LiveNode, state: ModuleState): LiveNode {
  const { custom } = node.detail;
  return custom === undefined ? node : { ...node, detail: { ...node.detail, custom: { ...custom, state } } };
}

/** Trace events report a learner as a follower, so this preserves the learner role. */
function roleOf({ role }: LiveNode, next: string): LiveRole {
  return role === 'learner' && next === 'follower' ? role : (ROLES[next] ?? role);
}

/** A node restarts from its durable state, whose term may be older than the one that it had in memory. */
function afterStart(node: LiveNode, event: TraceEvent & { kind: 'start' }): LiveNode {
  const { term, lastIndex: last, commitIndex, snapshotIndex } = event;
  const { log } = node.detail;
  const terms = cut(log.terms, last + 1);
  const kept = { last, commitIndex, snapshotIndex, appliedIndex: snapshotIndex, durableIndex: last, terms };
  const votedFor = term === node.term ? node.detail.votedFor : null;
  return { ...node, term, detail: { ...node.detail, votedFor, log: { ...log, ...kept } } };
}

/** A new role or leader restarts the election timer, so the reported one no longer applies. */
function timerReset(node: LiveNode): LiveNode {
  return { ...node, detail: { ...node.detail, timer: null } };
}

function campaigning(node: LiveNode, campaign: Campaign | undefined): LiveNode {
  return { ...node, detail: { ...node.detail, campaign } };
}

/** Adds a granted vote to the node's tally. Returns null if the message is not a new vote for this campaign. */
function afterGrant(
  node: LiveNode,
  { message, facts }: TraceEvent & { kind: 'receive' },
  voter: string,
): LiveNode | null {
  const { campaign } = node.detail;
  if (campaign === undefined || facts['granted'] !== true || campaign.granted.includes(voter)) return null;
  const counts = campaign.isPreVote
    ? message === 'preVoteResponse' && facts['term'] === node.term + 1
    : message === 'voteResponse' && facts['term'] === node.term;
  return counts ? campaigning(node, { ...campaign, granted: [...campaign.granted, voter] }) : null;
}

const RESPONSES_WITH_TERM = ['voteResponse', 'appendResponse', 'heartbeatResponse', 'snapshotResponse'];

/**
 * Infers a term change from a received response, because a follower adopts a newer term without recording any other
 * event. Granted pre-votes are excluded, because their term may never start.
 */
function afterReceiving(
  node: LiveNode,
  { message, facts }: TraceEvent & { kind: 'receive' },
): LiveNode | null {
  const { term, granted } = facts;
  const hasTerm =
    RESPONSES_WITH_TERM.includes(message) || (message === 'preVoteResponse' && granted === false);
  return hasTerm && typeof term === 'number' && term > node.term ? inTerm(node, term) : null;
}

/** Infers a term change from a sent message, because a node can adopt a new term without recording an event. */
function afterSending(node: LiveNode, event: TraceEvent & { kind: 'send' }, name: string): LiveNode | null {
  const { term } = event.facts;
  const isOwnTerm = !event.message.startsWith('preVote');
  if (!isOwnTerm || typeof term !== 'number' || term <= node.term) return null;
  const next = inTerm(node, term);
  // The node has started another election and voted for itself.
  return event.message === 'voteRequest'
    ? campaigning(voted(next, name), { isPreVote: false, granted: [name] })
    : next;
}

/** Advances the node to `term` and clears its vote, if that term is newer. */
function inTerm(node: LiveNode, term: number): LiveNode {
  return term > node.term ? { ...node, term, detail: { ...node.detail, votedFor: null } } : node;
}

function voted(node: LiveNode, votedFor: string): LiveNode {
  return { ...node, detail: { ...node.detail, votedFor } };
}

function afterLog(node: LiveNode, event: TraceEvent): LiveNode | null {
  const { log } = node.detail;
  const changed = logAfter(log, event);
  return changed === null ? null : { ...node, detail: { ...node.detail, log: { ...log, ...changed } } };
}

function logAfter(log: LogSummary, event: TraceEvent): Partial<LogSummary> | null {
  switch (event.kind) {
    case 'append':
      return {
        last: event.first + event.terms.length - 1,
        durableIndex: Math.min(log.durableIndex, event.first - 1),
        terms: withTerms(cut(log.terms, event.first), event.first, event.terms),
      };
    case 'truncate':
      return {
        last: event.from - 1,
        durableIndex: Math.min(log.durableIndex, event.from - 1),
        terms: cut(log.terms, event.from),
      };
    case 'write':
      return event.entries === 0 ? null : { durableIndex: log.last };
    case 'commit':
      return { commitIndex: Math.max(log.commitIndex, event.to) };
    case 'apply':
      return { appliedIndex: Math.max(log.appliedIndex, event.to) };
    case 'snapshot':
      return event.origin === 'taken' ? { snapshotIndex: event.index } : afterInstall(log, event);
    default:
      return null;
  }
}

/** An installed snapshot replaces the log up to its index. */
function afterInstall(log: LogSummary, { index }: { readonly index: number }): Partial<LogSummary> {
  return {
    snapshotIndex: index,
    first: index + 1,
    last: Math.max(log.last, index),
    commitIndex: Math.max(log.commitIndex, index),
    appliedIndex: Math.max(log.appliedIndex, index),
    durableIndex: Math.max(log.durableIndex, index),
  };
}

type Terms = LogSummary['terms'];

/** The runs of terms before entry `from`. */
function cut(terms: Terms, from: number): Terms {
  return terms.filter(([first]) => first < from);
}

function withTerms(before: Terms, first: number, terms: readonly number[]): Terms {
  const runs = [...before];
  for (const [offset, term] of terms.entries())
    if (runs.at(-1)?.[1] !== term) runs.push([first + offset, term]);
  return runs;
}
