import type { ShownNodeState } from '../../../model/view.ts';
import { listed } from './words.ts';

export const noCluster = 'Lessons begin once this tab is part of a cluster.';
export const testRuns = 'A consistency test is under way. Wait for its end, or cancel it.';
export const lessonElsewhere = 'A lesson is under way in another tab. It heals the cluster at its end.';
export const broken = 'Something is broken. Press Heal all, and a lesson can begin.';
export const votesCome = 'Three tabs are open. They get their votes in a moment.';
export const threeTabs = 'Lessons need three tabs. Open them, or simulate a lesson here.';

export function tooMany(voters: number): string {
  return `Lessons need a cluster of three voters, and this one has ${voters}. Name three "servers" in config.json, and start a new cluster.`;
}

export function noVote(voters: readonly string[]): string {
  return `Begin a lesson in the tab of ${listed(voters, 'or')}: this tab has no vote.`;
}

export function away(nodes: readonly { readonly name: string; readonly state: ShownNodeState }[]): string {
  const states = nodes.map(({ name, state }) => `${name} is ${state === 'gone' ? 'not open' : state}`);
  return `${listed(states)}. Lessons need all three tabs.`;
}
