export const name = 'Raft or ABD';

export const about = {
  raft: 'A leader orders all writes in one log',
  abd: 'No leader: each operation contacts a majority',
};
