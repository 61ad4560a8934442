export { toFollow } from '../lessons.ts';

export function split(old: string, term: number, one: string, other: string): string {
  return (
    `${old} is the leader. Each leader is elected for a numbered term, and ${old}’s is term ${term}. ` +
    `Next, the network will be partitioned. ${old} will be alone on one side, with ${one} and ${other} ` +
    'on the other.'
  );
}

export const splitNetwork = 'Split the network';
export const anotherLeader = 'a new leader';

interface Leader {
  readonly name: string;
  readonly term: number;
}

export function twoLeaders(old: Leader, young: Leader): string {
  return (
    `There are two leaders: ${old.name} in term ${old.term}, and ${young.name} in term ${young.term}. ` +
    `${old.name} has not noticed the partition. (It would soon step down, so the lesson has paused it ` +
    'for you.)'
  );
}

export function toPause(name: string): string {
  return `${name} to pause`;
}

export function gaveUp(name: string): string {
  return `${name} stepped down before the lesson could observe both leaders. Try again.`;
}

export const whichCounts =
  'Both tabs believe that they are the leader. Each will now receive a write. Which write will be committed?';

export function thatOf(name: string): string {
  return `${name}’s write`;
}

export function butReachesNone(old: string, one: string, other: string): string {
  return `${old} needs ${one} or ${other} to store its entry, but cannot reach either.`;
}

export const both = 'Both';
export const butInCommon =
  'That would be split brain, which Raft prevents: each leader needs a majority, and any two majorities overlap.';
export const neither = 'Neither';

export function butMajority(one: string, other: string): string {
  return `${one} and ${other} can still reach each other, and two of three is a majority.`;
}

export function writeAt(name: string): string {
  return `The write at ${name}`;
}

export const bothEntries = 'both leaders to append their entries';

/** `logs` counts the logs that contain the old leader's entry. `outcome` is the result of that write. */
export function youngCounts(
  holders: readonly string[],
  young: string,
  old: string,
  index: number,
  logs: number,
  outcome: string,
): string {
  return `${holders.join(' and ')} stored ${young}’s write and form a majority, so it is committed. ${old}’s write is entry ${index} in ${logs === 1 ? 'its own log only' : `${logs} logs`}. Its client received ${outcome}.`;
}

export function whatBecomes(name: string, index: number): string {
  return `Now reconnect ${name}. What will happen to its entry ${index}, which no other tab has?`;
}

/** `lost` is the old leader's entry, and `now` is the term of the entry that replaced it. */
export function replaced(
  name: string,
  { term, leader, now }: { readonly term: number; readonly leader: string | null; readonly now: number },
  lost: { readonly index: number; readonly term: number },
  followers: readonly string[],
): string {
  return (
    `${name} saw term ${term}, which is higher than its own. It now follows ${leader ?? 'no leader'}. ` +
    `Its entry ${lost.index} from term ${lost.term} was discarded. It now has the same entry from term ` +
    `${now} as ${followers.join(' and ')}.`
  );
}
