import type { ClientCall } from '../../../model/view.ts';

export const client = 'Client';
export const silent = 'Requests will appear here.';
export const onlyOthers = 'Other clients are active.';
export const waits = 'waiting…';
export const absent = 'nothing';

const OWNERS = { raft: 'Raft', abd: 'ABD', custom: 'Your' };
const VERBS = { write: 'write', read: 'read', 'local-read': 'local read' };

/** Describes a client's call. `what` is the write, such as `x=1`, or the key being read. */
export function asked({ kind, at }: ClientCall, what: string): string {
  return `${VERBS[kind]} ${what}${at === null ? '' : ` at ${at}`}`;
}

export function told(answer: string): string {
  return `→ ${answer}`;
}

/** Adds the algorithm to a call description returned by `asked()`. */
export function withAlgorithm(algorithm: ClientCall['algorithm'], call: string): string {
  return `${OWNERS[algorithm]} ${call}`;
}
