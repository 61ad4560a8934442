export function inPicture(counts: string): string {
  return `In the picture of the cluster: ${counts}`;
}
