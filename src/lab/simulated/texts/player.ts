export const isOver = 'This run has ended. Rewind it, or start another one.';
export const rewound = 'The run was rewound before the response arrived.';
export const atLimit =
  'This run has reached its limit of 30 minutes. Rewind it, or start another one under Play.';
export const needsRealTabs = 'This needs real tabs.';
export const notKept = 'The previous run could not be restored after the reload. This is a new run.';
export const runOn = 'Press Run to see what happens next.';
export const title = 'Simulated · tabraft';

export const nothingComes = {
  message: 'No message arrives in the next 30 seconds.',
  election: 'No election starts in the next 30 seconds. Crash or isolate the leader first.',
  commit: 'Nothing commits in the next 30 seconds. Write a key under Use first.',
};

export const noElection = {
  withoutTimers:
    'No election starts or ends in the next 30 seconds. Election timeouts are disabled in this cluster, ' +
    'so start an election manually.',
  withoutMajority:
    'No election starts or ends in the next 30 seconds, and there is no leader. Restore the nodes or heal the network.',
};

export const noCommit = {
  withoutTimers: 'Nothing commits in the next 30 seconds, and there is no leader. Elect one first.',
  withoutLeader:
    'Nothing commits in the next 30 seconds, and there is no leader. Restore the nodes or heal the network.',
  withoutMajority:
    'Nothing commits in the next 30 seconds: no majority acknowledges the leader’s entries. Restore the nodes or heal the network.',
  withoutWrite: 'Nothing commits in the next 30 seconds. Write to the leader first.',
};

export const badLink = {
  damaged: 'This link is invalid. Ask for it again, and copy all of it. This is a new run.',
  'too-long': 'The linked run is too long to replay. This is a new run.',
  'other-version':
    'This link is from an incompatible version of tabraft and cannot be replayed. This is a new run.',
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
  if (!isUp) return `Simulated: your node is ${name}, which has crashed`;
  return `Simulated: your node is ${name}, ${leader === null ? 'which has no leader' : `and ${leader === name ? 'it' : leader} is the leader`}`;
}
