export const elected = {
  tell: 'Node A wins the election of term 2. Like every new leader, it first commits an empty entry, the no-op.',
};

export const delayed = {
  tell: 'The network delays one heartbeat from A to B. It says that the log is committed up to entry 2.',
};

export const written = {
  tell: 'The client writes x=1, which is committed as entry 3. It then reads the local copy of B, and gets x=1.',
};

export const arrives = {
  tell: 'Only now does the old heartbeat arrive at B, after newer messages.',
  on: 'B keeps its commit index at entry 3.',
  off: 'B lowers its commit index to entry 2.',
};

export const restarted = {
  tell: 'B is cut off, times out, and stores its new term with its commit index. It then restarts, and applies its log up to there.',
  on: 'B applies x=1 again.',
  off: 'B has x=1 in its log, but does not apply it.',
};

export const asked = {
  tell: 'The client reads the local copy of B again. Such a copy may lag, but here it had x=1 already.',
  on: 'The client gets x=1 again.',
  off: 'Now B finds no x. No write is lost, but the copy went back in time.',
};
