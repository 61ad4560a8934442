export const repeated = {
  tell: 'Node A reaches only B, and needs three votes in term 2. The network delivers the vote of B twice.',
  on: 'Node A counts two voters, and stays a candidate.',
  off: 'Node A counts three votes, and leads.',
};

export const majority = {
  tell: 'E wins term 2 with a true majority: C, D and itself.',
  on: 'E is the only leader.',
  off: 'Both A and E lead term 2.',
};

export const written = {
  tell: 'The client writes x=1 at E, and is told ok.',
};

export const asked = {
  tell: 'C restarts, and now hears only A and B. The client reads x at A.',
  on: 'Node A does not lead, so the read waits.',
  off: 'B and C confirm that A leads. Node A answers that x does not exist.',
};

export const healed = {
  tell: 'The network heals.',
  on: 'Node A follows E, and the client reads x=1.',
  off: 'The client was told ok for x=1, and then read nothing.',
};
