/** Each of these follows the sign or the word that it explains. */
export const lessonKey = 'the lesson’s own key, not yours';
export const folded = 'folded entries';
export const term = 'Term:';
export const aboutTerm = 'one leader’s time in office';
export const aboutAbd = 'has no log. Its keys are separate from Raft’s.';

/** The first sentence of each remark must fit on a phone. The second shows where there is room. */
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
    `${name} asks for pre-votes first.`,
    'It raises its term only if it could win (dissertation §9.6).',
  ],
  checkQuorum: (name: string): Remark => [
    `${name} steps down if no majority answers.`,
    'Its clients can then try elsewhere (dissertation §6.2).',
  ],
  storedCommit: (name: string): Remark => [
    `${name} keeps its commit index on disk.`,
    'After a restart, it has its data without a leader.',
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
    `it is turned off or missing in ${name}’s browser.`,
    'A setting or an extension can turn it off.',
  ],
  local: (link: string): Remark => [
    `${link} is still connecting, or has no network.`,
    'Even in one browser, it needs a network that allows UDP.',
  ],
  server: (link: string): Remark => [
    `${link} is still connecting, or is blocked.`,
    'A NAT or a firewall may block it, so the server relays.',
  ],
};
