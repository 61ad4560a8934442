export const elected = {
  tell: 'Node A is elected in term 2. Like every new leader, it first commits an empty entry, called a no-op.',
};

export const written = {
  tell: 'C is cut off, and A’s disk is slow. The client sends x=1 to A, and B stores it.',
  on: 'Node A has x=1 only in memory and does not count itself, so the client waits.',
  off: 'Node A counts the copy in its memory. The client receives ok.',
};

export const crashed = {
  tell: 'Nodes A and B crash. Node A restarts without x=1, which never reached its disk.',
  on: 'The client receives unknown: the write may or may not commit.',
  off: 'The committed write x=1 is now only on B’s disk.',
};

export const newLeader = {
  tell: 'The network heals, and C wins term 3 with A’s vote. Its no-op becomes entry 3.',
};

export const asked = {
  tell: 'B restarts, and C’s no-op overwrites its x=1. The client reads x from C.',
  on: 'The read finds no value, which is correct: the write never returned ok.',
  off: 'The client received ok for x=1, but now x does not exist.',
};
