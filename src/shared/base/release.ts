/** The major version of this release. Members and guests state it when they greet (docs/internals/compatibility.md). */
export const RELEASE = 3;

/** The last release that states no number. */
const UNNUMBERED = 2;

/** Only consecutive releases share a room. The newer of two tabs decides, because the older one may not know the rule. */
export function isTooOld(release = UNNUMBERED): boolean {
  return release < RELEASE - 1;
}
