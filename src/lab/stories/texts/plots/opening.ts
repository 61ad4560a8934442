export const oneServer = {
  tell: 'The client asks one server, A, to store x=1. The server appends the write to its log and returns ok.',
};

export const itFails = {
  tell: 'Server A crashes. The client tries to read x, but gets no response.',
};

export const threeServers = {
  tell: 'Three servers can survive a crash if they agree on the data. This is called consensus. First, they elect A as leader.',
};

export const majority = {
  tell: 'The client writes x=1. The leader replicates it, and returns ok once two of the three servers have stored it.',
};

export const leaderFails = {
  tell: 'The leader crashes. B and C are still a majority, so they elect B. Each election starts a new term, and this is term 3.',
};

export const survives = {
  tell: 'The client reads x again. This time it gets a response: x=1.',
};

export const goesOn = {
  tell: 'Two servers are enough to keep working. They store x=2.',
};

export const agree = {
  tell: 'Server A restarts and catches up, so all three agree again. This algorithm is called Raft.',
};
