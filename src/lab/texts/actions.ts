/** The names of actions. Each has the same name wherever it is offered. */

export const heal = 'Heal';
export const isolate = 'Isolate';
export const makeLeader = 'Make leader';
export const makeVoter = 'Make voter';
export const remove = 'Remove';
export const pause = 'Pause';
export const resume = 'Resume';
export const crash = 'Crash';
export const restart = 'Restart';
export const forceElection = 'Force election';
export const wipe = 'Wipe';
export const openTab = 'Open another tab';
export const cancel = 'Cancel';
export const close = 'Close';
export const done = 'Done';
