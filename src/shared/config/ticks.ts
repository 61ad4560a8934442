/** Converts a time of `config.json` to ticks, the unit of the cores. The result is at least 1. */
export function ticksOf(ms: number, tickMs: number): number {
  return Math.max(1, Math.round(ms / tickMs));
}
