/** Converts milliseconds to the nearest number of ticks, with a minimum of 1. */
export function ticksOf(ms: number, tickMs: number): number {
  return Math.max(1, Math.round(ms / tickMs));
}
