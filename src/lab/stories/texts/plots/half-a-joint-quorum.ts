export const elected = {
  tell: 'The voters are A, B and C. D and E are learners, which get the log but do not vote. Node A wins term 2.',
};

export const changed = {
  tell: 'B and C are cut off from the others. Node A begins to move their votes to D and E.',
  on: 'The change also needs a majority of the old voters. So it waits.',
  off: 'The new voters commit the change alone.',
};

export const written = {
  tell: 'The client writes x=1 at A.',
  on: 'No majority of the old voters has x=1. So the client waits.',
  off: 'The new voters commit x=1. The client is told ok.',
};

export const oldVoters = {
  tell: 'B and C know nothing of the change. They are a majority of the old voters, and elect B in term 3.',
  on: 'Only B can commit.',
  off: 'Both A and B can commit. The cluster has split in two.',
};

export const asked = {
  tell: 'The client reads x at B.',
  on: 'The client finds nothing. That is correct, because it was never told ok.',
  off: 'The client was told ok for x=1, and now x does not exist.',
};
