const reduced = matchMedia('(prefers-reduced-motion: reduce)');

/** Whether the person wants less motion. */
export function isCalm(): boolean {
  return reduced.matches;
}
