export const written = {
  tell: 'Node A wins term 2. The client writes x=1 and receives ok.',
};

export const deposed = {
  tell: 'Node A is cut off, and B wins term 3. Node A has not noticed yet, and still acts as the leader.',
};

export const overwritten = {
  tell: 'The client sends x=2 to B and receives ok.',
};

export const asked = {
  tell: 'The client reads x from A.',
  on: 'Node A tries to confirm its leadership. No follower responds, so the read waits.',
  off: 'Node A immediately returns x=1.',
};

export const healed = {
  tell: 'The network heals, and A follows B.',
  on: 'The client reads x=2.',
  off: 'The client received ok for x=2, but then read the stale x=1.',
};
