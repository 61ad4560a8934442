import type { Role } from '../../node/contract/contract.ts';

/** What nodes say of themselves to all pages. Earlier releases do not know observers, so these call themselves learners. */
export type LiveRole = Exclude<Role, 'observer'>;

export function liveRole(role: Role): LiveRole {
  return role === 'observer' ? 'learner' : role;
}
