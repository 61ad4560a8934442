export const inOrder = 'the cluster to be healthy';
export const votersChanged = 'The voters changed while the lesson was starting.';
export const rulesCleared = 'The lesson’s fault rules were cleared. Start the lesson again.';
export const theWrite = 'The write';
export const allToHave = 'every member to store the entry';
export const majorityToHave = 'a majority to store the entry';

export function inVain(limitMs: number, what: string, seen: string): string {
  return `The lesson timed out after ${Math.round(limitMs / 1000)} s waiting for ${what}. Current state: ${seen}`;
}

export function notInOrder(missing: string): string {
  return `The cluster is not healthy: ${missing}. The lesson did not start.`;
}

export function notInOrderYet(missing: string): string {
  return `The cluster has not recovered yet: ${missing}.`;
}

export function toTakeOver(name: string): string {
  return `${name} to take over as leader`;
}

export function noTakeOver(name: string, reason: string): string {
  return `Could not transfer leadership to ${name}: ${reason}`;
}

export function toLead(name: string): string {
  return `${name} to become leader`;
}

/** `isReplaced`: a learner was about to replace the unreachable voter. */
export function tooLong(limitMs: number, isReplaced: boolean): string {
  const why = isReplaced ? ', because a learner was about to replace the unreachable voter' : '';
  return `The lesson stopped after ${Math.round(limitMs / 1000)} s${why}. Start it again.`;
}

export function keysLeft(keys: readonly string[]): string {
  return `These keys could not be deleted: ${keys.join(', ')}.`;
}

export function notThere(name: string, reason: string): string {
  return `${name} is unavailable: ${reason}`;
}

export function endedAs(what: string, outcome: string, reason: string): string {
  return `${what} returned ${outcome}: ${reason}`;
}

export function broughtBack(name: string): string {
  return `${name} was restored too early. Start the lesson again.`;
}
