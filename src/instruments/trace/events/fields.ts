import { MESSAGE_TYPES } from '../../../core/message.ts';
import { PROXY_ACTS, type EventKind } from './event.ts';

/**
 * The type of an event's field. `count` is a non-negative integer. `ms` is a non-negative time in milliseconds, with
 * microsecond precision. `facts` is `MessageFacts`. `counts`, `digests` (32 bits each) and `texts` are arrays.
 */
export type FieldType =
  | 'count'
  | 'ms'
  | 'text'
  | 'flag'
  | 'counts'
  | 'digests'
  | 'texts'
  | 'facts'
  | { readonly oneOf: readonly string[] }
  | { readonly orNull: FieldType };

const MESSAGE = { oneOf: MESSAGE_TYPES };

/** The fields of each kind of event, without the header's, in the order in which they are stored. */
export const FIELDS: Readonly<Record<EventKind, Readonly<Record<string, FieldType>>>> = {
  start: {
    term: 'count',
    commitIndex: 'count',
    snapshotIndex: 'count',
    lastIndex: 'count',
    lastTerm: { orNull: 'count' },
  },
  stop: { reason: 'text' },
  role: { role: { oneOf: ['follower', 'preCandidate', 'candidate', 'leader'] }, term: 'count' },
  leader: { leader: { orNull: 'text' }, term: 'count' },
  vote: { candidate: 'text', term: 'count', preVote: 'flag' },
  send: { to: 'text', message: MESSAGE, facts: 'facts' },
  receive: {
    from: 'text',
    message: MESSAGE,
    facts: 'facts',
    sent: { orNull: 'count' },
    sentAt: { orNull: 'ms' },
  },
  proxy: { act: { oneOf: PROXY_ACTS }, to: 'text', message: MESSAGE, sent: 'count' },
  append: { first: 'count', prevTerm: { orNull: 'count' }, terms: 'counts', digests: 'digests' },
  truncate: { from: 'count' },
  commit: { from: 'count', to: 'count', term: 'count' },
  apply: { from: 'count', to: 'count' },
  snapshot: { index: 'count', term: 'count', origin: { oneOf: ['taken', 'installed'] } },
  configuration: { index: 'count', voters: 'texts', learners: 'texts', outgoing: { orNull: 'texts' } },
  write: { ms: 'ms', entries: 'count', registers: 'count' },
  invoke: { first: 'count', operations: 'count', f: 'text', keys: 'texts' },
  result: {
    first: 'count',
    operations: 'count',
    f: 'text',
    keys: 'texts',
    leastMs: 'ms',
    mostMs: 'ms',
    outcome: { oneOf: ['ok', 'failed', 'unknown'] },
    reason: { orNull: 'text' },
  },
  faults: { rules: 'texts', own: 'texts' },
  paused: {},
  resumed: {},
  campaign: {},
  gap: { ms: 'ms' },
  'quorum-lost': { term: 'count' },
  transfer: { to: 'text', outcome: { oneOf: ['begun', 'done', 'given-up'] } },
  removed: { term: 'count' },
  link: { peer: 'text', state: { oneOf: ['open', 'closed'] } },
  refused: { what: 'text', from: { orNull: 'text' }, reason: 'text' },
  error: { message: 'text' },
  state: { fields: 'facts' },
  log: { line: 'text' },
};

/**
 * The maximum timestamp of an event. It is below half of the largest `Date`, so a timestamp remains valid after a clock
 * offset has been added.
 */
export const MAX_TIME_MS = 4e15;

/** Rounds a time in milliseconds to the microsecond, as events store it. */
export function millis(ms: number): number {
  return Math.round(ms * 1000) / 1000;
}
