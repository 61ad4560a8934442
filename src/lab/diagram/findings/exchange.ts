import type { MessageType } from '../../../core/message.ts';
import type { MessageFacts, TraceEvent } from '../../../instruments/trace/events/event.ts';
import { cellAt } from '../../model/cells.ts';
import { momentAt } from '../../playback/moment-at.ts';
import type { Moments } from '../../playback/moments.ts';
import type { LiveNode } from '../../model/view.ts';
import type { Flight } from '../../playback/flights.ts';
import type { Decision, Exchange } from '../../model/findings.ts';

type Received = TraceEvent & { kind: 'receive' };
type Answer = TraceEvent & { kind: 'send' | 'refused' };

/** The possible responses to each request. A node rejects a stale leader with a `heartbeatResponse`. */
const RESPONSES: Readonly<Partial<Record<MessageType, readonly MessageType[]>>> = {
  preVoteRequest: ['preVoteResponse'],
  voteRequest: ['voteResponse'],
  appendRequest: ['appendResponse', 'heartbeatResponse'],
  heartbeat: ['heartbeatResponse'],
};
/** How many recent requests to search for the one that a response answers. */
const MAX_OPEN_REQUESTS = 20;

/** What the trace records about one message. */
export interface MessageFate {
  /** The message's fields, or null if no event recorded them. */
  readonly facts: MessageFacts | null;
  readonly hasArrived: boolean;
  /** The exchange that the message belongs to, or null if the trace contains none. */
  readonly exchange: Exchange | null;
}

/** Looks up a message in the trace. If `moments` is null, past states are unknown and cannot explain the decision. */
export function fateOf(
  { from, to, type, sent }: Flight,
  events: readonly TraceEvent[],
  moments: Moments | null,
  nameOf: (id: string) => string,
): MessageFate {
  const ofSender = events.filter(({ node }) => node === from);
  const ofReceiver = events.filter(({ node }) => node === to);
  const sending = ofSender.find(({ seq }) => seq === sent);
  const arrival = requestsFrom(from, ofReceiver).find((event) => sent !== null && event.sent === sent);
  const exchangeOf = (
    request: Received,
    own: readonly TraceEvent[],
  ): Exchange & { answer: Answer | undefined } => {
    const before = stateBefore(request, own, moments);
    const answer = answerTo(request, own, before);
    return {
      request,
      answer,
      decision: answer ? decisionOf(request, answer, before, nameOf(request.from)) : null,
    };
  };
  const earlier = requestsFrom(to, ofSender).filter(
    ({ message, seq }) => RESPONSES[message]?.includes(type) === true && seq < (sent ?? 0),
  );
  const exchange =
    type in RESPONSES
      ? arrival && exchangeOf(arrival, ofReceiver)
      : earlier
          .slice(-MAX_OPEN_REQUESTS)
          .map((request) => exchangeOf(request, ofSender))
          .findLast(({ answer }) => isSameAnswer(answer, sending));
  return {
    facts: sending?.kind === 'send' ? sending.facts : (arrival?.facts ?? null),
    hasArrived: arrival !== undefined,
    exchange: exchange ?? null,
  };
}

function requestsFrom(peer: string, own: readonly TraceEvent[]): Received[] {
  return own.filter((event): event is Received => event.kind === 'receive' && event.from === peer);
}

/** The receiver's state just before a request. Events can share a timestamp, so this compares sequence numbers. */
function stateBefore(
  { node, seq, time }: Received,
  own: readonly TraceEvent[],
  moments: Moments | null,
): LiveNode | null {
  const earlier = own.filter((event) => event.seq < seq);
  const state =
    moments && momentAt(moments, time, earlier, time - 1e-3)?.nodes.find(({ memberId }) => memberId === node);
  return state && state.seq < seq ? state : null;
}

/** Whether two events send identical responses, as happens when a node repeats a request before it is answered. */
function isSameAnswer(one: TraceEvent | undefined, other: TraceEvent | undefined): boolean {
  if (one?.kind !== 'send' || other?.kind !== 'send') return false;
  return one.message === other.message && JSON.stringify(one.facts) === JSON.stringify(other.facts);
}

/**
 * Finds the response to a request. Responses wait for disk writes, so the next one sent may answer an earlier request.
 * A match must therefore be consistent with both the request and the receiver's state.
 */
function answerTo(
  request: Received,
  own: readonly TraceEvent[],
  before: LiveNode | null,
): Answer | undefined {
  const later = until(own.slice(own.indexOf(request) + 1), ({ kind }) => kind === 'start');
  const { from, message } = request;
  // Search only up to the sender's next request of this type. The receiver decides synchronously, so it has recorded
  // its vote or refusal by then.
  const atOnce = until(
    later,
    (event) => event.kind === 'receive' && event.from === from && event.message === message,
  );
  const refusal = atOnce.find(
    (event) => event.kind === 'refused' && event.from === from && event.what === message,
  );
  const hasVoted = atOnce.some(
    (event) =>
      event.kind === 'vote' &&
      event.candidate === from &&
      event.term === request.facts['term'] &&
      event.preVote === (message === 'preVoteRequest'),
  );
  const response = later.find(
    (event) =>
      event.kind === 'send' &&
      event.to === from &&
      RESPONSES[message]?.includes(event.message) === true &&
      fits(event, request, before, hasVoted),
  );
  return (refusal ?? response) as Answer | undefined;
}

function until(events: readonly TraceEvent[], ends: (event: TraceEvent) => boolean): readonly TraceEvent[] {
  const end = events.findIndex(ends);
  return end < 0 ? events : events.slice(0, end);
}

function fits(
  { message, facts }: TraceEvent & { kind: 'send' },
  request: Received,
  before: LiveNode | null,
  hasVoted: boolean,
): boolean {
  const asked = Number(request.facts['term']);
  const term = Number(facts['term']);
  if (hasVoted) return facts['granted'] === true && term === asked;
  if (facts['granted'] === true) return false;
  // The response to a denied pre-vote carries the voter's current term, not the requested term.
  if (message === 'preVoteResponse') return before === null || term === before.term;
  if (before === null ? term < asked : term !== Math.max(asked, before.term)) return false;
  if (request.message !== 'appendRequest') return true;
  if (term > asked || message !== 'appendResponse') return term > asked && message === 'heartbeatResponse';
  const prevIndex = Number(request.facts['prevIndex']);
  if (facts['accepted'] === true) return facts['matchIndex'] === prevIndex + Number(request.facts['entries']);
  return before === null || cellAt(before.detail.log, prevIndex).term !== request.facts['prevTerm'];
}

function decisionOf(
  { message, facts }: Received,
  answer: Answer,
  before: LiveNode | null,
  candidate: string,
): Decision {
  if (answer.kind === 'refused') return { kind: 'refused', reason: answer.reason };
  const asked = Number(facts['term']);
  const term = Number(answer.facts['term']);
  const isPreVote = message === 'preVoteRequest';
  const isGranted = answer.facts['granted'] === true;
  // A pre-vote requests the sender's next term, so the sender is also behind if the voter is already in that term.
  if (term > asked || (isPreVote && !isGranted && term === asked)) return { kind: 'older-term', term };
  if (message === 'heartbeat') return { kind: 'follows' };
  if (message === 'appendRequest')
    return answer.facts['accepted'] === true
      ? { kind: 'stored', matchIndex: Number(answer.facts['matchIndex']) }
      : { kind: 'no-match' };
  const objection = before && objectionOf(before, facts, isPreVote ? null : candidate);
  if (isGranted) return { kind: 'granted', isByRules: before !== null && objection === null };
  return objection ?? { kind: isPreVote && before !== null ? 'has-leader' : 'denied' };
}

/** The reason to deny a vote under Figure 2, if any. `candidate` is null for a pre-vote, which ignores `votedFor`. */
function objectionOf(
  { term, detail }: LiveNode,
  facts: MessageFacts,
  candidate: string | null,
): Decision | null {
  const { votedFor, log } = detail;
  if (candidate !== null && term === facts['term'] && votedFor !== null && votedFor !== candidate)
    return { kind: 'voted', votedFor };
  const lastTerm = cellAt(log, log.last).term ?? 0;
  const ahead = lastTerm - Number(facts['lastTerm']) || log.last - Number(facts['lastIndex']);
  return ahead > 0 ? { kind: 'newer-log', lastIndex: log.last, lastTerm } : null;
}
