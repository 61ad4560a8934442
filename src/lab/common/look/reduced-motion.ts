const reduced = matchMedia('(prefers-reduced-motion: reduce)');

/** Whether the user prefers reduced motion. */
export function isCalm(): boolean {
  return reduced.matches;
}
