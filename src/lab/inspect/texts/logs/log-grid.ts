import { formatCount } from '../../../model/texts/format.ts';
import { preVote, roles } from '../../../common/texts/roles.ts';
import type { Role } from '../../../model/api.ts';

export const logs = 'Logs of all members';
export const silent = 'Log unknown.';
export const match = 'match';
export const next = 'next';

export function role(now: Role, term: number | null): string {
  return `${roles[now]}, term ${term}`;
}

export function inPreVote(term: number | null): string {
  return `${preVote}, term ${term}`;
}

export function progress(committed: number, applied: number): string {
  return `committed ${formatCount(committed)} · applied ${formatCount(applied)}`;
}

/** The leader's view of a follower: the last matching entry, and the next entry to send. */
export function known(matchIndex: number, nextIndex: number): string {
  return `${match} ${formatCount(matchIndex)} · ${next} ${formatCount(nextIndex)}`;
}
