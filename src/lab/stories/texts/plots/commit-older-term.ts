export const elected = {
  tell: 'This is Figure 8 of the paper, with A to E for S1 to S5. Node A wins term 2, and commits its no-op.',
};

export const partA = {
  tell: '(a) The client writes x=1 at A. It becomes entry 3, and reaches only B. The client waits.',
};

export const partB = {
  tell: '(b) Node A is cut off. E wins term 3 with C and D. It appends another entry 3, which reaches nobody.',
};

export const returns = {
  tell: '(c) E crashes. Node A returns, wins term 4, and appends its no-op as entry 4. No entry gets through to B.',
};

export const partC = {
  tell: '(c) Node A copies x=1 to C and D, so a majority has it. Entry 4 is still on its way.',
  on: 'Entry 3 is of an older term, so A does not commit it. The client waits.',
  off: 'Node A counts the copies, and commits entry 3. The client is told ok.',
};

export const partD = {
  tell: '(d) Node A crashes, and entry 4 never arrives. E wins term 5, because B, C and D have older logs. It overwrites entry 3.',
  on: 'No committed entry is lost. The client is told unknown.',
  off: 'The committed x=1 is gone from all nodes that run.',
};

export const partE = {
  tell: '(e) Back to (c), with another ending: entry 4 reaches a majority before A crashes.',
  on: 'Node A commits entry 4, and with it x=1. Only now is the client told ok.',
  off: 'Node A commits entry 4. The early ok was true, by luck.',
};

export const refused = {
  tell: '(e) Node A crashes, and E asks for votes in term 5. B, C and D refuse: their logs end in term 4. So x=1 is safe.',
};

export const asked = {
  tell: 'Back to the ending (d), where E leads. The client reads x.',
  on: 'The client finds nothing. That is correct, because it was never told ok.',
  off: 'The client was told ok for x=1, and now E finds no x.',
};
