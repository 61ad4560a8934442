import type { ShownNodeState } from '../../../model/view.ts';
import { listed } from './words.ts';

export const noCluster = 'Lessons are available once this tab has joined a cluster.';
export const testRuns = 'Wait for the running consistency test to finish, or cancel it.';
export const lessonElsewhere = 'Another tab is running a lesson, and will heal the cluster when it ends.';
export const broken = 'The cluster has active faults. Press Heal all before you start a lesson.';
export const votesCome = 'Three tabs are open. They will become voters shortly.';
export const threeTabs = 'Lessons need three tabs. Open them, or simulate a lesson here.';

export function tooMany(voters: number): string {
  return (
    `Lessons need exactly three voters, but this cluster has ${voters}. List three "servers" in ` +
    'config.json and start a new cluster.'
  );
}

export function noVote(voters: readonly string[]): string {
  return `This tab is not a voter. Start the lesson in tab ${listed(voters, 'or')}.`;
}

export function away(nodes: readonly { readonly name: string; readonly state: ShownNodeState }[]): string {
  const states = nodes.map(({ name, state }) => `${name} is ${state === 'gone' ? 'offline' : state}`);
  return `${listed(states)}. Lessons need all three tabs.`;
}
