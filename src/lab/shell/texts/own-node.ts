import type { Role } from '../../api.ts';
import { roles } from '../../common/texts/roles.ts';

export const state = 'Cluster state';
export const thisNodeIs = 'This node is';
export const noName = 'not named yet';

export function role(now: Role, isPaused: boolean): string {
  return isPaused ? `${roles[now]}, paused` : roles[now];
}
