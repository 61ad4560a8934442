import type { Role } from '../../model/api.ts';

/** Shown instead of `candidate` during the pre-vote phase. */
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
