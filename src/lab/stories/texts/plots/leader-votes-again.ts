export const elected = {
  tell: 'C is cut off, and stays in term 1. Node A wins term 2 with two votes: its own, and that of B.',
};

export const written = {
  tell: 'The client writes x=1 at A, and is told ok.',
};

export const secondVote = {
  tell: 'C asks A for its vote in term 2. Two rules forbid that vote: A has voted already, and the log of C is older (§5.4.1).',
  on: 'Node A refuses. Either rule would be enough.',
  off: 'Both rules are off for a leader, so A votes again. A and C lead term 2.',
};

export const asked = {
  tell: 'B restarts, and now hears only C. The client reads x at C.',
  on: 'C does not lead, so the read waits.',
  off: 'B confirms that C leads. C answers that x does not exist.',
};

export const healed = {
  tell: 'The network heals.',
  on: 'C follows A, and the client reads x=1.',
  off: 'The client was told ok for x=1, and then read nothing.',
};
