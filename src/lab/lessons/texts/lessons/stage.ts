export const inOrder = 'the cluster to be in order';
export const votersChanged = 'The voters have changed while the lesson began.';
export const rulesCleared = 'Somebody cleared the fault rules of the lesson. Begin it again.';
export const theWrite = 'The write';
export const allToHave = 'everybody to have it';
export const majorityToHave = 'a majority to have it';

export function inVain(limitMs: number, what: string, seen: string): string {
  return `The lesson waited ${Math.round(limitMs / 1000)} s for ${what}, in vain. Seen instead: ${seen}`;
}

export function notInOrder(missing: string): string {
  return `The cluster is not in order: ${missing}. Nothing was done.`;
}

export function notInOrderYet(missing: string): string {
  return `The cluster is not in order yet: ${missing}.`;
}

export function toTakeOver(name: string): string {
  return `${name} to take over the lead`;
}

export function noTakeOver(name: string, reason: string): string {
  return `${name} could not take over the lead: ${reason}`;
}

export function toLead(name: string): string {
  return `${name} to lead`;
}

/** `isReplaced`: a learner waits for the place of a voter. */
export function tooLong(limitMs: number, isReplaced: boolean): string {
  const why = isReplaced ? ', since a learner would soon take the place of a voter that is away' : '';
  return `The lesson was ended after ${Math.round(limitMs / 1000)} s${why}. Begin it again.`;
}

export function keysLeft(keys: readonly string[]): string {
  return `These keys could not be deleted: ${keys.join(', ')}.`;
}

export function notThere(name: string, reason: string): string {
  return `${name} is not there: ${reason}`;
}

export function endedAs(what: string, outcome: string, reason: string): string {
  return `${what} ended as ${outcome}: ${reason}`;
}

export function broughtBack(name: string): string {
  return `Somebody brought ${name} back before the lesson did. Begin it again.`;
}
