/** The title of each lesson, and what it shows. */

export const oneValue = 'One value, three copies';
export const aboutOneValue = 'How a write gets into three tabs, and how many of them it needs.';

export const leaderDies = 'The leader dies';
export const aboutLeaderDies = 'The others notice, elect a new leader, and go on.';

export const twoLeaders = 'The network splits';
export const aboutTwoLeaders = 'Two tabs believe that they lead. Only one of them can write.';

export const lostWrite = 'What “unknown” means';
export const aboutLostWrite = 'Why a write can get no answer, and what may become of it.';

export const figure8 = 'Figure 8';
export const aboutFigure8 = 'A majority has an entry, and it can still be lost.';

export const staleRead = 'A stale read';
export const aboutStaleRead = 'The same question to the same tab, with two answers.';

export const raftAndAbd = 'Without a leader: ABD';
export const aboutRaftAndAbd = 'Another algorithm under the same fault, side by side with Raft.';
