import { roles } from '../../common/texts/roles.ts';
import type { PageView } from '../../model/view.ts';

/** The state in a sentence. It changes only with phase, role and leader, so that screen readers can announce it. */
export function statusText({ phase, paused, status }: PageView, hearsNoLeader: boolean): string {
  const { name, role, leader } = status;
  if (phase === 'removed') return 'Removed: the cluster continues without this tab';
  if (phase === 'crashed') return 'Crashed: this node is down until you restart it';
  if (phase === 'stopped') return 'Stopped: this node is not running';
  if (paused) return 'Paused: this node is suspended until you resume it';
  if (phase === 'starting') return 'Starting';
  if (phase === 'joining') return 'Joining the cluster';
  if (phase === 'alone') return 'Alone: this tab is the leader and only member';
  if (role === 'candidate') return 'Election: this tab is requesting votes or pre-votes';
  if (hearsNoLeader) return 'No Raft leader: this tab is waiting for one';
  if (phase === 'no-quorum') return `No quorum: ${roles[role].toLowerCase()} without a majority`;
  if (role === 'leader') return 'Ready: this tab is the leader';
  const part = role === 'learner' ? 'is a learner' : role === 'observer' ? 'is an observer' : 'is a follower';
  return leader === null || leader === name
    ? `This tab ${part}`
    : `Ready: ${leader} is the leader, this tab ${part}`;
}

/** The document's title, such as `A · leader · tabraft`. */
export function documentTitle({ paused, status }: PageView): string {
  const role = paused && status.role !== 'stopped' ? 'paused' : status.role;
  return [...(status.name === null ? [] : [status.name]), role, 'tabraft'].join(' · ');
}
