import type { MemberId } from '../../../core/common/ids.ts';
import { VOTING_VERSION } from '../../../core/common/cluster-version.ts';
import { versionOf } from '../../../core/raft/cluster-versions.ts';
import type { Member } from '../../../core/raft/log-entry.ts';
import { settledVoters } from '../../../core/raft/membership.ts';
import type { LeaderOperation } from '../../../core/raft/message.ts';
import { nextStep, wantedVoters, type PlacedMember } from './placement.ts';
import { configurationInForce, type Leadership, type Raft } from '../../../core/raft/state.ts';
import { isCaughtUp, silentTicks } from '../../../core/raft/server-placement.ts';
import type { VotingPolicy } from '../../../core/session/voting.ts';
import type { Clock } from '../../../shared/base/clock.ts';
import type { Pinger } from '../../../node/round-trips/pinger.ts';
import type { Request } from '../../../node/session/session.ts';
import type { Keepers } from './keepers.ts';
import type { Roster } from './roster.ts';

/** A voter that has been silent for this long gives its vote to a learner. */
const SILENT_MS = 2000;
/**
 * After this long, a silent voter counts as gone. For a while after a silent page has responded again, this also
 * replaces `SILENT_MS`.
 */
const GONE_MS = 8000;
/** For how long the network counts as flaky after a silent page has responded again. */
const FLAKY_MS = 60_000;
/** A member with a longer round trip gets a vote only after the others. */
const SLOW_MS = 300;
/** The number of voters does not fall while a learner has had less time than this to catch up. */
const ARRIVAL_MS = 1500;
/** A closed tab keeps its member for this long, so that a reload finds it. */
const RELOAD_MS = 15_000;
/** Without a new hint, the leader checks the placement at most this often. */
const REVIEW_MS = 100;
const STEP_TIMEOUT_MS = 2000;
const RETRY_MS = 300;

export interface PlacerDeps {
  readonly clock: Clock;
  readonly raft: Raft;
  readonly roster: Roster;
  readonly keepers: Pick<Keepers, 'list' | 'store' | 'listsStaleCopy'>;
  readonly pinger: Pick<Pinger, 'isReachable' | 'ping' | 'silentMs' | 'roundTripMs'>;
  readonly request: Request;
  policy(): VotingPolicy;
}

/**
 * While this node leads, moves the votes to the tabs that should have them, so that the quorum survives as tabs come and
 * go. It describes each member from Raft's progress and the roster (what the tabs have announced), lets `placement.ts`
 * choose the voters, and requests one step at a time.
 */
export class VotePlacer {
  #reviewAt = 0;
  #isStepInFlight = false;
  #flakyUntil = 0;

  constructor(private readonly deps: PlacerDeps) {}

  /** A silent page has lately responded again. A silent voter then keeps its vote for longer. */
  get isFlaky(): boolean {
    return this.deps.clock.now() < this.#flakyUntil;
  }

  /** Checks the placement without the usual pause. Call it when a tab has announced something, disconnected or closed. */
  review(): void {
    this.#reviewAt = 0;
    this.onTurn();
  }

  /** Runs after each batch of inputs. A leader requests the next step if a check is due and no change is in progress. */
  onTurn(): void {
    const { raft, clock, request } = this.deps;
    const { leadership, log, commitIndex } = raft;
    if (leadership === null || this.#isStepInFlight || clock.now() < this.#reviewAt) return;
    // Before its first commit, a leader may not have applied the policy.
    const hasCommitted = log.termAt(Math.min(commitIndex, raft.appliedIndex)) === raft.term;
    if (!hasCommitted || settledVoters(raft) === null || raft.transfer !== null) return;
    // Keepers are browsers that stay open and get all votes. This requests a write of their list if it has changed, so
    // that a later leader knows them. The step does not wait for that write.
    this.deps.keepers.store();
    const step = this.plan(leadership);
    this.#reviewAt = clock.now() + (step === null ? REVIEW_MS : 0);
    if (step === null) return;
    this.#isStepInFlight = true;
    request(step, STEP_TIMEOUT_MS, ({ outcome }) => {
      this.#isStepInFlight = false;
      this.#reviewAt = clock.now() + (outcome === 'ok' ? 0 : RETRY_MS);
    });
  }

  /**
   * The step for `onTurn` to request, or null. Votes and the leadership move first. Then a step removes the spare
   * learners: those closed for a while, whose browser keeps its data in another open tab. The simulator patches this
   * method to plant bugs.
   */
  plan(leadership: Leadership): LeaderOperation | null {
    const { raft, roster } = this.deps;
    if (roster.intentOf(raft.id) === null) return null; // This node does not know its own browser yet.
    const members = this.members(leadership);
    const wanted = wantedVoters(members, this.deps.policy());
    // Do not lower the number of voters while a new learner may be about to fill the place.
    const isFewer = wanted.length < members.filter(({ isVoter }) => isVoter).length;
    if (isFewer && members.some((member) => this.#isArriving(leadership, member))) return null;
    const step = nextStep(members, wanted);
    if (step !== null) return step;
    const spare = members.filter(
      ({ id, isVoter }) => !isVoter && (roster.closedForMs(id) ?? 0) >= RELOAD_MS && roster.isSpareCopy(id),
    );
    return spare.length === 0
      ? null
      : { kind: 'change', changes: spare.map(({ id }) => ({ kind: 'remove', id })) };
  }

  /**
   * The members in the order of preference for a vote: steady (not coming and going), then fast, then open for longest. A
   * departing tab passes no `leadership` to predict the leader's choice. No member's log is checked then.
   */
  members(leadership: Leadership | null): PlacedMember[] {
    const { raft, roster, pinger } = this.deps;
    const keepers = this.deps.keepers.list();
    const isSlow = ({ id }: PlacedMember): number => Number((pinger.roundTripMs(id) ?? 0) > SLOW_MS);
    return configurationInForce(raft)
      .configuration.members.map((member) => this.#placed(member, leadership, keepers))
      .sort(
        (a, b) =>
          Number(b.isSteady) - Number(a.isSteady) ||
          isSlow(a) - isSlow(b) ||
          roster.openedAt(a.id) - roster.openedAt(b.id),
      );
  }

  /**
   * Describes one member for the placement. Its *intent* is what its tab has announced: `stay`, `yield` (give up its
   * vote, as when it closes) or `leave` (give up its membership).
   */
  #placed({ id, kind }: Member, leadership: Leadership | null, keepers: readonly MemberId[]): PlacedMember {
    const { raft, roster } = this.deps;
    const attendance = this.#attendanceOf(id, leadership);
    const canPlaceVotes = placesVotes(raft, id);
    // A tab of an earlier release announces nothing. It counts as staying, and is not waited for.
    const intent = canPlaceVotes ? roster.intentOf(id) : null;
    // A tab gets no vote before its announcement, because a browser's second tab would be mistaken for another browser.
    const isKnown = intent !== null || !canPlaceVotes;
    const hasLog = leadership === null || id === raft.id || isCaughtUp(raft, leadership, id);
    return {
      id,
      isVoter: kind === 'voter',
      isLeader: id === raft.leader,
      browser: roster.browserOf(id),
      attendance,
      wish: intent ?? 'stay',
      isCaughtUp: isKnown && hasLog,
      placesVotes: canPlaceVotes,
      isSteady: roster.isSteady(id),
      isKeeper: keepers.includes(id),
    };
  }

  /**
   * Grades a member by how long it has not responded: `here`, `quiet` (it keeps its vote), `silent` (a learner may take
   * it) or `gone` (the number of voters may fall). A leader also records in the roster that the member is away or back.
   */
  #attendanceOf(id: MemberId, leadership: Leadership | null): PlacedMember['attendance'] {
    const { raft, roster, pinger, clock } = this.deps;
    if (id === raft.id) return 'here';
    if (roster.closedForMs(id) !== null) return 'gone';
    // Without a leader's record of responses, only the pings tell.
    if (leadership === null) return pinger.isReachable(id) ? 'here' : 'gone';
    const silent = silentTicks(leadership, id, raft.ticks);
    const silentMs = silent * raft.options.tickMs;
    const hasResponded = (leadership.progress.get(id)?.matchIndex ?? 0) > 0;
    // A new leader counts silence only from its election. So it also asks the pinger about members that have not responded.
    const extraWaitMs = this.#extraWaitMs;
    if (Math.max(silentMs, hasResponded ? 0 : (pinger.silentMs(id) ?? Infinity)) >= SILENT_MS + extraWaitMs) {
      roster.setAway(id, true);
      return silentMs >= GONE_MS + extraWaitMs ? 'gone' : this.isFlaky ? 'quiet' : 'silent';
    }
    if (!hasResponded || silent > raft.election.timeoutRange[0] || !pinger.isReachable(id)) return 'quiet';
    // True: the same page is back, so the network caused its silence, and not a reload.
    if (roster.setAway(id, false)) this.#flakyUntil = clock.now() + FLAKY_MS;
    return 'here';
  }

  /** How far slow round trips have raised the election timeout above its setting. The waits for other members grow by as much. */
  get #extraWaitMs(): number {
    const { election, options } = this.deps.raft;
    return (election.timeoutRange[1] - options.electionTimeoutTicks[1]) * options.tickMs;
  }

  /** Whether this is a new, reachable learner that is still catching up, and so may soon be able to take a vote. */
  #isArriving({ progress }: Leadership, { id, isVoter, isCaughtUp: isReady }: PlacedMember): boolean {
    const { raft, pinger } = this.deps;
    const knownForMs = (raft.ticks - (progress.get(id)?.sinceTick ?? raft.ticks)) * raft.options.tickMs;
    return !isVoter && !isReady && knownForMs < ARRIVAL_MS + this.#extraWaitMs && pinger.isReachable(id);
  }
}

/** Whether a member runs a release that sends announcements, and places votes when it leads. */
export function placesVotes(raft: Raft, id: MemberId): boolean {
  return id === raft.id || versionOf(raft, id) >= VOTING_VERSION;
}
