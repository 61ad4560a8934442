export const elected = {
  tell: 'Node A is elected in term 2. Like every new leader, it first commits an empty entry, called a no-op.',
};

export const written = {
  tell: 'Node A commits x=1 and returns ok to the client. It crashes before B and C learn of the commit.',
};

export const newLeader = {
  tell: 'B wins term 3, but its no-op does not reach C. B has x=1, but does not yet know that it is committed.',
};

export const asked = {
  tell: 'The client reads x from B. Heartbeats get through, so C can confirm B’s leadership.',
  on: 'B has not committed an entry in term 3, so the read waits.',
  off: 'B uses its stale commit index and replies that x does not exist.',
};

export const healed = {
  tell: 'The network heals. B commits its no-op, which also commits x=1.',
  on: 'B now responds, and the client reads x=1.',
  off: 'The client received ok for x=1, but then read no value.',
};
