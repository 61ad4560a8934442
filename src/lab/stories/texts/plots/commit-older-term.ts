export const elected = {
  tell: 'This is Figure 8 of the paper, with A to E as S1 to S5. Node A wins term 2 and commits its no-op.',
};

export const partA = {
  tell: '(a) The client sends x=1 to A. It becomes entry 3 and reaches only B. The client waits.',
};

export const partB = {
  tell: '(b) Node A is cut off. C and D elect E in term 3. E appends a different entry 3, but cannot replicate it.',
};

export const returns = {
  tell: '(c) E crashes. Node A reconnects, wins term 4, and appends its no-op as entry 4. No entries reach B.',
};

export const partC = {
  tell: '(c) Node A replicates x=1 to C and D, so a majority has it. Entry 4 is still in flight.',
  on: 'Entry 3 is from an earlier term, so A does not commit it. The client waits.',
  off: 'Node A counts replicas and commits entry 3. The client receives ok.',
};

export const partD = {
  tell: '(d) Node A crashes, and entry 4 never arrives. E wins term 5, because B, C and D have older logs. It overwrites entry 3.',
  on: 'No committed entry is lost. The client receives unknown.',
  off: 'The committed write x=1 is gone from every running node.',
};

export const partE = {
  tell: '(e) Rewind to (c). This time, entry 4 reaches a majority before A crashes.',
  on: 'Committing entry 4 also commits x=1. The client now receives ok.',
  off: 'Node A commits entry 4. The early ok was correct only by luck.',
};

export const refused = {
  tell: '(e) Node A crashes, and E requests votes in term 5. B, C and D refuse because their logs end in term 4, so x=1 is safe.',
};

export const asked = {
  tell: 'Return to ending (d), where E is the leader. The client reads x.',
  on: 'The read finds no value, which is correct: the write never returned ok.',
  off: 'The client received ok for x=1, but E has no value for x.',
};
