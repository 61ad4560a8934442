import type { MemberId } from '../../../../core/common/ids.ts';
import type { Member } from '../../../../core/raft/log-entry.ts';
import { settledVoters } from '../../../../core/raft/membership.ts';
import type { LeaderOperation } from '../../../../core/raft/message.ts';
import { nextStep, wantedVoters, type PlacedMember } from '../../../../core/session/placement.ts';
import { configurationInForce, type Leadership, type Raft } from '../../../../core/raft/state.ts';
import {
  doSuccessorsPass,
  haveSuccessorsLog,
  isCaughtUp,
  silentTicks,
} from '../../../../core/raft/server-placement.ts';
import type { VotingPolicy } from '../../../../core/session/voting.ts';
import type { Clock } from '../../../../shared/base/clock.ts';
import type { Driver } from '../../../../node/driver/driver.ts';
import type { ExtendedNode } from '../../../../node/network/extensions.ts';
import type { Pinger } from '../../../../node/round-trips/pinger.ts';
import type { Request } from '../../../../node/session/session.ts';
import type { Keepers } from './keepers.ts';
import type { Roster } from './roster.ts';

/** How long a voter may be unresponsive before a learner replaces it. */
const SILENT_MS = 2000;
/**
 * How long a voter may be unresponsive before it counts as `gone`, which allows the number of voters to fall. While the
 * network is flaky, replacing a voter also takes this long, instead of `SILENT_MS`.
 */
const GONE_MS = 8000;
/** How long the network counts as flaky after an unresponsive page starts responding again. */
const FLAKY_MS = 60_000;
/** Members whose round-trip time exceeds this rank below faster members when voters are chosen. */
const SLOW_MS = 300;
/** How long the leader waits for a new learner to catch up before it reduces the number of voters. */
const ARRIVAL_MS = 1500;
/** How long the leader waits before removing a closed tab's member, so that a reloaded page can reuse it. */
const RELOAD_MS = 15_000;
/** The minimum interval between the leader's routine checks of the voters. `review` bypasses it. */
const REVIEW_MS = 100;
const STEP_TIMEOUT_MS = 2000;
const RETRY_MS = 300;
/** A leader holds back writes for at most `STEP_TIMEOUT_MS` and this many round trips at a time, so that leases survive. */
const HOLD_ROUND_TRIPS = 3;

export interface PlacerDeps {
  readonly clock: Clock;
  readonly raft: Raft;
  readonly roster: Roster;
  readonly keepers: Pick<Keepers, 'list' | 'store' | 'listsStaleCopy'>;
  readonly pinger: Pick<Pinger, 'isReachable' | 'ping' | 'silentMs' | 'roundTripMs'>;
  readonly request: Request;
  readonly driver: Pick<Driver, 'isBetweenTurns'>;
  readonly admission: ExtendedNode['admission'];
  policy(): VotingPolicy;
}

/**
 * Reassigns votes while this node is the leader, so that the cluster keeps a quorum as tabs open and close. It combines
 * Raft's replication progress with the tabs' announcements (`Roster`), lets `placement.ts` choose the voters, and
 * requests one step at a time.
 */
export class VotePlacer {
  #reviewAt = 0;
  #isStepInFlight = false;
  #flakyUntil = 0;
  /** When the leader began to hold back writes, or null if it is not waiting for its successors. */
  #drainingSince: number | null = null;

  constructor(private readonly deps: PlacerDeps) {}

  /**
   * True if an unresponsive page has recently started responding again. The leader then waits longer before it replaces
   * an unresponsive voter.
   */
  get isFlaky(): boolean {
    return this.deps.clock.now() < this.#flakyUntil;
  }

  /** Whether the placement needs a step now, even if the next routine check has not found that yet. */
  get hasStep(): boolean {
    const { leadership } = this.deps.raft;
    return leadership !== null && this.plan(leadership) !== null;
  }

  /** Checks the placement without the usual pause. Call it when a tab has announced something, disconnected or closed. */
  review(): void {
    this.#reviewAt = 0;
    this.onTurn();
  }

  /** Runs after each batch of inputs. A leader requests the next step if a check is due and no change is in progress. */
  onTurn(): void {
    const { raft, clock, request, admission } = this.deps;
    const { leadership, log, commitIndex } = raft;
    if (leadership === null) {
      this.#drainingSince = null;
      admission.setHeld(false);
    }
    if (leadership === null || this.#isStepInFlight || clock.now() < this.#reviewAt) return;
    // Wait until an entry of this term is applied. Before that, the leader may not have applied the voting policy.
    const hasCommitted = log.termAt(Math.min(commitIndex, raft.appliedIndex)) === raft.term;
    if (!hasCommitted || settledVoters(raft) === null || raft.transfer !== null) return;
    // Store the keeper list if it has changed, so that later leaders know it. There is no need to wait for the write.
    this.deps.keepers.store();
    const step = this.plan(leadership);
    const stage = this.#handOverStage(leadership, step);
    this.#drainingSince = stage === 'draining' ? (this.#drainingSince ?? clock.now()) : null;
    admission.setHeld(stage === 'draining' || stage === 'drained');
    this.#reviewAt = clock.now() + (step === null || stage === 'lagging' ? REVIEW_MS : 0);
    if (step === null || stage === 'lagging' || stage === 'draining') return;
    this.#isStepInFlight = true;
    request(step, STEP_TIMEOUT_MS, ({ outcome }) => {
      this.#isStepInFlight = false;
      admission.setHeld(false);
      this.#reviewAt = clock.now() + (outcome === 'ok' ? 0 : RETRY_MS);
    });
  }

  /**
   * A leader gives up its vote as it transfers leadership (dissertation §3.10): it holds back writes until its successors have
   * the whole log. Writes continue while those are `lagging`, so that they are held only briefly. Null: it keeps its vote.
   */
  #handOverStage(
    leadership: Leadership,
    step: LeaderOperation | null,
  ): 'lagging' | 'draining' | 'drained' | null {
    const { raft, driver, admission, clock, pinger } = this.deps;
    const changes = step?.kind === 'change' ? step.changes : [];
    const haveLog = haveSuccessorsLog(raft, leadership, changes);
    if (haveLog === null) return null;
    // Between turns, every admitted write is in the log.
    if (haveLog && driver.isBetweenTurns) return 'drained';
    const heldMs = clock.now() - (this.#drainingSince ?? Infinity);
    const isDraining = (id: MemberId): boolean =>
      admission.keepsUp(id) && heldMs < STEP_TIMEOUT_MS + HOLD_ROUND_TRIPS * (pinger.roundTripMs(id) ?? 0);
    return doSuccessorsPass(raft, changes, isDraining) === true ? 'draining' : 'lagging';
  }

  /**
   * Returns the next step for `onTurn` to request, or null. Moving votes and leadership takes priority. After that, it
   * removes learners that have been closed for `RELOAD_MS` and whose browser has another open tab, or has left. The
   * simulator patches this method to insert mutants.
   */
  plan(leadership: Leadership): LeaderOperation | null {
    const { raft, roster } = this.deps;
    if (roster.intentOf(raft.id) === null) return null; // This node does not know its own browser yet.
    const members = this.members(leadership);
    const wanted = wantedVoters(members, this.deps.policy());
    // Do not reduce the number of voters while a new learner is catching up, because it may soon be able to vote.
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
   * Returns the members in order of preference as voters: first by a stable connection, then by a short round trip,
   * then by tab age. A departing tab that predicts the leader's choice passes null for `leadership`, which skips the
   * check that each member's log is caught up.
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
    const { raft, roster, admission } = this.deps;
    const attendance = this.#attendanceOf(id, leadership);
    const intent = roster.intentOf(id);
    // A tab gets no vote before its announcement, because a browser's second tab would be mistaken for another browser.
    const isKnown = intent !== null;
    const hasLog =
      leadership === null || id === raft.id || (isCaughtUp(raft, leadership, id) && admission.keepsUp(id));
    return {
      id,
      isVoter: kind === 'voter',
      isLeader: id === raft.leader,
      browser: roster.browserOf(id),
      attendance,
      wish: intent ?? 'stay',
      isCaughtUp: isKnown && hasLog,
      isSteady: roster.isSteady(id),
      isKeeper: keepers.includes(id),
    };
  }

  /**
   * Classifies a member by how long it has been unresponsive (see `PlacedMember.attendance`). A leader also records in
   * the roster whether the member is away.
   */
  #attendanceOf(id: MemberId, leadership: Leadership | null): PlacedMember['attendance'] {
    const { raft, roster, pinger, clock } = this.deps;
    if (id === raft.id) return 'here';
    if (roster.closedForMs(id) !== null) return 'gone';
    // Without the leader's replication progress, rely on pings alone.
    if (leadership === null) return pinger.isReachable(id) ? 'here' : 'gone';
    const silent = silentTicks(leadership, id, raft.ticks);
    const silentMs = silent * raft.options.tickMs;
    const hasResponded = (leadership.progress.get(id)?.matchIndex ?? 0) > 0;
    // `silentMs` counts only from this leader's election. For a member that has not responded since then, also use the
    // pinger's measurement, which reaches further back.
    const extraWaitMs = this.#extraWaitMs;
    if (Math.max(silentMs, hasResponded ? 0 : (pinger.silentMs(id) ?? Infinity)) >= SILENT_MS + extraWaitMs) {
      roster.setAway(id, true);
      return silentMs >= GONE_MS + extraWaitMs ? 'gone' : this.isFlaky ? 'quiet' : 'silent';
    }
    if (!hasResponded || silent > raft.election.timeoutRange[0] || !pinger.isReachable(id)) return 'quiet';
    // If the same page is responding again, the cause was the network rather than a reload, so mark the network as
    // flaky.
    if (roster.setAway(id, false)) this.#flakyUntil = clock.now() + FLAKY_MS;
    return 'here';
  }

  /**
   * The amount by which network latency has raised the election timeout above its configured value. It is added to the
   * timeouts for unresponsive members and new learners.
   */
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
