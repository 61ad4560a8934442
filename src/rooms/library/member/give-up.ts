import type { RoomStatus } from '../contract/room-contract.ts';
import { compareLogs, logEndOf, logViewOf } from '../common/votes.ts';
import type { RunOptions } from '../../../tab/supervisor/node-handle.ts';
import type { AppHandle } from './app-handle.ts';
import { othersOf } from './other-browsers.ts';
import { awaitsServer, CONNECT_MS } from './hand-over.ts';

/** Whether a browser may erase its replicas of a room. Null if that depends on a replica that is not running. */
export type Verdict = 'spare' | 'kept' | null;

/**
 * Makes the members in `runs` leave a room that the browser is deleting, and ends their runs. `stored` lists all of the
 * browser's members. A replica is spare if the room has confirmed its removal, if it has no vote, or if no other browser
 * has a member or is absent (docs/decisions/storage.md).
 *
 * A voter needs the confirmation even if the other voters could form a majority, because they may have signed out by
 * the same reasoning. The remaining voters commit the removal, so they have every acknowledged write.
 */
export async function giveUp(runs: readonly AppHandle[], stored: readonly string[]): Promise<Verdict> {
  // The status of a run that has departed is outdated, because another worker may have run its member since.
  const known = (): RoomStatus[] => runs.flatMap((run) => (run.hasDeparted ? [] : (run.status ?? [])));
  // A corrupt replica can neither vote nor supply data.
  const isKnown = (id: string): boolean =>
    known().some(({ memberId }) => memberId === id) ||
    runs.some(({ memberId, stopCode }) => memberId === id && stopCode === 'corrupt');
  const isComplete = (): boolean => stored.every(isKnown);
  /** Whether a current log knows of no other browser. */
  const isOnlyBrowser = (statuses: readonly RoomStatus[]): boolean => {
    const newest = statuses.toSorted((one, other) => compareLogs(logEndOf(one), logEndOf(other))).at(-1);
    const isCurrent = isComplete() || (newest?.role === 'leader' && newest.hasQuorum);
    return (
      newest !== undefined &&
      isCurrent &&
      !hasOthers(newest, stored) &&
      !hasAbsent(newest) &&
      !runs.some(({ otherBrowsers }) => otherBrowsers.wereAway)
    );
  };
  const hasNoVote = (): boolean => isComplete() && !runs.some((run) => isNeeded(run, stored));
  const load = (): Promise<unknown> => Promise.all(runs.map(({ otherBrowsers }) => otherBrowsers.load()));
  await load();
  // A browser that was removed for its absence can take over once it has rejoined.
  const lacksSuccessor = (run: AppHandle): boolean => isNeeded(run, stored) && !hasOthers(run.status, stored);
  for (const run of runs)
    if (lacksSuccessor(run) && (await findsOthers(run)))
      await run.until(() => !run.isRunning || !lacksSuccessor(run), CONNECT_MS);
  // A member without a vote leaves only so that the room stops expecting it.
  const needsNoLeave = async (): Promise<boolean> =>
    hasNoVote() && !(await Promise.all(runs.map(findsOthers))).includes(true) && hasNoVote();
  if (isOnlyBrowser(known()) || (await needsNoLeave())) {
    await Promise.all(runs.map((run) => run.end(false)));
    return 'spare';
  }
  const results = await Promise.all(runs.map((run) => run.leave()));
  await load();
  const remaining = runs.filter((_, at) => results[at] !== 'removed');
  // The result `alone` is no proof, because it disregards members that are away.
  if (results.includes('alone') && isOnlyBrowser(known())) return 'spare';
  if (!isComplete()) return null;
  return remaining.some((run) => isNeeded(run, stored)) ? 'kept' : 'spare';
}

/**
 * Like `giveUp`, for members that no tab runs. It starts them all, because each may need the others' votes. Throws if
 * one does not start.
 *
 * A stored flag for rooms that are not shared would save these workers, but an earlier release would not update it.
 */
export async function giveUpStored(
  stored: readonly string[],
  createRun: (options: Omit<RunOptions, 'keys'>) => AppHandle,
): Promise<'spare' | 'kept'> {
  const runs: AppHandle[] = [];
  try {
    for (const member of stored) runs.push(createRun(standInOptions(member)));
    // A running node locks the closed replicas to read them, which would keep their own runs from starting.
    await Promise.allSettled(runs.map((run) => run.claim()));
    await Promise.all(runs.map((run) => run.start().then(() => run.refresh())));
    const verdict = await giveUp(runs, stored);
    if (verdict !== null) return verdict;
    throw new Error(runs.find(({ status }) => status === null)?.stoppedReason ?? 'Its node does not answer.');
  } finally {
    for (const run of runs) run.depart();
  }
}

/**
 * Whether the member's own log says that it votes in a room that other browsers use. A demotion counts only
 * once it is committed, because the others may not have received it.
 */
export function isNeeded({ status, otherBrowsers }: AppHandle, stored: readonly string[]): boolean {
  if (status === null) return false;
  if (!hasOthers(status, stored) && !hasAbsent(status) && !otherBrowsers.wereAway) return false;
  const { member, ballot } = logViewOf(status);
  return (
    ballot.flat().some(({ id }) => id === member) || status.voting?.formerVoters?.includes(member) === true
  );
}

/** Whether the signaling server lists a page that may be in another browser, or the run is connected to one. */
async function findsOthers(run: AppHandle): Promise<boolean> {
  await run.until(() => !run.isRunning || !awaitsServer(run), CONNECT_MS);
  return run.peers().some(({ isLocal }) => !isLocal);
}

function hasOthers(status: RoomStatus | null, stored: readonly string[]): boolean {
  return status !== null && othersOf(status, stored).length > 0;
}

function hasAbsent({ voting }: RoomStatus): boolean {
  return voting?.hasAbsentBrowsers === true;
}

/** The options of a run that stands in for a stored member, unless another worker runs it. */
export function standInOptions(member: string): Omit<RunOptions, 'keys'> {
  return {
    preferredMember: member,
    isSameMember: true,
    isStandIn: true,
    bootstrap: false,
    initialState: null,
    onJoined: () => undefined,
    // Keep a removed member's replica, which may be the browser's only one. A node that has the room's data deletes it later.
    onObsolete: () => undefined,
    onStopped: ({ reason }) => ({ reason, isRestarting: false }),
  };
}
