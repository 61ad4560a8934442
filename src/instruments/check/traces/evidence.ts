import type { TraceEvent } from '../../trace/events/event.ts';

const KINDS: ReadonlySet<TraceEvent['kind']> = new Set([
  'start',
  'role',
  'leader',
  'vote',
  'append',
  'truncate',
  'snapshot',
  'commit',
] as const);

/** Whether `TraceInvariants` needs this event. An idle node records no such events. */
export function isEvidence(event: TraceEvent): boolean {
  if (event.kind === 'send') return event.message === 'voteRequest' || event.message === 'voteResponse';
  return KINDS.has(event.kind);
}
