import { duration, listed } from '../words.ts';

export const ownCopies = 'Each tab has its own copy of the data. Set the colour to blue in all of them.';
export const setBlue = 'Set it to blue';
export const theWrite = 'The write';
export const theRead = 'The read';
export const allToApply = 'every member to have applied it';

export function applied(names: readonly string[], index: number): string {
  return `${listed(names)} have applied entry ${index}, so the colour is blue in each copy.`;
}

export function fallsBehind(behind: string): string {
  return `Next, ${behind} will fall behind, because no new entry reaches it. Then the colour becomes green.`;
}

export const setGreen = 'Set it to green';

export function greenStored(index: number, held: readonly string[], behind: string, last: number): string {
  return `Entry ${index} is on the disks of ${listed(held)}, so the colour is green. The log of ${behind} still ends with entry ${last}.`;
}

export function whatSays(behind: string): string {
  return `Somebody asks ${behind} for the colour. With a local read, it answers from its own copy. What will it say?`;
}

export const blue = 'Blue';
export const green = 'Green';
export const nothing = 'Nothing';
export const butNeverWaits =
  'Local reads ask no other member, so they never wait. They return whatever the own copy has.';

export function butNotHeard(behind: string, index: number): string {
  return `Local reads use only the own copy. When ${behind} was asked, it had not got entry ${index}, so its copy was still blue.`;
}

/** What a read said, and how long it took. */
interface Answer {
  readonly said: string;
  readonly ms: number;
}

export function twoAnswers(local: Answer, linearizable: Answer, leader: string, behind: string): string {
  return `The local read said ${local.said} after ${duration(local.ms)}. The client began a linearizable read at the same moment, which said ${linearizable.said} after ${duration(linearizable.ms)}. It first asked ${leader} how much of the log is committed, and then waited until ${behind} had all of that.`;
}
