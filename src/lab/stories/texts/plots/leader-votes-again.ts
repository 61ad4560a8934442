export const elected = {
  tell: 'C is cut off and stays in term 1. Node A wins term 2 with its own vote and B’s.',
};

export const written = {
  tell: 'The client sends x=1 to A and receives ok.',
};

export const secondVote = {
  tell: 'C requests A’s vote in term 2. Two rules forbid it: A has already voted, and C’s log is less up to date (§5.4.1).',
  on: 'Node A refuses. Either rule would be enough.',
  off: 'Node A skips both rules and votes again. Now term 2 has two leaders, A and C.',
};

export const asked = {
  tell: 'B restarts and can now reach only C. The client reads x from C.',
  on: 'C is not the leader, so the read waits.',
  off: 'B confirms C’s leadership. C replies that x does not exist.',
};

export const healed = {
  tell: 'The network heals.',
  on: 'C follows A, and the client reads x=1.',
  off: 'The client received ok for x=1, but then read no value.',
};
