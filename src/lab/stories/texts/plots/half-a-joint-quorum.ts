export const elected = {
  tell: 'The voters are A, B and C. D and E are learners, which get the log but do not vote. Node A wins term 2.',
};

export const changed = {
  tell: 'B and C are cut off. Node A begins to change the voters: the old voters are A, B and C, and the new ones A, D and E.',
  on: 'The change also needs a majority of the old voters. So it waits.',
  off: 'The new voters commit the change alone.',
};

export const written = {
  tell: 'The client writes x=1 at A. It reaches the new voters A, D and E.',
  on: 'Of the old voters, only A has x=1. So the client waits.',
  off: 'The new voters commit x=1. The client is told ok.',
};

export const oldVoters = {
  tell: 'B and C know nothing of the change. They are a majority of the old voters, and elect B in term 3.',
  on: 'Only B can commit.',
  off: 'Both A and B can commit. The cluster has split in two.',
};

export const asked = {
  tell: 'The client reads x at B, the leader of the old voters. B finds no x.',
  on: 'That is correct: x=1 is not committed, and the client was never told ok.',
  off: 'But A, D and E have committed x=1, and the client was told ok.',
};
