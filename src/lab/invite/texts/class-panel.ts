import { plural } from '../../model/texts/format.ts';

export const heading = 'Class';
export const about =
  'Students can watch your cluster and answer lesson questions on their phones. They do not join the ' +
  'cluster and cannot change it.';
export const open = 'Open a class';
export const code = 'Class QR code';
export const groups = 'Groups of three';
export const end = 'End the class';
export const aboutGroups =
  'Each group of three leaves the class and gets its own cluster to experiment with.';

export function followers(count: number): string {
  return plural(count, 'viewer');
}
