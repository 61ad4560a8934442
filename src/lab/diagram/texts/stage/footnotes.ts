/** Each string follows the symbol or word that it explains. */
export const lessonKey = 'a lesson key, separate from yours';
export const aboutSetup = 'the cluster’s own first entries';
export const folded = 'collapsed entries';
export const term = 'Term:';
export const aboutTerm = 'a period with at most one leader';
export const aboutAbd = 'has no log. Its keys are separate from Raft’s.';
export const phases = 'Two phases:';
export const aboutPhases = 'ask a majority for its tags, then store the value on a majority';

/** The first sentence of each remark must fit on a phone. The second is shown only if there is space. */
type Remark = readonly [fact: string, reason: string];

export const notInPaper = 'Not in the paper:';
export const extensions = {
  commitOffer: (name: string): Remark => [
    `${name} commits first, on a commit offer.`,
    'Its disk and the leader’s already form a majority.',
  ],
  parallelWrite: (name: string): Remark => [
    `${name} sends entries before storing them.`,
    'Its copy counts once it is on disk (dissertation §10.2.1).',
  ],
  preVote: (name: string): Remark => [
    `${name} requests pre-votes first.`,
    'It increments its term only if it can win (dissertation §9.6).',
  ],
  checkQuorum: (name: string): Remark => [
    `${name} steps down without a quorum.`,
    'Its clients can then try elsewhere (dissertation §6.2).',
  ],
  storedCommit: (name: string): Remark => [
    `${name} keeps its commit index on disk.`,
    'It can recover its data without a leader.',
  ],
  forwarding: (name: string): Remark => [
    `${name} forwards the write to the leader.`,
    'In the paper, it redirects the client (§8).',
  ],
};

export const links = 'Links:';
export const overWebRtc = 'WebRTC data channels';
export const noWebRtc = 'No WebRTC:';
export const whyNoWebRtc = {
  unsupported: (name: string): Remark => [
    `disabled or unsupported in ${name}’s browser.`,
    'Check its settings and extensions.',
  ],
  local: (link: string): Remark => [
    `${link} is still connecting or has no network.`,
    'Even in one browser, it needs a network that allows UDP.',
  ],
  server: (link: string): Remark => [
    `${link} is still connecting or is blocked.`,
    'The server relays it, perhaps due to a NAT or firewall.',
  ],
};
