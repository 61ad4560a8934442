import type { MemberId } from '../common/ids.ts';
import type { DepartureIntent, VotingPolicy } from './voting.ts';
import type { ConfigurationChange, LeaderOperation } from '../raft/message.ts';

/**
 * Decides which tabs should vote, and the leader's next step towards that goal (docs/decisions/membership.md). Votes are
 * spread across browsers, because the tabs of one browser often close together. With a `fixed` quorum, an absent
 * browser keeps its vote until another browser replaces it. With a `dynamic` quorum, the number of voters falls as
 * browsers leave.
 *
 * The inputs may be inaccurate. Every step is an ordinary configuration change or leadership transfer, so wrong inputs
 * can reduce availability but never violate safety.
 */

export interface PlacedMember {
  readonly id: MemberId;
  readonly isVoter: boolean;
  readonly isLeader: boolean;
  /** An id that all members of one browser share. */
  readonly browser: string;
  /**
   * How responsive the member is.
   *
   * - `here`: it is responding.
   * - `quiet`: it has briefly stopped responding, and keeps its vote.
   * - `silent`: it has been unresponsive for so long that a learner may replace it as a voter.
   * - `gone`: it is closed, or has been unresponsive for so long that the number of voters may be reduced.
   */
  readonly attendance: 'here' | 'quiet' | 'silent' | 'gone';
  readonly wish: DepartureIntent;
  readonly isCaughtUp: boolean;
  /** False if the member has reconnected several times recently. It is then promoted only to replace another voter. */
  readonly isSteady: boolean;
  /**
   * True if the member's browser is a keeper, which stays open to keep the room available (docs/decisions/membership.md).
   */
  readonly isKeeper: boolean;
}

/**
 * Chooses the members that should vote. `members` must be in order of preference. The leader acts on the result, and a
 * closing tab uses it to predict the leader's choice.
 *
 * Only keepers are chosen, unless none is eligible or all are leaving. Keepers always use a fixed quorum, so that the
 * votes do not return to other browsers while a keeper restarts.
 */
export function wantedVoters(
  members: readonly PlacedMember[],
  policy: VotingPolicy,
): readonly PlacedMember[] {
  const keepers = votersAmong(eligibleKeepers(members), { ...policy, quorum: 'fixed' });
  return keepers.some(({ wish }) => wish !== 'leave') ? keepers : votersAmong(members, policy);
}

/**
 * Returns the keepers that may vote. If keepers already hold all votes, this includes absent keepers, so that they keep
 * their votes. Otherwise it includes only those that are online and not closing, because moving the votes to an absent
 * keeper would make the room unavailable.
 */
function eligibleKeepers(members: readonly PlacedMember[]): PlacedMember[] {
  const keepers = members.filter(({ isKeeper }) => isKeeper);
  const haveAllVotes = members.every(({ isVoter, isKeeper }) => isKeeper || !isVoter);
  return haveAllVotes ? keepers : keepers.filter(isStaying);
}

/**
 * Picks one voter per browser, up to the policy's limit. If that would leave only one voter, several tabs may vote
 * instead, with the majority in one browser.
 */
function votersAmong(members: readonly PlacedMember[], policy: VotingPolicy): readonly PlacedMember[] {
  const voters = members.filter(({ isVoter }) => isVoter);
  const candidates = candidatesOf(members);
  const spread = onePerBrowser(candidates);
  // In a fixed quorum, a browser keeps its vote while it is away, unless another one takes it.
  const kept = policy.quorum === 'fixed' ? onePerBrowser(voters.filter(({ wish }) => wish !== 'leave')) : [];
  const count = voterCount(Math.max(spread.length, kept.length), policy);
  if (count === 1) return votersWithMajorityInOneBrowser(members, candidates, policy);
  // If there are too few candidates, fill up with existing voters. Prefer responding ones, which help form a quorum.
  const keptInOrder = [...kept.filter(isResponding), ...kept.filter((member) => !isResponding(member))];
  return onePerBrowser([...spread, ...keptInOrder]).slice(0, count);
}

/**
 * Returns the members that are eligible to vote, best first. Current voters rank above learners, to avoid needless
 * changes. The exception is a `silent` voter, which ranks last so that a learner replaces it. Departing members and
 * `gone` voters are excluded.
 */
function candidatesOf(members: readonly PlacedMember[]): PlacedMember[] {
  const needsReplacement = members.some(
    ({ isVoter, attendance, wish }) =>
      isVoter && (wish !== 'stay' || attendance === 'silent' || attendance === 'gone'),
  );
  const staying = members.filter(({ wish }) => wish === 'stay');
  const voters = (wanted: PlacedMember['attendance']): PlacedMember[] =>
    staying.filter(({ isVoter, attendance }) => isVoter && attendance === wanted);
  const learners = staying.filter(
    (member) => !member.isVoter && canTakeOver(member) && (member.isSteady || needsReplacement),
  );
  return [...voters('here'), ...voters('quiet'), ...learners, ...voters('silent')];
}

/**
 * Picks the voters when too few browsers can vote, or the policy asks for a single voter. With two browsers, no
 * assignment tolerates the loss of either one. Giving the majority to one of them (`deciding`) at least tolerates the
 * loss of the other. Several tabs of the deciding browser vote if possible, to tolerate a hung tab.
 *
 * The browser that currently has the majority (`holder`) keeps it if it has a candidate, or if the quorum is fixed and
 * no voter is leaving. Otherwise the majority moves to the best candidate's browser.
 */
function votersWithMajorityInOneBrowser(
  members: readonly PlacedMember[],
  candidates: readonly PlacedMember[],
  policy: VotingPolicy,
): readonly PlacedMember[] {
  const voters = members.filter(({ isVoter }) => isVoter);
  const holder = voters.find(({ browser }) => 2 * inBrowser(voters, browser).length > voters.length)?.browser;
  const holderHasCandidate = candidates.some(({ browser }) => browser === holder);
  const isVoterLeaving = voters.some(({ wish }) => wish === 'leave');
  const staysWithHolder = holder !== undefined && policy.quorum === 'fixed' && !isVoterLeaving;
  const deciding = holderHasCandidate || staysWithHolder ? holder : candidates[0]?.browser;
  const own = inBrowser(candidates, deciding);
  if (isVoterLeaving && !own.some(isResponding)) return lastVoter(members, voters);
  // No tab of the deciding browser can take a vote, so nothing moves.
  if (own.length === 0) return voters;
  // Include one tab from another browser, so that two tabs in the deciding browser are enough for three voters.
  const outsideVoter = candidates.filter(({ browser }) => browser !== deciding).slice(0, 1);
  const count = voterCount(own.length + outsideVoter.length, policy);
  return count === 1 ? own.slice(0, 1) : [...own.slice(0, count - outsideVoter.length), ...outsideVoter];
}

/**
 * Picks a single responding voter, so that the other voters can leave. This is the fallback when a voter is leaving
 * permanently and the browser that should have the majority has no responding candidate. It prefers a voter that
 * remains a member, and then the leader.
 *
 * Returns the current voters if neither exists, or if the chosen voter is closing while another tab is staying and may
 * still take over.
 */
function lastVoter(
  members: readonly PlacedMember[],
  voters: readonly PlacedMember[],
): readonly PlacedMember[] {
  const present = voters.filter(isResponding);
  const last = present.find(({ wish }) => wish !== 'leave') ?? present.find(({ isLeader }) => isLeader);
  const isAnyStaying = members.some(isStaying);
  return last === undefined || (last.wish === 'yield' && isAnyStaying) ? voters : [last];
}

/**
 * Returns the policy's number of voters if that many are `available`, and otherwise the largest odd number available
 * (at least 1). An even number tolerates no more failures than the odd number below it (docs/decisions/membership.md).
 */
function voterCount(available: number, { voters }: VotingPolicy): number {
  return available >= voters ? voters : Math.max(1, available - 1 + (available % 2));
}

function onePerBrowser(members: readonly PlacedMember[]): PlacedMember[] {
  const seen = new Set<string>();
  return members.filter(({ browser }) => !seen.has(browser) && seen.add(browser));
}

function inBrowser(members: readonly PlacedMember[], wanted: string | undefined): PlacedMember[] {
  return members.filter(({ browser }) => browser === wanted);
}

function isResponding({ attendance }: PlacedMember): boolean {
  return attendance === 'here';
}

function isStaying({ wish, attendance }: PlacedMember): boolean {
  return wish === 'stay' && (attendance === 'here' || attendance === 'quiet');
}

/** Whether the member is fit to receive a vote or the leadership now. */
function canTakeOver(member: PlacedMember): boolean {
  return isResponding(member) && member.isCaughtUp && member.wish === 'stay';
}

function hasRespondingMajority(voters: readonly PlacedMember[]): boolean {
  return 2 * voters.filter(isResponding).length > voters.length;
}

/**
 * Returns the leader's next step towards the `wanted` voters, or null if there is nothing to do now. A closing leader
 * also calls this to find out whether it must keep running.
 *
 * All promotions and demotions form one configuration change, so an interrupted handover involves only the old and the
 * wanted voters. A leader that this change demotes steps down. A departing leader that remains a voter transfers its
 * leadership instead, if another voter can take over.
 */
export function nextStep(
  members: readonly PlacedMember[],
  wanted: readonly PlacedMember[],
): LeaderOperation | null {
  // Wait until a majority of both the current and the wanted voters is responding. Otherwise the joint configuration
  // could not commit, and the next election would need both majorities.
  if (!hasRespondingMajority(members.filter(({ isVoter }) => isVoter)) || !hasRespondingMajority(wanted))
    return null;
  const changes = members
    .filter((member) => member.isVoter !== wanted.includes(member))
    .map(({ id, isVoter }): ConfigurationChange => ({ kind: isVoter ? 'demote' : 'promote', id }));
  if (changes.length > 0) return { kind: 'change', changes };
  const isClosing = wanted.some(({ isLeader, wish }) => isLeader && wish !== 'stay');
  const nextLeader = isClosing ? wanted.find(canTakeOver) : undefined;
  return nextLeader === undefined ? null : { kind: 'transfer', to: nextLeader.id };
}
