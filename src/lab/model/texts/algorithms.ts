/** The names of the algorithms, as their papers have them. */

export const raft = 'Raft';
export const abd = 'ABD';
