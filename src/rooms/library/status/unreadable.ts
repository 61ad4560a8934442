import type { RoomRun } from '../common/room-run.ts';
import { logViewOf } from '../common/votes.ts';
import type { Problem } from './advice.ts';
import type { StatusSources } from './status-sources.ts';

const UNREADABLE = 'This browser cannot read its stored copy of the room.';
const RESTORE = 'If no other browser has the room, only a backup can restore it.';

/** The members of this browser whose replicas the tab has found to be corrupt. */
export function unreadableMembersOf(run: RoomRun | null): string[] {
  return [...new Set([...(run?.unreadableMembers ?? []), ...(run?.status?.unreadableSiblings ?? [])])];
}

/** Whether a voter's replica is corrupt in this browser, so that waiting for that voter is futile. */
export function hasUnreadableVoter({ status, newestLog, unreadable }: StatusSources): boolean {
  const log = newestLog ?? (status && logViewOf(status));
  return log?.ballot.flat().some(({ id }) => unreadable.includes(id)) === true;
}

/** Names a corrupt replica as the cause, if that is why the tab is joining or lacks a voter. */
export function withUnreadable(problem: Problem | null, sources: StatusSources): Problem | null {
  const { status, stoppedReason, unreadable } = sources;
  if (problem === null || status === null || stoppedReason !== null) return problem;
  const isJoining = status.role === 'joining';
  const isCause = isJoining ? unreadable.length > 0 : !status.hasQuorum && hasUnreadableVoter(sources);
  if (!isCause) return problem;
  const lastResort = isJoining && problem.advice === 'ask-owner' ? ` ${RESTORE}` : '';
  return { ...problem, message: `${UNREADABLE} ${problem.message}${lastResort}` };
}
