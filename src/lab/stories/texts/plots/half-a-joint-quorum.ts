export const elected = {
  tell: 'The voters are A, B and C. D and E are learners, which replicate the log but do not vote. Node A wins term 2.',
};

export const changed = {
  tell: 'B and C are cut off. Node A starts a membership change from the old voters (A, B, C) to the new voters (A, D, E).',
  on: 'The change also needs a majority of the old voters, so it waits.',
  off: 'The new voters commit the change alone.',
};

export const written = {
  tell: 'The client sends x=1 to A. It reaches the new voters A, D and E.',
  on: 'Only one of the old voters, A, has x=1, so the client waits.',
  off: 'The new voters commit x=1. The client receives ok.',
};

export const oldVoters = {
  tell: 'B and C are unaware of the change. As a majority of the old voters, they elect B in term 3.',
  on: 'Only B can commit.',
  off: 'Both A and B can commit. This is called split brain.',
};

export const asked = {
  tell: 'The client reads x from B, the leader of the old voters. B has no value for x.',
  on: 'This is correct: x=1 is not committed, and the client never received ok.',
  off: 'But A, D and E have committed x=1, and the client received ok.',
};
