export { toFollow } from '../words.ts';

export function split(old: string, term: number, one: string, other: string): string {
  return `${old} is the leader. Each leader has a number, its term: ${old} leads in term ${term}. Next, the network splits. ${old} will be alone on one side, with ${one} and ${other} on the other.`;
}

export const splitNetwork = 'Split the network';
export const anotherLeader = 'another leader';

interface Leader {
  readonly name: string;
  readonly term: number;
}

export function twoLeaders(old: Leader, young: Leader): string {
  return `There are two leaders: ${old.name} in term ${old.term}, and ${young.name} in term ${young.term}. ${old.name} has not noticed that anything has changed. (It would give up after a while, so it is paused until you have looked.)`;
}

export function toPause(name: string): string {
  return `${name} to pause`;
}

export function gaveUp(name: string): string {
  return `${name} had given up its lead before both were seen to lead. Try again.`;
}

export const whichCounts = 'Both believe that they lead. Each of them gets a write. Which write will count?';

export function thatOf(name: string): string {
  return `That of ${name}`;
}

export function butReachesNone(old: string, one: string, other: string): string {
  return `${old} would need ${one} or ${other} to store its entry, too, and reaches neither.`;
}

export const both = 'Both';
export const butInCommon =
  'Each would need two of three to store its entry, and two such majorities have a member in common.';
export const neither = 'Neither';

export function butMajority(one: string, other: string): string {
  return `${one} and ${other} still reach each other, and two of three are a majority.`;
}

export function writeAt(name: string): string {
  return `The write at ${name}`;
}

export const bothEntries = 'both entries in their logs';

/** `logs`: how many have the entry of the old leader. `outcome`: what its client was told. */
export function youngCounts(
  holders: readonly string[],
  young: string,
  old: string,
  index: number,
  logs: number,
  outcome: string,
): string {
  return `${holders.join(' and ')} have stored the write of ${young}: a majority, so it is committed. The write of ${old} is entry ${index} in ${logs === 1 ? 'its own log only' : `${logs} logs`}. Its client was told ${outcome}.`;
}

export function whatBecomes(name: string, index: number): string {
  return `Now connect ${name} again. What becomes of its entry ${index}, which nobody else has?`;
}

/** `lost`: the entry of the old leader. `now`: the term of the one in its place. */
export function replaced(
  name: string,
  { term, leader, now }: { readonly term: number; readonly leader: string | null; readonly now: number },
  lost: { readonly index: number; readonly term: number },
  followers: readonly string[],
): string {
  return `${name} heard of term ${term}, which is higher than its own. So it follows ${leader ?? 'nobody'}. Its entry ${lost.index} of term ${lost.term} is gone. The entry of term ${now} has taken its place, as in the logs of ${followers.join(' and ')}.`;
}
