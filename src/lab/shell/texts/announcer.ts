import { plural } from '../../model/texts/format.ts';

export const subject = 'Elections and faults';
export const noLeader = 'There is no leader.';
export const noRules = 'All fault rules are cleared.';

export function leads(leader: string, term: number): string {
  return `${leader} is the leader in term ${term}.`;
}

export function rules(count: number): string {
  return `${plural(count, 'fault rule')} active.`;
}
