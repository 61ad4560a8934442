/** By mutant: the rule, what could happen without it, and where the paper has it. `also`: what else the switch changes. */
export const rules = {
  'vote-before-durable': {
    rule: 'A vote is stored before it is sent',
    without: 'Otherwise a node that crashes could forget its vote, and vote again.',
    source: '(Figure 2)',
  },
  'forgets-vote': {
    rule: 'A node votes once in a term',
    without: 'Otherwise two candidates could both get a majority.',
    source: '(§5.2)',
  },
  'leader-votes-again': {
    rule: 'A leader has voted for itself',
    without: 'Otherwise its second vote could elect a rival in its own term.',
    also: 'The switch also stops a leader from comparing logs (§5.4.1). That check alone would refuse the vote, because no rival has the leader’s no-op.',
    source: '(§5.2)',
  },
  'counts-vote-twice': {
    rule: 'A candidate counts each voter once',
    without: 'Otherwise a repeated message could make a minority look like a majority.',
    source: '(§5.2)',
  },
  'length-before-term': {
    rule: 'The last term decides which log is newer',
    without: 'Otherwise a long but outdated log could win an election, and erase committed entries.',
    source: '(§5.4.1)',
  },
  'keeps-tail': {
    rule: 'A conflict removes all later entries',
    without: 'Otherwise entries of an old leader would stay behind those of the new one.',
    also: 'With the switch off, the kept entries also take the term of the new entry, because the terms in a log cannot fall.',
    source: '(§5.3)',
  },
  'ack-before-durable': {
    rule: 'A follower stores an entry before it acknowledges it',
    without: 'Otherwise a crash could lose an entry that the leader has counted.',
    source: '(Figure 2)',
  },
  'own-write-not-awaited': {
    rule: 'A leader counts itself only once it has stored the entry',
    without: 'Otherwise an entry could be committed although no majority has it.',
    source: '(§5.3)',
  },
  'commit-older-term': {
    rule: 'A leader commits only entries of its own term by counting',
    without: 'Otherwise a later leader could overwrite a committed entry, as in Figure 8.',
    source: '(§5.4.2)',
  },
  'commit-index-assigned': {
    rule: 'The commit index never falls',
    without: 'Otherwise a late message could take back a commit.',
    source: '(Figure 2)',
  },
  'half-a-joint-quorum': {
    rule: 'A change of members needs both majorities',
    without: 'Otherwise the old and the new members could decide apart.',
    source: '(§6)',
  },
  'early-read-index': {
    rule: 'A new leader commits an entry before it answers reads',
    without: 'Otherwise it might not know yet what is committed.',
    source: '(§8)',
  },
  'read-without-quorum': {
    rule: 'A leader checks that it still leads before a read',
    without: 'Otherwise a deposed leader could answer with an old value.',
    source: '(§8)',
  },
};
