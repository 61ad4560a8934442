export const isOver = 'This run has ended. Rewind it, or start another one.';
export const rewound = 'The run was rewound before the answer came.';
export const atLimit =
  'This run has reached its limit of 30 minutes. Rewind it, or start another one under Play.';
export const needsRealTabs = 'This needs real tabs.';
export const notKept = 'The run from before the reload could not be restored. This is a new run.';
export const runOn = 'Press Run to see what follows.';
export const title = 'Simulated · tabraft';

export const nothingComes = {
  message: 'No message arrives within 30 seconds.',
  election: 'No election begins within 30 seconds. Crash or isolate the leader first.',
  commit: 'Nothing is committed within 30 seconds. Write a key under Use first.',
};

export const noElection = {
  withoutTimers:
    'No election begins or ends within 30 seconds. No timer runs out by itself in this cluster, so start an election at a node.',
  withoutMajority:
    'No election begins or ends within 30 seconds, and no running node leads. Bring nodes back, or heal the network.',
};

export const noCommit = {
  withoutTimers: 'Nothing is committed within 30 seconds, and no running node leads. Elect one first.',
  withoutLeader:
    'Nothing is committed within 30 seconds, and no running node leads. Bring nodes back, or heal the network.',
  withoutMajority:
    'Nothing is committed within 30 seconds: no majority confirms the leader’s entries. Bring nodes back, or heal the network.',
  withoutWrite: 'Nothing is committed within 30 seconds. Write at the leader first.',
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

export function violatedAt(ms: number, invariant: string, detail: string): string {
  return `At ${(ms / 1000).toFixed(2)} s, the invariant “${invariant}” was violated: ${detail}.`;
}

export function seat(name: string, isUp: boolean, leader: string | null): string {
  if (!isUp) return `Simulated: you act at ${name}, which has crashed`;
  return `Simulated: you act at ${name}, ${leader === null ? 'which knows no leader' : `and ${leader === name ? 'it' : leader} leads`}`;
}
