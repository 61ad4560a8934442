export function inPicture(counts: string): string {
  return `Cluster diagram: ${counts}`;
}

export function requested(operation: string): string {
  return `This tab requested ${operation}.`;
}
