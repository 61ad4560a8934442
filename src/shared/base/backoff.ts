/** The first and the longest delay between attempts, in milliseconds. */
export interface Backoff {
  readonly first: number;
  readonly most: number;
}

/** Exponential backoff: returns the delay before the next retry. `retries` counts the earlier ones, starting at 0. */
export function backoffMs({ first, most }: Backoff, retries: number): number {
  return Math.min(first * 2 ** retries, most);
}
