export const elected = {
  tell: 'Node A wins the election of term 2. Like every new leader, it first commits an empty entry, the no-op.',
};

export const written = {
  tell: 'C is cut off, and the disk of B is slow. The client writes x=1 at A.',
  on: 'B has x=1 only in memory, and does not answer yet. So the client waits.',
  off: 'B acknowledges x=1 from memory. The client is told ok.',
};

export const crashed = {
  tell: 'Nodes A and B crash. B restarts without x=1, which never reached its disk.',
  on: 'The client is told unknown: the write may or may not happen.',
  off: 'The committed x=1 is on one disk only, that of A.',
};

export const newLeader = {
  tell: 'The network heals, and C wins term 3 with the vote of B. Its no-op becomes entry 3.',
};

export const asked = {
  tell: 'Node A restarts, and the no-op of C replaces its x=1. The client reads x at C.',
  on: 'The client finds nothing. That is correct, because it was never told ok.',
  off: 'The client was told ok for x=1, and now x does not exist.',
};
