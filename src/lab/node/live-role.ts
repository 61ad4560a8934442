import type { Role } from '../../node/contract/contract.ts';

/** The role that a node reports to pages. Observers report `learner`, because earlier releases lack their role. */
export type LiveRole = Exclude<Role, 'observer'>;

export function liveRole(role: Role): LiveRole {
  return role === 'observer' ? 'learner' : role;
}
