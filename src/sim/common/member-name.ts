import { configurationInForce, type Raft } from '../../core/raft/state.ts';

/** The node's name in its own configuration, for reports. */
export function memberName(raft: Raft): string {
  const { members } = configurationInForce(raft).configuration;
  return members.find(({ id }) => id === raft.id)?.name ?? 'a joining member';
}
