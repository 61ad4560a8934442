export const elected = {
  tell: 'Node A is elected in term 2. Like every new leader, it first commits an empty entry, called a no-op.',
};

export const longLog = {
  tell: 'Node A is cut off and appends three writes that it cannot commit. Its log is now the longest.',
};

export const written = {
  tell: 'B wins term 3, replicates x=1 to C and commits it. The client receives ok, but C has not learned of the commit.',
};

export const returns = {
  tell: 'B crashes before telling C, and A reconnects. Node A’s log ends with entry 5 from term 2, and C’s with entry 4 from term 3.',
};

export const candidate = {
  tell: 'Node A requests C’s vote in term 4.',
  on: 'C refuses because its last entry has a higher term.',
  off: 'C votes for the longer log. Node A wins and overwrites x=1 on C.',
};

export const asked = {
  tell: 'C wins term 5, and the client reads x from it.',
  on: 'The client reads x=1.',
  off: 'The client received ok for x=1, but C has no value for x.',
};
