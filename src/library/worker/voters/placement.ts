import type { MemberId } from '../../../core/common/ids.ts';
import type { VotingPolicy } from '../../../core/session/voting.ts';
import type { ConfigurationChange, LeaderOperation } from '../../../core/raft/message.ts';
import type { DepartureIntent } from '../../contract/room-contract.ts';

/**
 * Decides which tabs should vote, and the next step towards that (docs/decisions/voters.md). The tabs of one browser often
 * close together, so the votes are spread over browsers. With the policy's `fixed` quorum, an absent browser keeps its
 * vote until another takes it. Otherwise the number of voters falls as browsers go.
 *
 * The inputs are hints. A step is an ordinary change of the configuration or a transfer of leadership, so wrong hints
 * cost availability, never safety.
 */

export interface PlacedMember {
  readonly id: MemberId;
  readonly isVoter: boolean;
  readonly isLeader: boolean;
  /** An id that all members of one browser share. */
  readonly browser: string;
  /**
   * `here`: it responds. `quiet`: it has not responded for a moment. `silent`: for so long that a learner may take its
   * vote. `gone`: it is closed, or silent for so long that the number of voters may also fall.
   */
  readonly attendance: 'here' | 'quiet' | 'silent' | 'gone';
  readonly wish: DepartureIntent;
  readonly isCaughtUp: boolean;
  /** False if the member runs an earlier release, which would not reassign votes as leader. */
  readonly placesVotes: boolean;
  /** False if the member has reconnected several times recently. It is then promoted only to replace another voter. */
  readonly isSteady: boolean;
  /** Its browser is a keeper: one that stays open to keep the room available (docs/decisions/keepers.md). */
  readonly isKeeper: boolean;
}

/**
 * The voters that the cluster should have: only keepers, if an eligible one remains. The leader moves the votes to
 * them, and a closing tab calls this to predict that. `members` are in the order of preference. Keepers always have a
 * fixed quorum, so that the votes do not go back to visitors while a keeper restarts.
 */
export function wantedVoters(
  members: readonly PlacedMember[],
  policy: VotingPolicy,
): readonly PlacedMember[] {
  const keepers = votersAmong(eligibleKeepers(members), { ...policy, quorum: 'fixed' });
  return keepers.some(({ wish }) => wish !== 'leave') ? keepers : votersAmong(members, policy);
}

/**
 * The keepers that may vote. Once keepers have all votes, absent ones count too, so that they keep theirs. Until then,
 * only open ones that stay do, because moving the votes to an absent keeper would stop the room.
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
  // Those voters fill the places that the candidates leave. Responding ones go first, to help form a quorum.
  const keptInOrder = [...kept.filter(isResponding), ...kept.filter((member) => !isResponding(member))];
  return onePerBrowser([...spread, ...keptInOrder]).slice(0, count);
}

/**
 * The members that can have a vote, best first. A voter ranks before a learner, so that votes move only for a reason.
 * Only a silent voter ranks after the learners, so that one of them replaces it. Departing members and `gone` voters
 * are left out.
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
 * Picks the voters when one browser must have the majority: too few browsers can vote, or the policy wants a single
 * voter. Fewer than three browsers cannot survive the loss of any one, but this way the other browser may go. Several
 * tabs of the deciding browser vote, so that one of them may hang.
 *
 * The browser that has the majority (`holder`) keeps it while it has a candidate, or while the quorum is fixed and no
 * voter leaves. Otherwise the best candidate's browser gets it.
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
  // One tab of another browser votes too, as a minority. With two of the deciding browser, that makes three voters.
  const outsideVoter = candidates.filter(({ browser }) => browser !== deciding).slice(0, 1);
  const count = voterCount(own.length + outsideVoter.length, policy);
  return count === 1 ? own.slice(0, 1) : [...own.slice(0, count - outsideVoter.length), ...outsideVoter];
}

/**
 * Picks the voters when one leaves for good, and the browser that should have the majority has no responding candidate.
 * One responding voter gets the only vote, so that the others can go: one that remains a member, or else the leader.
 * The voters stay as they are if there is none, or if it is closing while a staying tab is `here` or `quiet`, and so
 * may yet take over.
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
 * The policy's number of voters, or with fewer `available`, the largest odd number that fits (at least 1). An even
 * number survives no more losses than the odd number below it (docs/decisions/membership.md).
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
 * The leader's next step towards the wanted voters. Null: there is none now. One change promotes and demotes together,
 * so an interrupted hand-over leaves only old and wanted voters behind. A leader that loses its vote steps down by that
 * change. A departing leader that keeps its vote transfers its leadership, if another voter can take over. A closing
 * leader also calls this to learn whether it still has a step to wait for.
 */
export function nextStep(
  members: readonly PlacedMember[],
  wanted: readonly PlacedMember[],
): LeaderOperation | null {
  // A change that cannot be committed would make the next election need both sets of voters.
  if (!hasRespondingMajority(members.filter(({ isVoter }) => isVoter)) || !hasRespondingMajority(wanted))
    return null;
  const changes = members
    .filter((member) => member.isVoter !== wanted.includes(member))
    .map(({ id, isVoter }): ConfigurationChange => ({ kind: isVoter ? 'demote' : 'promote', id }));
  if (changes.length > 0) return { kind: 'change', changes };
  const isClosing = wanted.some(({ isLeader, wish }) => isLeader && wish !== 'stay');
  const nextLeader = isClosing
    ? wanted.find((member) => canTakeOver(member) && member.placesVotes)
    : undefined;
  return nextLeader === undefined ? null : { kind: 'transfer', to: nextLeader.id };
}
