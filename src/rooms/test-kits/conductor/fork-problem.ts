import type { OpeningStatus } from '../contract/contract.ts';

/** The statuses of a tab's open clusters and guests. */
export interface TabOpenings {
  readonly name: string;
  readonly browser: object;
  readonly statuses: readonly OpeningStatus[];
}

/**
 * Returns why the tab cannot fork its room, or null if it can. `others` are the other open tabs that are members of
 * that room.
 */
export function whyNoFork(tab: TabOpenings, others: readonly TabOpenings[]): string | null {
  const { name, browser, statuses } = tab;
  const [own] = statuses;
  if (own === undefined) return `${name} has no open cluster.`;
  if (statuses.length > 1) return `${name} has several clusters open. Pass a tab with one.`;
  if (own.guest !== null) return `${name} is a guest. Pass a member’s tab.`;
  if (own.isForked) return `the room of ${name} is forked already. End that fork first.`;
  if (others.every((other) => other.browser === browser))
    return `a fork needs members in two browsers, and the room of ${name} is open in one. Open it in another browser first.`;
  const sibling = others.find((other) => other.browser === browser);
  if (sibling !== undefined)
    return `${name} shares its browser with ${sibling.name}. Close that tab, or pass a tab of another browser.`;
  return own.isEssential
    ? `the other tabs have no majority without ${name}. Pass one of them, or open the room in three browsers.`
    : null;
}
