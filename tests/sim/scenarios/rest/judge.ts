import type { ClusterStatus } from '../../../../src/rooms/library/index.ts';
import { electorates, isQuorum } from '../../../../src/core/raft/configuration.ts';
import { configurationInForce } from '../../../../src/core/raft/state.ts';
import type { Holders } from './holders.ts';
import { nodesOf, type IdleRoom, type IdleVisit } from './room.ts';

const POLL_MS = 100;
/** The durations that the manual specifies. */
const LEASE_MS = 10_000;
const VOTE_MS = 10_000;
export const MAX_ROUND_TRIP_MS = 300;
const ELECTION_MS = 2000;
/** The round trip beyond which election timeouts stop growing. */
const LONGEST_ROUND_TRIP_MS = 1500;
/**
 * After a voter has been silent for `SILENT_MS`, the leader allows longer silences for `FLAKY_MS`. A new leader
 * measures from its election.
 */
const SILENT_MS = 2000;
const FLAKY_MS = 60_000;
const OUTAGE_MS = 6000;
const CONTACT_MS = 6000;
/** One ping round plus its grace period. */
const UNNOTICED_MS = 3100;
/** A leader change may delay a lease's expiry by the election time plus this much. */
const LEADER_CHANGE_MS = 1000;

/** The effects of this episode's faults on one tab. */
interface Fate {
  /** When it last had a majority, and when it last had none. */
  hadAt: number;
  lackedAt: number;
  lackedMs: number;
  /** The last time at which the tab's page or worker was not running. */
  downAt: number;
  /** The tab has ended or slept, so it may lose its locks. */
  mayLose: boolean;
  /** True if only some of the tab's messages arrive. The manual does not specify whether such a tab has a majority. */
  isInDoubt: boolean;
}

/** Knows which tabs really have a majority, and compares that with their locks, votes and status. */
export class IdleJudge {
  /** No fault has struck since the room has settled. */
  isCalm = false;
  /** The faults of this episode that have hit the leader. */
  leaderFaults = 0;
  /** The longest round trip in this episode. */
  roundTripMs = 0;
  /** The longest round trip in the run. A room keeps the election timeouts that it had when it became quiescent. */
  #longestRoundTripMs = 0;
  #termBefore = 0;
  /** The last time at which any tab had `isInDoubt` set. */
  #doubtAt = 0;
  /** When a silent tab last returned. */
  #returnedAt = -Infinity;
  readonly #fates = new Map<IdleVisit, Fate>();
  readonly #calmStatus = new Map<IdleVisit, string>();

  constructor(
    private readonly room: IdleRoom,
    private readonly holders: Holders,
  ) {
    holders.onLoss = (name, what) => this.#onLoss(name, what);
  }

  get elections(): number {
    return Math.max(this.room.term - this.#termBefore, this.leaderFaults);
  }

  /** The time allowed for one election: the longest election timeout, plus a pre-vote and a vote. */
  get electionMs(): number {
    const { roundTripMs } = this;
    return Math.max(1000, 8 * roundTripMs) + Math.max(1000, 4 * roundTripMs) + 2 * roundTripMs;
  }

  fateOf(visit: IdleVisit): Fate {
    const { now } = this.room;
    const fresh = { hadAt: now, lackedAt: now, lackedMs: 0, downAt: now, mayLose: false, isInDoubt: false };
    const fate = this.#fates.get(visit) ?? fresh;
    this.#fates.set(visit, fate);
    return fate;
  }

  /** The room has settled. From now on, no status may change. */
  onCalm(): void {
    const { room } = this;
    this.isCalm = true;
    this.holders.checkPresences();
    this.leaderFaults = 0;
    this.roundTripMs = Math.max(room.roundTripMs, Math.min(this.#longestRoundTripMs, MAX_ROUND_TRIP_MS));
    this.#termBefore = room.term;
    this.#fates.clear();
    this.#calmStatus.clear();
    const running = room.visits.flatMap(({ tab }) => nodesOf(tab).map(({ raft }) => raft.id as string));
    for (const visit of room.visits) {
      const { status } = visit.cluster;
      const isTrue = status.members.every(({ id, reachable }) => reachable === running.includes(id));
      room.referee.check(isTrue && status.phase === 'ready', 'status', `${visit.name}: ${describe(status)}`);
      room.referee.check(
        !this.holders.owned(visit).includes(false),
        'answerKeeps',
        `${visit.name} lacks its lock or presence`,
      );
      this.#calmStatus.set(visit, describe(status));
      this.fateOf(visit);
    }
  }

  /**
   * Call this when a silence ends without any ping being answered. The nodes must assume a slow link, and wait longer.
   */
  onUnmeasuredSilence(): void {
    this.roundTripMs = Math.max(this.roundTripMs, LONGEST_ROUND_TRIP_MS);
  }

  onStatus(visit: IdleVisit): void {
    const { referee } = this.room;
    const status = describe(visit.cluster.status);
    const before = this.#calmStatus.get(visit);
    referee.note('status', `${visit.name}: ${status}`);
    referee.check(!this.isCalm || status === before, 'status', `${visit.name}: ${status}, after ${before}`);
  }

  async keepWatching(): Promise<void> {
    for (;;) {
      await this.room.sleep(POLL_MS);
      if (!this.isCalm) this.#review(POLL_MS);
    }
  }

  /** Ends the fault-free period. Call it before each fault. */
  onFault(): void {
    if (this.isCalm) for (const fate of this.#fates.values()) fate.hadAt = this.room.now;
    this.isCalm = false;
    this.#review(0);
  }

  #review(passedMs: number): void {
    const { now, roundTripMs } = this.room;
    this.roundTripMs = Math.max(this.roundTripMs, roundTripMs);
    this.#longestRoundTripMs = Math.max(this.#longestRoundTripMs, roundTripMs);
    const running = this.room.visits.filter((visit) => this.#isRunning(visit));
    for (const [visit, fate] of this.#fates) {
      if (!running.includes(visit)) fate.downAt = now;
      if (fate.isInDoubt) this.#doubtAt = this.#returnedAt = now;
      const majorities = fate.downAt < now ? this.#majoritiesOf(visit, running) : [false];
      if (majorities.includes(true) && now - fate.hadAt > SILENT_MS) this.#returnedAt = now;
      if (majorities.includes(true)) fate.hadAt = now;
      if (majorities.includes(false))
        Object.assign(fate, { lackedAt: now, lackedMs: fate.lackedMs + passedMs });
    }
    for (const [visit, fate] of this.#fates)
      if (!fate.isInDoubt && now - fate.hadAt > OUTAGE_MS) this.#checkSilent(visit, fate, running);
  }

  #isRunning(visit: IdleVisit): boolean {
    const { page, worker, browser } = visit.tab;
    const isStopped = browser.isAsleep || page.isFrozen || worker?.thread.isFrozen === true;
    return !isStopped && nodesOf(visit.tab).length > 0 && !this.fateOf(visit).isInDoubt;
  }

  #reaches({ tab: { browser: one } }: IdleVisit, { tab: { browser: other } }: IdleVisit): boolean {
    const { now, network } = this.room;
    const isStalled = one !== other && Math.max(one.stalledUntil, other.stalledUntil) > now;
    return !isStalled && network.links.paths.carriesDirect(one, other);
  }

  /**
   * For each node that the tab reaches, returns whether the reachable nodes form a majority of that node's
   * configuration.
   */
  #majoritiesOf(visit: IdleVisit, running: readonly IdleVisit[]): boolean[] {
    const nodes = running.flatMap((other) => (this.#reaches(visit, other) ? nodesOf(other.tab) : []));
    const isHere = (id: string): boolean => nodes.some(({ raft }) => raft.id === id);
    const known = nodes.map(({ raft }) => configurationInForce(raft)).filter(({ index }) => index > 0);
    return known.length === 0
      ? [false]
      : known.map(({ configuration }) => isQuorum(electorates(configuration), isHere));
  }

  /** Checks the deadlines that apply to a tab without a majority, such as the one for reporting its outage. */
  #checkSilent(visit: IdleVisit, { hadAt, downAt }: Fate, running: readonly IdleVisit[]): void {
    const { referee, now, hasKeepers } = this.room;
    const { name, cluster } = visit;
    // A follower that is cut off together with its leader starts to wait only once that leader has stepped down.
    const timeouts = running.some((other) => other !== visit && this.#reaches(visit, other)) ? 2 : 1;
    const limitMs = Math.max(OUTAGE_MS, UNNOTICED_MS + timeouts * this.electionMs + 2 * POLL_MS);
    if (now - Math.max(hadAt, downAt, this.#doubtAt) > limitMs) {
      this.#noteOnce('outage reported');
      referee.check(!cluster.status.hasQuorum, 'status', `${name} hides an outage of ${now - hadAt} ms`);
    }
    const others = running.filter((other) => this.fateOf(other).lackedAt < now);
    if (others.length === 0 || this.#isHeardBy(visit, others, running)) return;
    const silentMs = now - Math.max(hadAt, Math.min(...others.map((other) => this.fateOf(other).lackedAt)));
    const delayMs = this.elections * (this.electionMs + LEADER_CHANGE_MS) + 3 * this.roundTripMs;
    if (silentMs > LEASE_MS + delayMs + 2 * POLL_MS) {
      this.#noteOnce('lease ended');
      referee.check(
        !this.holders.owned(visit).includes(true),
        'silentLoses',
        `${name} still holds its lock after ${silentMs} ms`,
      );
    }
    const restarts = hadAt < this.#returnedAt + FLAKY_MS ? this.elections : 0;
    const voteMs = VOTE_MS + (1 + restarts) * this.electionMs - ELECTION_MS;
    const spares = others.filter((other) => now - this.fateOf(other).lackedAt > voteMs);
    if (silentMs > voteMs && !hasKeepers)
      referee.check(
        !this.#keepsVote(visit, spares),
        'placement',
        `${name} is still a voter after ${silentMs} ms`,
      );
  }

  /** Whether the tab votes, although one of the others is in a browser without a vote. */
  #keepsVote(visit: IdleVisit, others: readonly IdleVisit[]): boolean {
    const members = others[0]?.cluster.status.members ?? [];
    const votes = ({ cluster: { status } }: IdleVisit): boolean =>
      members.some(({ name, kind }) => name === status.name && kind === 'voter');
    const isSpare = ({ tab }: IdleVisit): boolean =>
      ![visit, ...this.room.visits].some((other) => other.tab.browser === tab.browser && votes(other));
    const isBack = this.room.visits.some(
      (other) => other !== visit && other.tab.browser === visit.tab.browser,
    );
    return votes(visit) && !isBack && others.some(isSpare);
  }

  #noteOnce(event: string): void {
    if (!this.room.referee.coverage.has(event)) this.room.referee.note(event);
  }

  #isHeardBy(visit: IdleVisit, others: readonly IdleVisit[], running: readonly IdleVisit[]): boolean {
    return running.includes(visit) && others.some((other) => this.#reaches(visit, other));
  }

  /**
   * Excuses a loss if it could also happen without quiescence, given the time for the fault, its elections and a
   * renewal.
   */
  #onLoss(name: string, what: string): void {
    const { referee } = this.room;
    const fate = [...this.#fates].find(([visit]) => visit.name === name)?.[1];
    const apartMs = (fate?.lackedMs ?? 0) + this.elections * this.electionMs + 4 * this.roundTripMs;
    const isExcused = !this.isCalm && (fate === undefined || fate.mayLose || apartMs >= CONTACT_MS);
    referee.note('loss', `${what} of ${name}`);
    referee.check(isExcused, 'answerKeeps', `${name} loses its ${what}`);
  }
}

function describe({ phase, leader, members, message }: ClusterStatus): string {
  const names = (holds: (member: ClusterStatus['members'][number]) => boolean): string =>
    members.flatMap((member) => (holds(member) ? member.name : [])).join('');
  return `${phase}, leader ${leader}, voters ${names(({ kind }) => kind === 'voter')}, reaches ${names(({ reachable }) => reachable)}, message ${message}`;
}
