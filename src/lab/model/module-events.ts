import { userTypeOf } from '../../instruments/trace/events/describe.ts';
import type { MessageType } from '../../core/message.ts';
import type { MessageFacts, TraceEvent } from '../../instruments/trace/events/event.ts';

/** A type repeats constantly if one link delivers this many of its requests within this time. */
const CONSTANT = { messages: 20, ms: 10_000 };

/** The events about a node as a whole, whichever algorithm is shown. */
const SHARED_KINDS: ReadonlySet<TraceEvent['kind']> = new Set([
  'start',
  'stop',
  'paused',
  'resumed',
  'gap',
  'faults',
  'link',
  'removed',
  'error',
] as const);

/** Whether a view of the user's module, or else of the built-in algorithms, shows this event. */
export function belongsTo(event: TraceEvent, isModule: boolean): boolean {
  if ('message' in event && event.kind !== 'error') return (event.message === 'custom') === isModule;
  if ('f' in event) return event.f.startsWith('custom.') === isModule;
  return SHARED_KINDS.has(event.kind) || (event.kind === 'state' || event.kind === 'log') === isModule;
}

/** The type of a module's message. A response has the type of its request. Null for any other message. */
export function exchangeOf(message: MessageType, facts: MessageFacts | undefined): string | null {
  return userTypeOf(message, facts)?.replace(/(?<=.)Response$/, '') ?? null;
}

const typesByEvents = new WeakMap<readonly TraceEvent[], ReadonlyMap<string, boolean>>();

/** The types of the module's messages, each with whether it repeats constantly, as heartbeats do. */
export function messageTypesOf(events: readonly TraceEvent[]): ReadonlyMap<string, boolean> {
  const known = typesByEvents.get(events);
  if (known !== undefined) return known;
  const types = new Map<string, boolean>();
  const arrivals = new Map<string, number[]>();
  for (const event of events) {
    if (event.kind !== 'send' && event.kind !== 'receive') continue;
    const type = exchangeOf(event.message, event.facts);
    if (type === null || types.get(type) === true) continue;
    types.set(type, false);
    if (event.kind === 'send' || event.facts['type'] !== type) continue;
    const link = `${type} ${event.from} ${event.node}`;
    const times = arrivals.get(link) ?? [];
    arrivals.set(link, times);
    times.push(event.time);
    types.set(type, event.time - (times.at(-CONSTANT.messages) ?? -Infinity) <= CONSTANT.ms);
  }
  typesByEvents.set(events, types);
  return types;
}
