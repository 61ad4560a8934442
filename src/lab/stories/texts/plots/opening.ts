export const oneServer = {
  tell: 'The client asks one server, A, to store x=1. The server adds that to its log, and says ok.',
};

export const itFails = {
  tell: 'Server A crashes. The client asks for x, and nobody can answer.',
};

export const threeServers = {
  tell: 'Three servers can survive a crash, if they agree on the data. That is consensus. First, they elect A as their leader.',
};

export const majority = {
  tell: 'The client writes x=1. The leader copies it to the others, and says ok once two of the three have it.',
};

export const leaderFails = {
  tell: 'The leader crashes. B and C are still a majority, so they elect B. Its time as the leader is called term 3.',
};

export const survives = {
  tell: 'The client asks for x again. This time it gets its answer: x=1.',
};

export const goesOn = {
  tell: 'Two servers are enough to go on. They store x=2.',
};

export const agree = {
  tell: 'Server A returns, and gets what it has missed. All three agree. This algorithm is called Raft.',
};
