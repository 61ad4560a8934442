export const slowVote = {
  tell: 'Node A cannot reach C, and asks B for its vote in term 2. The disk of B is slow.',
  on: 'B has its vote only in memory, and does not answer yet. So A waits.',
  off: 'B sends a vote that is only in memory. So A leads term 2.',
};

export const forgotten = {
  tell: 'B crashes before its vote is stored, and restarts. Node A is now cut off.',
  on: 'B has forgotten a vote that nobody has counted.',
  off: 'B has forgotten the vote that made A the leader.',
};

export const secondVote = {
  tell: 'C asks for votes, also in term 2. B votes for it.',
  on: 'C is the only leader.',
  off: 'Both A and C lead term 2.',
};

export const written = {
  tell: 'The client writes x=1 at C, and is told ok.',
};

export const asked = {
  tell: 'B restarts again, and now hears only A. The client reads x at A.',
  on: 'Node A does not lead, so the read waits.',
  off: 'B confirms that A leads. Node A answers that x does not exist.',
};

export const healed = {
  tell: 'The network heals.',
  on: 'Node A follows C, and the client reads x=1.',
  off: 'The client was told ok for x=1, and then read nothing.',
};
