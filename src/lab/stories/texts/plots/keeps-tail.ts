export const elected = {
  tell: 'Node A is elected in term 2. Like every new leader, it first commits an empty entry, called a no-op.',
};

export const tail = {
  tell: 'Node A is cut off and appends x=1 and x=2. It cannot commit either, so the client receives unknown.',
};

export const newLeader = {
  tell: 'B wins term 3. Its entry 3 is a no-op, which conflicts with x=1 in A’s log.',
};

export const conflict = {
  tell: 'The network heals, and B sends its entry 3 to A.',
  on: 'Node A deletes the conflicting entry and all entries after it.',
  off: 'Node A replaces only entry 3. It keeps x=2, which takes term 3 from the entry before it.',
};

export const written = {
  tell: 'The client sends x=3 to B. It becomes entry 4, and the client receives ok.',
  on: 'All three logs end in x=3.',
  off: 'Node A seems to have entry 4 already, so it commits x=2.',
};

export const asked = {
  tell: 'The client reads x from A, and then from B.',
  on: 'Both return x=3.',
  off: 'Node A returns x=2, but B returns x=3.',
};
