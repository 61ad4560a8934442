export const twoCandidates = {
  tell: 'Nodes A and C cannot reach each other. Both request B’s vote in term 2, and A’s request arrives first.',
  on: 'B votes for A and rejects C.',
  off: 'B votes twice. Both A and C are leaders in term 2.',
};

export const firstWrite = {
  tell: 'The client sends x=1 to A. B stores it as entry 3, and the client receives ok.',
};

export const secondWrite = {
  tell: 'B restarts and can now reach only C. The client sends x=2 to C.',
  on: 'C is not the leader, so the write waits.',
  off: 'C sends x=2 as entry 3 in term 2. B sees a match, so it accepts but keeps x=1.',
};

export const healed = {
  tell: 'The network heals.',
  on: 'C forwards x=2 to A, which commits it as entry 4.',
  off: 'Entry 3 is committed with two different values.',
};

export const asked = {
  tell: 'The client reads x from B, and then from C.',
  on: 'Both return x=2.',
  off: 'B returns x=1, but C returns x=2.',
};
