import type { MemberId } from '../common/ids.ts';
import { isQuorum, isVoter, voters } from './configuration.ts';
import type { Configuration, Member } from './log-entry.ts';
import type { ConfigurationChange } from './message.ts';
import type { Progress } from './progress.ts';
import { promotedTogether } from './promotion.ts';
import { configurationInForce, type Leadership, type Raft } from './state.ts';

/**
 * The configuration changes that a leader makes automatically when it treats each member as an independent server
 * (docs/decisions/membership.md). These functions only read the state. The tick `at` may be in the future.
 */

/** Returns the changes that are due at tick `at`, if any. The current configuration must not be joint. */
export function dueChanges(
  raft: Raft,
  leadership: Leadership,
  at: number = raft.ticks,
): ConfigurationChange[] {
  const { configuration } = configurationInForce(raft);
  const learners = configuration.members.filter(({ kind }) => kind === 'learner');
  const moves = raft.options.driverPlacesVotes ? [] : dueMoves(raft, leadership, learners, at);
  const { removeLearnerTicks } = raft.options;
  if (moves.length > 0 || removeLearnerTicks === null) return moves;
  const allowedTicks = raft.rules.allowedAbsenceTicks(removeLearnerTicks);
  return learners
    .filter(({ id }) => silentTicks(leadership, id, at) > allowedTicks)
    .map(({ id }) => ({ kind: 'remove', id }));
}

/** Returns the automatic promotions and demotions that are due. Not used if the driver chooses the voters. */
function dueMoves(
  raft: Raft,
  leadership: Leadership,
  learners: readonly Member[],
  at: number,
): ConfigurationChange[] {
  const { configuration } = configurationInForce(raft);
  const ready = learners.filter(({ id }) => isCaughtUp(raft, leadership, id, at)).map(({ id }) => id);
  const { length: count } = voters(configuration);
  const wanted = promotedTogether(count, raft.options.targetVoters);
  if (wanted > 0) {
    if (ready.length >= wanted) return ready.slice(0, wanted).map((id) => ({ kind: 'promote', id }));
    const spare = count % 2 === 1 ? null : spareVoter(raft, leadership, configuration, learners, at);
    if (spare !== null) return [{ kind: 'demote', id: spare }];
  }
  const [replacement] = ready;
  const lost = replacement === undefined ? null : lostVoter(raft, leadership, configuration, at);
  if (replacement === undefined || lost === null) return [];
  return [
    { kind: 'demote', id: lost },
    { kind: 'promote', id: replacement },
  ];
}

/**
 * Whether this learner is up to date and responsive enough to be promoted (dissertation §4.2.1). Promoting a silent
 * learner could enlarge the quorum without helping to reach it.
 */
export function isCaughtUp(raft: Raft, { progress }: Leadership, id: MemberId, at = raft.ticks): boolean {
  const known = progress.get(id);
  return known?.state === 'replicate' && known.isCaughtUp && !isSilent(raft, known, at);
}

/** The member has not been heard from for the shortest election timeout. */
function isSilent(raft: Raft, { heardAtTick }: Progress, at: number): boolean {
  const { timeoutRange } = raft.election;
  return heardAtTick < at - timeoutRange[0];
}

/**
 * Whether the member is away, which means that it is a learner and has been silent for the maximum election timeout.
 * The leader sends such learners fewer heartbeats, so that those which never return cost almost nothing.
 */
export function isAway(raft: Raft, configuration: Configuration, id: MemberId, progress: Progress): boolean {
  return !isVoter(configuration, id) && progress.heardAtTick < raft.ticks - raft.election.timeoutRange[1];
}

/** Returns the learner that has been away the longest, or null if none is away. */
export function longestAway(raft: Raft, { progress }: Leadership): MemberId | null {
  const { configuration } = configurationInForce(raft);
  const away = [...progress].filter(([id, known]) => isAway(raft, configuration, id, known));
  away.sort(([, a], [, b]) => a.heardAtTick - b.heardAtTick);
  return away[0]?.[0] ?? null;
}

/**
 * Chooses a voter to demote, to make an even number of voters odd. Returns null if the demotion should wait, for
 * example because a learner may soon be promoted instead. The leader never chooses itself, so that it can continue
 * alone if all others leave.
 */
function spareVoter(
  raft: Raft,
  { progress, electedAtTick, promotedOnRequest }: Leadership,
  configuration: Configuration,
  learners: readonly Member[],
  at: number,
): MemberId | null {
  const isGone = (id: MemberId): boolean => {
    const known = progress.get(id);
    return known !== undefined && isSilent(raft, known, at);
  };
  if (promotedOnRequest) return null;
  // Wait for one election timeout, because a new leader does not know yet which members are reachable.
  if (at - electedAtTick <= raft.election.timeoutRange[1]) return null;
  if (!learners.every(({ id }) => isGone(id))) return null;
  const others = voters(configuration).filter((id) => id !== raft.id);
  return others.findLast(isGone) ?? others.at(-1) ?? null;
}

/** How many ticks a member has been silent. 0 for the leader and for new members, which have no `Progress`. */
export function silentTicks({ progress }: Leadership, id: MemberId, at: number): number {
  return at - (progress.get(id)?.heardAtTick ?? at);
}

function lostVoter(
  raft: Raft,
  leadership: Leadership,
  configuration: Configuration,
  at: number,
): MemberId | null {
  const { replaceVoterTicks } = raft.options;
  if (replaceVoterTicks === null) return null;
  return voters(configuration).find((id) => silentTicks(leadership, id, at) > replaceVoterTicks) ?? null;
}

// ── Requested changes ───────────────────────────────────────────────────────────────────────────

/** Returns the requested changes, plus the promotion of a caught-up learner if they would leave no voter. */
export function withReplacement(
  raft: Raft,
  leadership: Leadership,
  changes: readonly ConfigurationChange[],
): readonly ConfigurationChange[] {
  const { configuration } = configurationInForce(raft);
  const isUntouched = (id: MemberId): boolean => changes.every((change) => change.id !== id);
  const [only, ...others] = voters(configuration);
  if (only === undefined || others.length > 0 || isUntouched(only)) return changes;
  if (changes.some(({ kind }) => kind === 'promote')) return changes;
  const replacement = configuration.members.find(
    ({ id }) => isUntouched(id) && isCaughtUp(raft, leadership, id),
  );
  return replacement === undefined ? changes : [...changes, { kind: 'promote', id: replacement.id }];
}

/**
 * If the changes take this leader's vote, returns whether a majority of the new voters passes the test. Null: the leader keeps
 * its vote.
 */
export function doSuccessorsPass(
  raft: Raft,
  changes: readonly ConfigurationChange[],
  test: (id: MemberId) => boolean,
): boolean | null {
  const changeOf = (member: MemberId): string | undefined =>
    changes.findLast(({ id }) => id === member)?.kind;
  if ((changeOf(raft.id) ?? 'promote') === 'promote') return null;
  const successors = configurationInForce(raft).configuration.members.filter(({ id, kind }) =>
    changeOf(id) === undefined ? kind === 'voter' : changeOf(id) === 'promote',
  );
  return isQuorum([successors.map(({ id }) => id)], test);
}

/**
 * Whether a leader that gives up its vote would leave the log with a majority of the new voters. Otherwise, a room would depend on
 * tabs that may close before they have the data. Null: the leader keeps its vote.
 */
export function haveSuccessorsLog(
  raft: Raft,
  { progress }: Leadership,
  changes: readonly ConfigurationChange[],
): boolean | null {
  return doSuccessorsPass(raft, changes, (id) => progress.get(id)?.matchIndex === raft.log.lastIndex);
}

/**
 * Whether this member is a caught-up learner in a cluster with fewer voters than its target. Such a learner was left
 * unpromoted only to keep the number of voters odd.
 */
export function isSpareLearner(raft: Raft, leadership: Leadership, id: MemberId): boolean {
  const { configuration } = configurationInForce(raft);
  const isMissing = voters(configuration).length < raft.options.targetVoters;
  return isMissing && !isVoter(configuration, id) && isCaughtUp(raft, leadership, id);
}
