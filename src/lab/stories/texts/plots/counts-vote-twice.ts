export const repeated = {
  tell: 'Node A needs three votes in term 2, but can reach only B. The network delivers B’s vote twice.',
  on: 'Node A counts two voters and remains a candidate.',
  off: 'Node A counts three votes and becomes leader.',
};

export const majority = {
  tell: 'E wins term 2 with a true majority: C, D and itself.',
  on: 'E is the only leader.',
  off: 'Both A and E are leaders in term 2.',
};

export const written = {
  tell: 'The client sends x=1 to E and receives ok.',
};

export const asked = {
  tell: 'C restarts and can now reach only A and B. The client reads x from A.',
  on: 'Node A is not the leader, so the read waits.',
  off: 'B and C confirm A’s leadership. Node A replies that x does not exist.',
};

export const healed = {
  tell: 'The network heals.',
  on: 'Node A follows E, and the client reads x=1.',
  off: 'The client received ok for x=1, but then read no value.',
};
