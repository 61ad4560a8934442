import { formatCount } from '../../model/texts/format.ts';

export const cancelled = 'The test was cancelled and its faults were healed.';
export const newCluster = 'This tab is now in a new cluster.';
export const startedAnew =
  'This tab has started a new cluster with its data. Share the new link under Invite.';

export function promoted(name: string): string {
  return `${name} is now a voter.`;
}

export function leads(name: string): string {
  return `${name} is now the leader.`;
}

export function removed(name: string): string {
  return `${name} was removed.`;
}

export function snapshot(index: number): string {
  return `Took a snapshot up to entry ${formatCount(index)}.`;
}

export function saved(file: string): string {
  return `Saved ${file}.`;
}
