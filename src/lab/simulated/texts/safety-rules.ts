/** For each mutant: the rule, the risk without it, and its source in the paper. `also` describes side effects. */
export const rules = {
  'vote-before-durable': {
    rule: 'A vote is persisted before it is sent',
    without: 'Otherwise a node could crash, forget its vote and vote again.',
    source: '(Figure 2)',
  },
  'forgets-vote': {
    rule: 'A node votes at most once per term',
    without: 'Otherwise two candidates could both get a majority.',
    source: '(§5.2)',
  },
  'leader-votes-again': {
    rule: 'A leader has already voted for itself',
    without: 'Otherwise its second vote could elect a rival in its own term.',
    also:
      'Disabling this also skips the leader’s log comparison (§5.4.1), which would otherwise deny the vote ' +
      'because no rival has the leader’s no-op.',
    source: '(§5.2)',
  },
  'counts-vote-twice': {
    rule: 'A candidate counts each voter once',
    without: 'Otherwise a duplicated message could make a minority look like a majority.',
    source: '(§5.2)',
  },
  'length-before-term': {
    rule: 'Logs are compared by last term, then by length',
    without: 'Otherwise a node with a long but stale log could be elected and erase committed entries.',
    source: '(§5.4.1)',
  },
  'keeps-tail': {
    rule: 'A conflict removes all later entries',
    without: 'Otherwise an old leader’s entries could remain after the new leader’s.',
    also: 'With the rule disabled, the remaining entries also take the new entry’s term, because terms cannot decrease within a log.',
    source: '(§5.3)',
  },
  'ack-before-durable': {
    rule: 'A follower persists an entry before acknowledging it',
    without: 'Otherwise a crash could lose an entry that the leader has counted.',
    source: '(Figure 2)',
  },
  'own-write-not-awaited': {
    rule: 'A leader counts itself only after persisting the entry',
    without: 'Otherwise an entry could be committed before a majority has stored it.',
    source: '(§5.3)',
  },
  'commit-older-term': {
    rule: 'A leader counts replicas only for current-term entries',
    without: 'Otherwise a later leader could overwrite a committed entry, as in Figure 8.',
    source: '(§5.4.2)',
  },
  'commit-index-assigned': {
    rule: 'The commit index never decreases',
    without: 'Otherwise a delayed message could undo a commit.',
    source: '(Figure 2)',
  },
  'half-a-joint-quorum': {
    rule: 'Joint consensus needs both majorities',
    without: 'Otherwise the old and new configurations could commit independently (split brain).',
    source: '(§6)',
  },
  'early-read-index': {
    rule: 'A new leader commits an entry before serving reads',
    without: 'Otherwise it might not know which entries are committed.',
    source: '(§8)',
  },
  'read-without-quorum': {
    rule: 'A leader confirms its leadership before a read',
    without: 'Otherwise a deposed leader could return a stale value.',
    source: '(§8)',
  },
};
