export const elected = {
  tell: 'Node A is elected in term 2. Like every new leader, it first commits an empty entry, called a no-op.',
};

export const delayed = {
  tell: 'The network delays a heartbeat from A to B, which says that the log is committed up to entry 2.',
};

export const written = {
  tell: 'The client writes x=1, which is committed as entry 3. Its local read from B then returns x=1.',
};

export const arrives = {
  tell: 'The delayed heartbeat finally reaches B, after newer messages.',
  on: 'B keeps its commit index at entry 3.',
  off: 'B lowers its commit index to entry 2.',
};

export const restarted = {
  tell: 'B is cut off, times out, and persists its new term and commit index. It then restarts and replays its log up to that index.',
  on: 'B applies x=1 again.',
  off: 'B has x=1 in its log, but does not apply it.',
};

export const asked = {
  tell: 'The client makes another local read from B. Replicas may lag, but this one has already returned x=1.',
  on: 'The client gets x=1 again.',
  off: 'B has no value for x. No write is lost, but the replica went back in time.',
};
