export const written = {
  tell: 'Node A wins term 2. The client writes x=1, and is told ok.',
};

export const deposed = {
  tell: 'Node A is cut off, and B wins term 3. Node A has not noticed yet, and still acts as the leader.',
};

export const overwritten = {
  tell: 'The client writes x=2 at B, and is told ok.',
};

export const asked = {
  tell: 'The client reads x at A.',
  on: 'Node A asks the others whether it still leads. Nobody answers, so the read waits.',
  off: 'Node A answers at once, with x=1.',
};

export const healed = {
  tell: 'The network heals, and A follows B.',
  on: 'The client reads x=2.',
  off: 'The client was told ok for x=2, and then read the older x=1.',
};
