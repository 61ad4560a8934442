import { listed } from '../lessons.ts';
export { toFollow } from '../lessons.ts';

export function normalWrite(leader: string): string {
  return (
    `First, the client makes a normal write: x=1. The leader, ${leader}, returns “ok” as soon as two of ` +
    'the three tabs have stored it.'
  );
}

export const firstWrite = 'Make the first write';

export function firstStored(index: number, term: number, held: readonly string[]): string {
  return `The write returned “ok”: entry ${index} from term ${term} is stored on ${listed(held)}.`;
}

export function cutOff(leader: string): string {
  return (
    `Next, ${leader} will be cut off and receive a second write: y=2. It will append the entry to its ` +
    'own log and wait for the followers.'
  );
}

export function secondWrite(leader: string): string {
  return `Cut off ${leader} and make the second write`;
}

export const committedAfterAll = 'The second write was unexpectedly committed.';

export function entryAlone(leader: string): string {
  return `the entry to appear only in ${leader}’s log`;
}

export function secondStored(index: number, leader: string, outcome: string): string {
  return (
    `Entry ${index} is only in ${leader}’s log. The write returned ${outcome} because no follower ` +
    'acknowledged it. It may still be committed, or it may be lost.'
  );
}

export function whichStays(one: string, other: string, leader: string): string {
  return `${one} and ${other} will elect a new leader, and then ${leader} will reconnect. Which of the two writes will survive?`;
}

export const firstOnly = 'Only the first';
export const secondOnly = 'Only the second';
export const butMajority =
  'Two of the three tabs have the first write, and a new leader needs a vote from one of them. Every ' +
  'future leader must therefore have it.';
export const both = 'Both';
export const neither = 'Neither';
export const butPromised =
  'The first write returned “ok”, so a majority has it. Every future leader needs a vote from that ' +
  'majority, which it cannot get without that entry.';

export function butNeverHeard(one: string, other: string): string {
  return `${one} and ${other} never received the second write, so the leader they elected does not have it.`;
}

export const otherLeader = 'a new leader to commit an entry from its own term';

export const readFirst = 'Reading x';
export const readSecond = 'Reading y';

export function reads(first: string, second: string): string {
  return `The client reads ${first} for x and ${second} for y.`;
}

/** `old` is the isolated leader, and `replacement` is the term of the entry that overwrote its own. */
export function replaced(
  leader: string,
  term: number,
  old: string,
  index: number,
  replacement: number,
): string {
  return (
    `${leader} became the leader in term ${term} without the second write. ${old} therefore had to ` +
    `replace its entry ${index} with one from term ${replacement}. Only “ok” is a guarantee: after ` +
    '“unknown”, read the key to see what happened.'
  );
}
