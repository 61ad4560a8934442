import { listed } from '../words.ts';
export { toFollow } from '../words.ts';

export function normalWrite(leader: string): string {
  return `First, the client makes a normal write: x=1. The leader, ${leader}, says “ok” as soon as two of the three tabs have stored it.`;
}

export const firstWrite = 'Make the first write';

export function firstStored(index: number, term: number, held: readonly string[]): string {
  return `The answer is “ok”: entry ${index} of term ${term} is on the disks of ${listed(held)}.`;
}

export function cutOff(leader: string): string {
  return `Next, ${leader} will be cut off, and get a second write: y=2. It stores the write itself, and then waits for the others.`;
}

export function secondWrite(leader: string): string {
  return `Cut ${leader} off, and make the second write`;
}

export const committedAfterAll = 'The second write was committed after all.';

export function entryAlone(leader: string): string {
  return `the entry in the log of ${leader} alone`;
}

export function secondStored(index: number, leader: string, outcome: string): string {
  return `Entry ${index} is in the log of ${leader} only. The answer is ${outcome}: no other tab has confirmed the write. It may still come to count, or it may be lost.`;
}

export function whichStays(one: string, other: string, leader: string): string {
  return `${one} and ${other} elect a new leader, and then ${leader} comes back. Which of the two writes will be there in the end?`;
}

export const firstOnly = 'The first only';
export const secondOnly = 'The second only';
export const butMajority =
  'Two of three tabs have the first, and a new leader needs the vote of one of them. So no leader can lack it.';
export const both = 'Both';
export const neither = 'Neither';
export const butPromised =
  'The first was “ok”, so a majority has it. Every later leader needs a vote from that majority, and gets it only with that entry.';

export function butNeverHeard(one: string, other: string): string {
  return `${one} and ${other} have never heard of the second, and elected a leader that does not have it.`;
}

export const otherLeader = 'another leader, with an entry of its own committed';

export const readFirst = 'The read of the first';
export const readSecond = 'The read of the second';

export function reads(first: string, second: string): string {
  return `The client reads ${first} for x, and ${second} for y.`;
}

/** `old`: the leader that was cut off. `replacement`: the term of the entry in the place of its own. */
export function replaced(
  leader: string,
  term: number,
  old: string,
  index: number,
  replacement: number,
): string {
  return `${leader} became the leader in term ${term} without the second write. So ${old} had to replace its entry ${index} by one of term ${replacement}. “Ok” is a promise, and “unknown” is none: read the value again to see what became of it.`;
}
