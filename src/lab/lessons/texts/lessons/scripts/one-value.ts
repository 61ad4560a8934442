import { listed } from '../words.ts';

/** The leader comes first. */
export function threeCopies(leader: string, tabs: readonly string[]): string {
  return `Three tabs, ${listed(tabs)}, keep one list of writes. That list is called the log. Each tab has a copy of it on its own disk, and each write becomes an entry in it. ${leader} is the leader, and every write goes through it. Let the client write the colour blue, and watch the three logs.`;
}

export const writeBlue = 'Write “blue”';

export function blueStored(index: number, leader: string, held: readonly string[]): string {
  return `The write colour=blue is entry ${index} of the log. ${leader} wrote it to its own disk, and sent it to the others. Now it is on the disks of ${listed(held)}.`;
}

export function howMany(away: string): string {
  return `Next, the colour becomes green. This time ${away} will be cut off, and cannot get the entry. How many of the three tabs need the entry before the write counts?`;
}

export const one = 'One: the leader';
export const two = 'Two';
export const three = 'All three';

export function butGoneWithIt(leader: string): string {
  return `If only ${leader} had it, it would be gone with that one tab.`;
}

export function butConfirmed(away: string): string {
  return `Then one tab that fails would stop every write. ${away} is cut off and does not have it, and the write was confirmed all the same.`;
}

export function notCutOff(away: string): string {
  return `${away} got the entry, though it is cut off.`;
}

export function majority(held: readonly string[]): string {
  return `${listed(held)} have it, and the write was confirmed. Two of three are a majority. An entry that a majority has stored is called committed: it stays, whichever tab dies. It turns from dashed to solid, first at the leader, and then at each tab that hears of the commit.`;
}

export function lacksGreen(away: string): string {
  return `The log of ${away} lacks “green”. Connect ${away} again.`;
}

export function toHaveAll(away: string): string {
  return `${away} to have every entry`;
}

export function caughtUp(away: string, last: number): string {
  return `The leader sent ${away} what it had missed. All three logs end with entry ${last} again.`;
}

export const askEach = 'Now ask each of the three tabs for the colour.';
export const readThrice = 'Read it three times';

export function noAnswer(name: string): string {
  return `${name} did not answer.`;
}

export function readAt(name: string): string {
  return `The read at ${name}`;
}

export function says(name: string, value: string): string {
  return `${name} says ${value}`;
}

export function likeOne(answers: readonly string[]): string {
  return `${listed(answers)}. Three copies answer like one: that is what Raft is for.`;
}
