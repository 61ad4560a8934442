import { findMember } from '../../core/raft/configuration.ts';
import { configurationInForce, type Raft } from '../../core/raft/state.ts';
import type { Role } from './contract.ts';

/** The role that a running node reports. Returns `joining` for an observer, which is not in the configuration. */
export function roleOf(raft: Raft): Exclude<Role, 'observer'> {
  if (raft.membership.isRemoved) return 'stopped';
  if (raft.role === 'leader') return 'leader';
  if (raft.role !== 'follower') return 'candidate';
  const kind = findMember(configurationInForce(raft).configuration, raft.id)?.kind;
  if (kind === undefined) return 'joining';
  return kind === 'voter' ? 'follower' : 'learner';
}
