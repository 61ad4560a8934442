export const elected = {
  tell: 'Node A wins the election of term 2. Like every new leader, it first commits an empty entry, the no-op.',
};

export const tail = {
  tell: 'Node A is cut off, and appends x=1 and x=2. It can commit neither, so the client is told unknown.',
};

export const newLeader = {
  tell: 'B wins term 3. Its entry 3 is a no-op, which conflicts with x=1 at A.',
};

export const conflict = {
  tell: 'The network heals, and B sends its entry 3 to A.',
  on: 'Node A removes the conflicting entry, and all that follows.',
  off: 'Node A replaces only entry 3. It keeps x=2, which takes term 3 from the entry before it.',
};

export const written = {
  tell: 'The client writes x=3 at B. It becomes entry 4, and the client is told ok.',
  on: 'All three logs end in x=3.',
  off: 'Node A seems to have entry 4 already, so it commits x=2.',
};

export const asked = {
  tell: 'The client reads x at A, and then at B.',
  on: 'Both answer x=3.',
  off: 'Node A answers x=2, and B answers x=3.',
};
