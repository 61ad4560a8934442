// Free play

export const nodes = 'Nodes';
export const clients = 'Client load';
export const yourNode = 'Your node';
export const bySeed = 'From the seed';
export const fixed = 'Fixed';
export const latency = 'Latency';
export const switchOn = 'Enable it';
export const newRun = 'New run';
export const loads = { none: 'None', raft: 'Raft', abd: 'ABD' };

export const share = 'Share this moment';
export const pauseToShare = 'Pause to share';
export const link = 'Link to this moment';
export const copy = 'Copy';
export const copied = 'Copied.';
export const notCopied = 'The browser blocked clipboard access. Select the link and copy it manually.';

export const timers = 'Election timers';
export const aboutTimers =
  'Trigger an election timeout. The node first checks whether it could win (pre-vote).';

export const disks = 'Disks';

export function aboutDisks(ms: number): string {
  return `A slow disk takes ${ms} ms longer for each write.`;
}

export function slowDown(name: string): string {
  return `Slow down ${name}`;
}

export function speedUp(name: string): string {
  return `Speed up ${name}`;
}

export function clientAt(name: string): string {
  return `Your client at ${name}`;
}

export function run(seed: number): string {
  return `Seed ${seed}, trace hash`;
}

export function moduleRun(seed: number): string {
  return `Seed ${seed}, module hash`;
}

export function milliseconds(ms: number): string {
  return `${ms} ms`;
}

export const planned = 'Faults and calls of this run';
export const evidence = 'The operations that show the violation';

export function goTo(ms: number, step: string): string {
  return `${ms} ms: go to “${step}”`;
}

export function ruleIsOff(rule: string): string {
  return `Disabled rule: ${rule}.`;
}

export function hasMutant(name: string): string {
  return `A rule is disabled: this run has the bug “${name}”.`;
}

export function timeOut(name: string): string {
  return `Trigger an election timeout on ${name}`;
}

// Player

export const isOver = 'This run has ended. Rewind it, or start another one.';
export const rewound = 'The run was rewound before the response arrived.';
export const atLimit =
  'This run has reached its limit of 30 minutes. Rewind it, or start another one under Play.';
export const needsRealTabs = 'This needs real tabs.';
export const notKept = 'The previous run could not be restored after the reload. This is a new run.';
export const runOn = 'Press Run to see what happens next.';
export const title = 'Simulated · tabraft';

export const noModule = 'The server has no module. Start it with --algorithm FILE, and reload.';
export const moduleChanged =
  'The module has changed since this run was recorded. It gets the same faults and calls, but may behave differently.';
export const endsAtViolation =
  'The run ends here. Rewind it to see how it got here, or to try something else.';
export const hasPassed =
  'The final calls have ended, and this run has no violation. Sweep again to try other runs.';

export function notSimulated(reason: string): string {
  return `This is the built-in Raft, because your module cannot run. ${reason}`;
}

export function hung(file: string): string {
  return `${file} has hung this page, probably in an endless loop. Fix it and reload, or select Yours to try again.`;
}

export function foundAt(ms: number): string {
  return `The sweep found a violation at ${ms} ms. Press Run to see it, or rewind.`;
}

export function violates(property: string, detail: string): string {
  return `Violation (${property}): ${detail}`;
}

export const nothingComes = {
  state: 'No node’s state changes in the next 30 seconds.',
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

/** `leader` is undefined for a user's module. */
export function seat(name: string, isUp: boolean, leader: string | null | undefined): string {
  if (!isUp) return `Simulated: your node is ${name}, which has crashed`;
  if (leader === undefined) return `Simulated: your node is ${name}`;
  return `Simulated: your node is ${name}, ${leader === null ? 'which has no leader' : `and ${leader === name ? 'it' : leader} is the leader`}`;
}

// Safety rules

/**
 * For each mutant: the rule, the risk without it, how to provoke a violation, and the rule's source in the paper. `also`
 * describes side effects.
 */
export const rules = {
  'vote-before-durable': {
    rule: 'A vote is persisted before it is sent',
    without: 'Otherwise a node could crash, forget its vote and vote again.',
    recipe: 'Wait for the first election.',
    source: '(Figure 2)',
  },
  'forgets-vote': {
    rule: 'A node votes at most once per term',
    without: 'Otherwise two candidates could both get a majority.',
    recipe:
      'Make A the leader. Wait 3 seconds. Pause the run. Force an election on B. Force an election on C. Press Run.',
    source: '(§5.2)',
  },
  'leader-votes-again': {
    rule: 'A leader has already voted for itself',
    without: 'Otherwise its second vote could elect a rival in its own term.',
    also:
      'Disabling this also skips the leader’s log comparison (§5.4.1), which would otherwise deny the vote ' +
      'because no rival has the leader’s no-op.',
    recipe:
      'Make A the leader. Isolate C. Force an election on B. Wait until B is the leader. Pause the run. Heal C. Force an election on C. Press Run.',
    source: '(§5.2)',
  },
  'counts-vote-twice': {
    rule: 'A candidate counts each voter once',
    without: 'Otherwise a duplicated message could make a minority look like a majority.',
    recipe:
      'Set Nodes to 5. Make A the leader. Under Faults, split B and C from the others. Set the link between B and C to Duplicate. Pause the run. Force an election on B. Force an election on D. Press Run.',
    source: '(§5.2)',
  },
  'length-before-term': {
    rule: 'Logs are compared by last term, then by length',
    without: 'Otherwise a node with a long but stale log could be elected and erase committed entries.',
    recipe:
      'Make A the leader. Put a value at A. Pause the run. Isolate A. Put five values at A. Press Run. Wait for a new leader. Wait 1 second. Pause the run. Heal A. Force elections on A until its term is the highest. Press Run.',
    source: '(§5.4.1)',
  },
  'keeps-tail': {
    rule: 'A conflict removes all later entries',
    without: 'Otherwise an old leader’s entries could remain after the new leader’s.',
    also: 'With the rule disabled, the remaining entries also take the new entry’s term, because terms cannot decrease within a log.',
    recipe:
      'Make A the leader. Put a value at A. Pause the run. Isolate A. Put three values at A. Press Run. Wait for a new leader. Heal A. Put a value at B.',
    source: '(§5.3)',
  },
  'ack-before-durable': {
    rule: 'A follower persists an entry before acknowledging it',
    without: 'Otherwise a crash could lose an entry that the leader has counted.',
    recipe: 'Make A the leader. Slow down B’s disk. Put a value at A.',
    source: '(Figure 2)',
  },
  'own-write-not-awaited': {
    rule: 'A leader counts itself only after persisting the entry',
    without: 'Otherwise an entry could be committed before a majority has stored it.',
    recipe: 'Make A the leader. Isolate C. Slow down A’s disk. Put a value at A.',
    source: '(§5.3)',
  },
  'commit-older-term': {
    rule: 'A leader counts replicas only for current-term entries',
    without: 'Otherwise a later leader could overwrite a committed entry, as in Figure 8.',
    recipe:
      'Make A the leader. Put a value at A. Pause the run. Isolate A. Crash B. Put ten values at A. Press Run. Wait until A steps down. Heal A.',
    source: '(§5.4.2)',
  },
  'commit-index-assigned': {
    rule: 'The commit index never decreases',
    without: 'Otherwise a delayed message could undo a commit.',
    recipe: 'Set Client load to Raft. Make A the leader. Set the link between A and B to Reorder.',
    source: '(Figure 2)',
  },
  'half-a-joint-quorum': {
    rule: 'Joint consensus needs both majorities',
    without: 'Otherwise the old and new configurations could commit independently (split brain).',
    recipe: 'Make A the leader. Slow down B’s disk. Wipe C. Wait until A replaces C, after 30 seconds.',
    source: '(§6)',
  },
  'early-read-index': {
    rule: 'A new leader commits an entry before serving reads',
    without: 'Otherwise it might not know which entries are committed.',
    recipe:
      'Set Nodes to 5. Make A the leader. Put a value at A. Wait 1 second. Pause the run. Put another value at A. Skip to the next commit. Crash A. Crash C. Slow down B’s disk. Force an election on B. Get the value at B. Press Run.',
    source: '(§8)',
  },
  'read-without-quorum': {
    rule: 'A leader confirms its leadership before a read',
    without: 'Otherwise a deposed leader could return a stale value.',
    recipe:
      'Make A the leader. Put a value at A. Pause the run. Isolate A. Pause A. Press Run. Wait for a new leader. Put another value at B. Pause the run. Resume A. Get the value at A.',
    source: '(§8)',
  },
};
