export const slowVote = {
  tell: 'Node A cannot reach C, and requests B’s vote in term 2. B’s disk is slow.',
  on: 'B’s vote is only in memory, so it does not reply yet. Node A waits.',
  off: 'B sends a vote that is only in memory, and A wins term 2.',
};

export const forgotten = {
  tell: 'B crashes before persisting its vote, and restarts. Node A is now cut off.',
  on: 'B has forgotten a vote that was never counted.',
  off: 'B has forgotten the vote that made A the leader.',
};

export const secondVote = {
  tell: 'C also requests votes in term 2, and B votes for it.',
  on: 'C is the only leader.',
  off: 'Both A and C are leaders in term 2.',
};

export const written = {
  tell: 'The client sends x=1 to C and receives ok.',
};

export const asked = {
  tell: 'B restarts again and can now reach only A. The client reads x from A.',
  on: 'Node A is not the leader, so the read waits.',
  off: 'B confirms A’s leadership. Node A replies that x does not exist.',
};

export const healed = {
  tell: 'The network heals.',
  on: 'Node A follows C, and the client reads x=1.',
  off: 'The client received ok for x=1, but then read no value.',
};
