export const happens = 'It happens …';
export const clusterAnswers = 'The cluster answers …';
export const healing = 'Healing what the lesson broke …';
export const healed = 'All is healed.';
export const thatWasIt = 'That was it.';
export const youLeft = 'You left.';

export function waitingFor(what: string): string {
  return `Waiting for ${what} …`;
}

export function failed(reason: string): string {
  return `The lesson could not go on: ${reason}`;
}

export function right(seen: string): string {
  return `Right. ${seen}`;
}

export function wrong(why: string): string {
  return `Not so. ${why}`;
}
