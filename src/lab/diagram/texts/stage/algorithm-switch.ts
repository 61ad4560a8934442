export const name = 'Algorithm';

export const about = {
  raft: 'A leader orders all writes in one log',
  abd: 'No leader: each operation contacts a majority',
  custom: 'The module that you passed with --algorithm',
};
