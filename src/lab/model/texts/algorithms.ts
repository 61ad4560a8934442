/** The names of the algorithms. */

export const raft = 'Raft';
export const abd = 'ABD';
export const custom = 'Yours';
