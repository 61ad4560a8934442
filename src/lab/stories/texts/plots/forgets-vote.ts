export const twoCandidates = {
  tell: 'Nodes A and C cannot reach each other. Both ask B for its vote in term 2, and A asks first.',
  on: 'B votes for A, and refuses C.',
  off: 'B votes twice. Both A and C lead term 2.',
};

export const firstWrite = {
  tell: 'The client writes x=1 at A. B stores it as entry 3, and the client is told ok.',
};

export const secondWrite = {
  tell: 'B restarts, and now hears only C. The client writes x=2 at C.',
  on: 'C does not lead, so the write waits.',
  off: 'C sends x=2 as entry 3 of term 2. B has such an entry, so it accepts and keeps x=1.',
};

export const healed = {
  tell: 'The network heals.',
  on: 'C passes x=2 on to A, which commits it as entry 4.',
  off: 'Entry 3 is committed with two different values.',
};

export const asked = {
  tell: 'The client reads x at B, and then at C.',
  on: 'Both answer x=2.',
  off: 'B answers x=1, and C answers x=2.',
};
