import type { Role } from '../../model/api.ts';

/** In place of `candidate`, while a node only asks whether it would be elected. */
export const preVote = 'Pre-vote';

export const roles: Readonly<Record<Role, string>> = {
  follower: 'Follower',
  candidate: 'Candidate',
  leader: 'Leader',
  learner: 'Learner',
  observer: 'Observer',
  joining: 'Joining',
  stopped: 'Stopped',
};
