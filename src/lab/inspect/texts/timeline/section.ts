export function inPicture(counts: string): string {
  return `Cluster diagram: ${counts}`;
}
