import type { TraceDetail } from './event.ts';

const KINDS: ReadonlySet<TraceDetail['kind']> = new Set([
  'start',
  'role',
  'leader',
  'vote',
  'append',
  'truncate',
  'snapshot',
  'commit',
] as const);

/** Whether `TraceInvariants` needs this event. An idle node records no such events. Stored traces mark the blocks without any, so a kind that is added here needs a new block version. */
export function isEvidence(event: TraceDetail): boolean {
  if (event.kind === 'send') return event.message === 'voteRequest' || event.message === 'voteResponse';
  return KINDS.has(event.kind);
}
