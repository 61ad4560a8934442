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
      'Make A the leader. Put a value at A. Pause the run. Isolate A. Pause A. Press Run. Wait for a new leader. Put another value at B. Pause the run. Resume A. Get the value at A. Press Run.',
    source: '(§8)',
  },
};
