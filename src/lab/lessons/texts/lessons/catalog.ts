/** The title of each lesson, and what it shows. */

export const oneValue = 'One value, three copies';
export const aboutOneValue = 'How a write is replicated, and when it is committed.';

export const leaderDies = 'The leader dies';
export const aboutLeaderDies = 'The followers time out, elect a new leader and continue.';

export const twoLeaders = 'The network splits';
export const aboutTwoLeaders = 'Two tabs act as leader, but only one can commit.';

export const lostWrite = 'What “unknown” means';
export const aboutLostWrite = 'Why a write can time out, and what happens to it afterwards.';

export const figure8 = 'Figure 8';
export const aboutFigure8 = 'An entry stored on a majority can still be lost.';

export const staleRead = 'A stale read';
export const aboutStaleRead = 'Local and linearizable reads can return different values.';

export const raftAndAbd = 'Without a leader: ABD';
export const aboutRaftAndAbd = 'Compare Raft with a leaderless algorithm under the same fault.';
