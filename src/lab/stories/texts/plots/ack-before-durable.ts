export const elected = {
  tell: 'Node A is elected in term 2. Like every new leader, it first commits an empty entry, called a no-op.',
};

export const written = {
  tell: 'C is cut off, and B’s disk is slow. The client sends x=1 to A.',
  on: 'B has x=1 only in memory and does not reply yet, so the client waits.',
  off: 'B acknowledges x=1 from memory. The client receives ok.',
};

export const crashed = {
  tell: 'Nodes A and B crash. B restarts without x=1, which never reached its disk.',
  on: 'The client receives unknown: the write may or may not commit.',
  off: 'The committed write x=1 is now only on A’s disk.',
};

export const newLeader = {
  tell: 'The network heals, and C wins term 3 with B’s vote. Its no-op becomes entry 3.',
};

export const asked = {
  tell: 'Node A restarts, and C’s no-op overwrites its x=1. The client reads x from C.',
  on: 'The read finds no value, which is correct: the write never returned ok.',
  off: 'The client received ok for x=1, but now x does not exist.',
};
