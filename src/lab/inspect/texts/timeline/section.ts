export const about = 'what happened where, and what led to it';

export function inPicture(counts: string): string {
  return `In the picture of the cluster: ${counts}`;
}
