import { duration, listed } from '../lessons.ts';

export const ownCopies = 'Each tab holds a replica of the data. Set the colour to blue on all of them.';
export const setBlue = 'Set it to blue';
export const theWrite = 'The write';
export const theRead = 'The read';
export const allToApply = 'every member to apply the entry';

export function applied(names: readonly string[], index: number): string {
  return `${listed(names)} have applied entry ${index}, so the colour is blue on every replica.`;
}

export function fallsBehind(behind: string): string {
  return `Next, ${behind} will stop receiving entries and fall behind. The colour will then be set to green.`;
}

export const setGreen = 'Set it to green';

export function greenStored(index: number, held: readonly string[], behind: string, last: number): string {
  return `Entry ${index} is stored on ${listed(held)}, so the colour is green. ${behind}’s log still ends with entry ${last}.`;
}

export function whatSays(behind: string): string {
  return `The client now asks ${behind} for the colour. This is a local read, which uses only that replica. What will it return?`;
}

export const blue = 'Blue';
export const green = 'Green';
export const nothing = 'Nothing';
export const butNeverWaits =
  'Local reads do not contact other members, so they never wait. They return whatever the local replica holds.';

export function butNotHeard(behind: string, index: number): string {
  return `Local reads use only the local replica. ${behind} had not received entry ${index}, so its value was still blue.`;
}

/** A read's formatted result and its duration. */
interface Answer {
  readonly said: string;
  readonly ms: number;
}

export function twoAnswers(local: Answer, linearizable: Answer, leader: string, behind: string): string {
  return (
    `The local read returned ${local.said} after ${duration(local.ms)}. The client started a ` +
    `linearizable read at the same time, which returned ${linearizable.said} after ` +
    `${duration(linearizable.ms)}. That read first asked ${leader} how much of the log was committed, ` +
    `and then waited for ${behind} to catch up.`
  );
}
