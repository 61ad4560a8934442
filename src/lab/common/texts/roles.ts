import type { Role } from '../../api.ts';

export const roles: Readonly<Record<Role, string>> = {
  follower: 'Follower',
  candidate: 'Candidate',
  leader: 'Leader',
  learner: 'Learner',
  observer: 'Observer',
  joining: 'Joining',
  stopped: 'Stopped',
};
