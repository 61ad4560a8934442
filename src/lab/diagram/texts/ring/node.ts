import type { Role } from '../../../model/api.ts';
import { roles } from '../../../common/texts/roles.ts';

export const notHeard = 'Offline';
export const asleep = 'Asleep';
export const unobserved = 'Unknown';
export const crashed = 'Crashed';

export function paused(role: Role): string {
  return `${roles[role]}, paused`;
}

/** `votedFor`: null if the member has not voted in this term. */
export function vote(term: number, votedFor: string | null): string {
  return `term ${term}, ${votedFor === null ? 'no vote' : `voted ${votedFor}`}`;
}

export const isPaused = 'Paused';
export const replica = 'Replica';
export const noReplica = 'No replica';
