import { plural } from '../../model/texts/format.ts';

export const heading = 'Class';
export const about =
  'Others follow this page on their phones. They see the picture and the lesson, and answer its questions. They are no members of the cluster, and can change nothing in it.';
export const open = 'Open a class';
export const code = 'Code of the class';
export const groups = 'Groups of three';
export const end = 'End the class';
export const aboutGroups =
  'In groups of three, each group has a cluster of its own. Its members leave the class, and can break everything in their cluster.';

export function followers(count: number): string {
  return plural(count, 'follower');
}
