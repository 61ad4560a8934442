import { formatCount } from '../../model/texts/format.ts';

export const cancelled = 'The test is cancelled, and what it broke is healed.';
export const newCluster = 'This tab is in a cluster of its own now.';
export const startedAnew =
  'This tab has started a new cluster with its data. Share the new link under Invite.';

export function promoted(name: string): string {
  return `${name} is a voter now.`;
}

export function leads(name: string): string {
  return `${name} leads now.`;
}

export function removed(name: string): string {
  return `${name} is removed.`;
}

export function snapshot(index: number): string {
  return `The snapshot reaches entry ${formatCount(index)} now.`;
}

export function saved(file: string): string {
  return `${file} is saved.`;
}
