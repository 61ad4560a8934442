import type { MessageType } from '../../core/message.ts';
import { wasBlocked } from '../../shared/config/fault-rule.ts';
import type { MessageFacts, TraceEvent } from '../../instruments/trace/events/event.ts';
import { firstAt } from '../../shared/base/first-at.ts';
import type { Algorithm } from '../model/api.ts';

/** A message as it is drawn. `end`: what happens to it. */
export interface Flight {
  readonly from: string;
  readonly to: string;
  readonly type: MessageType;
  /** The sequence number of the send event, or null if the sender has tracing off. */
  readonly sent: number | null;
  readonly end: 'arrives' | 'dropped' | 'held';
  /** The fraction of the distance traveled, from 0 to 1. */
  readonly progress: number;
  /** The message fields recorded in the trace. Absent if the page does not have the send event. */
  readonly facts?: MessageFacts | undefined;
}

/** A simulated message, whose start and end times are known. Times are in milliseconds since the epoch. */
export interface Transit extends Omit<Flight, 'progress'> {
  readonly leftAt: number;
  readonly endsAt: number;
}

/** The messages in flight at time `at`. They avoid the ends of a link, where a label would cover a card. */
export function flightsOf(transits: readonly Transit[], at: number): Flight[] {
  return transits.flatMap(({ leftAt, endsAt, ...flight }) => {
    const share = (at - leftAt) / Math.max(1, endsAt - leftAt);
    return share < 0 || share > 1 ? [] : { ...flight, progress: 0.1 + 0.8 * share };
  });
}

export const FLIGHT_KINDS = {
  raft: ['vote', 'append', 'heartbeat', 'snapshot', 'other'],
  abd: ['query', 'store'],
  custom: ['custom'],
} as const;
export type FlightKind = (typeof FLIGHT_KINDS)[Algorithm][number];

/** The minimum real time for which a message is animated. Actual delivery takes less than a millisecond. */
export const FLIGHT_MS = 450;
/** A slow message's animation starts at most this long before its arrival. */
const MAX_REAL_MS = 2000;
const MAX_FLIGHTS = 48;
/** How far to search back from a `proxy` event for its `send` event. The proxy acts at once, so they are close. */
const MAX_EVENTS_SINCE_SEND = 32;

export function flightKind(type: MessageType): FlightKind {
  if (type === 'custom') return type;
  if (/vote/i.test(type) || type === 'timeoutNow') return 'vote';
  if (type.startsWith('append')) return 'append';
  if (type.startsWith('heartbeat')) return 'heartbeat';
  if (type.startsWith('registerQuery')) return 'query';
  if (type.startsWith('registerStore')) return 'store';
  return type.startsWith('snapshot') ? 'snapshot' : 'other';
}

export function isSameMessage(one: Flight, other: Flight): boolean {
  return one.from === other.from && one.to === other.to && one.sent === other.sent;
}

export function algorithmOf({ type }: Pick<Flight, 'type'>): Algorithm {
  if (type === 'custom') return type;
  return type.startsWith('register') ? 'abd' : 'raft';
}

export interface InFlight {
  readonly flights: readonly Flight[];
  /** The number of messages omitted because there were too many to draw. */
  readonly skipped: number;
}

/**
 * The messages in flight at time `at`. `events` must be sorted by time, and `slowness` is the playback's slow-motion
 * factor. Messages move at their real speed unless that is too fast to follow.
 */
export function flightsAt(
  events: readonly TraceEvent[],
  at: number,
  slowness: number,
  isWanted: (flight: Flight) => boolean = () => true,
): InFlight {
  const leastMs = FLIGHT_MS / slowness;
  const flights: Flight[] = [];
  let skipped = 0;
  for (let place = firstAt(events, ({ time }) => time, at - leastMs); place < events.length; place += 1) {
    const event = events[place];
    if (event === undefined || event.time > at + MAX_REAL_MS) break;
    const found = flightOf(event, at, leastMs);
    const flight = found && { ...found, facts: factsAt(events, place) };
    if (flight === null || !isWanted(flight)) continue;
    if (flights.length < MAX_FLIGHTS) flights.push(flight);
    else skipped += 1;
  }
  return { flights, skipped };
}

/** The facts of the message that is received, dropped or held in the event at `place`. */
export function factsAt(events: readonly TraceEvent[], place: number): MessageFacts | undefined {
  const event = events[place];
  if (event?.kind === 'receive') return event.facts;
  if (event?.kind !== 'proxy') return undefined;
  const before = events.slice(Math.max(0, place - MAX_EVENTS_SINCE_SEND), place);
  const send = before.findLast(({ node, seq }) => node === event.node && seq === event.sent);
  return send?.kind === 'send' ? send.facts : undefined;
}

function flightOf(event: TraceEvent, at: number, leastMs: number): Flight | null {
  if (event.kind === 'receive') {
    if (event.message === 'ping' || event.message === 'pong') return null;
    const leaves = Math.max(event.sentAt ?? event.time, event.time - MAX_REAL_MS);
    const tookMs = Math.max(leastMs, event.time - leaves);
    if (at < leaves || at >= leaves + tookMs) return null;
    const progress = (at - leaves) / tookMs;
    const { from, node: to, message: type, sent } = event;
    return { from, to, type, sent, end: 'arrives', progress };
  }
  if (event.kind !== 'proxy' || !wasBlocked(event.act)) return null;
  if (at < event.time || at >= event.time + leastMs) return null;
  const progress = (at - event.time) / leastMs;
  return { from: event.node, to: event.to, type: event.message, sent: event.sent, end: event.act, progress };
}
