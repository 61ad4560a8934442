export const happens = 'Running…';
export const clusterAnswers = 'Waiting for the result…';
export const healing = 'Healing the lesson’s faults…';
export const healed = 'All faults are healed.';
export const thatWasIt = 'Lesson complete.';
export const youLeft = 'You left the lesson.';

export function waitingFor(what: string): string {
  return `Waiting for ${what}…`;
}

export function failed(reason: string): string {
  return `The lesson could not continue: ${reason}`;
}

export function right(seen: string): string {
  return `Correct. ${seen}`;
}

export function wrong(why: string): string {
  return `Not quite. ${why}`;
}
