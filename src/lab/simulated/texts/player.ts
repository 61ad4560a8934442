export const isOver = 'This run has ended. Rewind it, or start another one.';
export const rewound = 'The run was rewound before the answer came.';
export const crashed = 'The node crashed before it answered.';
export const atLimit =
  'This run has reached its limit of 30 minutes. Rewind it, or start another one under Play.';
export const needsRealTabs = 'This needs real tabs.';
export const title = 'Simulated · tabraft';

export const nothingComes = {
  message: 'No message arrives within 30 seconds.',
  election: 'No election begins within 30 seconds. Crash or isolate the leader first.',
  commit: 'Nothing is committed within 30 seconds. Write a key under Use first.',
};

export const badLink = {
  damaged: 'This link is damaged. Ask for it again, and copy all of it. This is a new run.',
  'too-long': 'The run of this link is too long to replay. This is a new run.',
  'other-version':
    'This link is from a version of tabraft that runs differently, so its moment cannot be shown. This is a new run.',
};

export function tooManyActs(most: number): string {
  return `A run can have at most ${most} steps. Start another one under Play.`;
}

export function violated(invariant: string, detail: string): string {
  return `The invariant “${invariant}” is violated: ${detail}.`;
}

export function seat(name: string, isUp: boolean, leader: string | null): string {
  if (!isUp) return `Simulated: you act at ${name}, which has crashed`;
  return `Simulated: you act at ${name}, ${leader === null ? 'which knows no leader' : `and ${leader === name ? 'it' : leader} leads`}`;
}
