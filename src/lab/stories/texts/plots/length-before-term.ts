export const elected = {
  tell: 'Node A wins the election of term 2. Like every new leader, it first commits an empty entry, the no-op.',
};

export const longLog = {
  tell: 'Node A is cut off, and takes three writes that it cannot commit. Its log is now the longest.',
};

export const written = {
  tell: 'B wins term 3, and commits x=1 with C. The client is told ok. C has not heard of the commit yet.',
};

export const returns = {
  tell: 'B crashes before C hears of it, and A returns. The log of A ends with entry 5 of term 2, that of C with entry 4 of term 3.',
};

export const candidate = {
  tell: 'Node A asks C for its vote in term 4.',
  on: 'C refuses, because its own last term is higher.',
  off: 'C votes for the longer log. Node A leads, and overwrites x=1 at C.',
};

export const asked = {
  tell: 'C wins term 5, and the client reads x there.',
  on: 'The client reads x=1.',
  off: 'The client was told ok for x=1, and now C finds no x.',
};
