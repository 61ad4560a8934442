export const elected = {
  tell: 'Node A wins the election of term 2. Like every new leader, it first commits an empty entry, the no-op.',
};

export const written = {
  tell: 'Node A commits x=1, and tells the client ok. It crashes before B and C learn of the commit.',
};

export const newLeader = {
  tell: 'B wins term 3, but its no-op does not reach C. B has x=1, and cannot know yet that it is committed.',
};

export const asked = {
  tell: 'The client reads x at B. Heartbeats get through, so C can confirm that B leads.',
  on: 'B has committed nothing in term 3. So the read waits.',
  off: 'B answers from its old commit index: x does not exist.',
};

export const healed = {
  tell: 'The network heals. B commits its no-op, and with it x=1.',
  on: 'Now B answers, and the client reads x=1.',
  off: 'The client was told ok for x=1, and then read nothing.',
};
