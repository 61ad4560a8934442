import type { MessageType } from '../../../../core/message.ts';
import type { MessageFacts, TraceEvent } from '../../../../trace/event.ts';
import { cellAt } from '../../../inspect/logs/grid.ts';
import type { LiveNode } from '../../../view.ts';
import type { Flight } from '../flights.ts';

type Received = TraceEvent & { kind: 'receive' };
type Answer = TraceEvent & { kind: 'send' | 'refused' };

/** The responses to each request. A node tells a leader of an older term so by a `heartbeatResponse`. */
const RESPONSES: Readonly<Partial<Record<MessageType, readonly MessageType[]>>> = {
  preVoteRequest: ['preVoteResponse'],
  voteRequest: ['voteResponse'],
  appendRequest: ['appendResponse', 'heartbeatResponse'],
  heartbeat: ['heartbeatResponse'],
};
/** A response is looked for within this time, in milliseconds. */
const ANSWER_MS = 5000;

/** What the receiver of a request has decided, and why. The decision is the one that it has really sent. */
export type Decision =
  | { readonly kind: 'refused'; readonly reason: string }
  | { readonly kind: 'older-term'; readonly term: number }
  /** `isByRules`: the state of the voter explains it. A node whose rule is switched off grants other votes too. */
  | { readonly kind: 'granted'; readonly isByRules: boolean }
  | { readonly kind: 'voted'; readonly votedFor: string }
  | { readonly kind: 'newer-log'; readonly lastIndex: number; readonly lastTerm: number }
  | { readonly kind: 'stored'; readonly matchIndex: number }
  | { readonly kind: 'has-leader' | 'denied' | 'no-match' | 'follows' };

/** A request that has arrived. `decision` is null while its receiver has not answered. */
export interface Exchange {
  readonly request: Received;
  readonly decision: Decision | null;
}

/** What the events tell about one message. */
export interface Fate {
  /** Null: no event has them. */
  readonly facts: MessageFacts | null;
  readonly hasArrived: boolean;
  /** The exchange of which it is the request or the response. Null: there is none, or the events lack it. */
  readonly exchange: Exchange | null;
}

/** `stateBefore` gives the receiver's state before an event, and `nameOf` a member's name. */
export function fateOf(
  { from, to, type, sent }: Flight,
  events: readonly TraceEvent[],
  stateBefore: (event: Received) => LiveNode | null,
  nameOf: (id: string) => string,
): Fate {
  const between = events.filter(({ node }) => node === from || node === to);
  const sending = between.find((event) => event.node === from && event.seq === sent);
  const arrivals = between.filter((event): event is Received => event.kind === 'receive');
  const arrival = arrivals.find(
    (event) => event.node === to && event.from === from && sent !== null && event.sent === sent,
  );
  const isAnsweredBy = (event: Received): boolean =>
    event.node === from &&
    event.from === to &&
    RESPONSES[event.message]?.includes(type) === true &&
    isSameAnswer(answerTo(event, between), sending);
  const earlier = arrivals.filter(
    ({ time }) => time <= (sending?.time ?? 0) && time > (sending?.time ?? 0) - ANSWER_MS,
  );
  const request = type in RESPONSES ? arrival : earlier.findLast(isAnsweredBy);
  const answer = request && answerTo(request, between);
  const decision =
    request && answer ? decisionOf(request, answer, stateBefore(request), nameOf(request.from)) : null;
  return {
    facts: sending?.kind === 'send' ? sending.facts : (arrival?.facts ?? null),
    hasArrived: arrival !== undefined,
    exchange: request === undefined ? null : { request, decision },
  };
}

/** A leader may repeat a request before its answer comes. The acceptances of all copies are equal. */
function isSameAnswer(one: TraceEvent | undefined, other: TraceEvent | undefined): boolean {
  if (one?.kind !== 'send' || other?.kind !== 'send') return false;
  return (
    one === other || (one.facts['accepted'] === true && one.facts['matchIndex'] === other.facts['matchIndex'])
  );
}

/**
 * A node answers before it takes the next request of the same kind. Only the acceptance of entries waits for the disk,
 * and it names their last index.
 */
function answerTo(request: Received, events: readonly TraceEvent[]): Answer | undefined {
  const { node, from, message, facts, time } = request;
  const lastIndex = Number(facts['prevIndex']) + Number(facts['entries']);
  let isNewest = true;
  for (const event of events.slice(events.indexOf(request) + 1)) {
    if (event.node !== node) continue;
    if (event.kind === 'start' || event.time > time + ANSWER_MS) break;
    if (event.kind === 'receive' && event.from === from) isNewest &&= event.message !== message;
    if (event.kind === 'refused' && isNewest && event.from === from && event.what === message) return event;
    if (event.kind !== 'send' || event.to !== from || !RESPONSES[message]?.includes(event.message)) continue;
    if (event.facts['accepted'] === true) {
      if (event.facts['matchIndex'] === lastIndex) return event;
    } else if (isNewest) {
      const isOfHeartbeat =
        message === 'appendRequest' &&
        event.message === 'heartbeatResponse' &&
        event.facts['term'] === facts['term'];
      if (!isOfHeartbeat) return event;
    }
  }
  return undefined;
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
  // A pre-vote asks about the term after the sender's.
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

/** Why Figure 2 denies a vote. `candidate` is null in a pre-vote, which needs no vote to be free. */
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
