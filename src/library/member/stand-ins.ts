import { backoffMs } from '../../shared/base/backoff.ts';
import type { Clock } from '../../shared/base/clock.ts';
import type { RoomStatus } from '../contract/room-contract.ts';
import { reachableOf } from '../../tab/supervisor/quorum.ts';
import type { AppHandle } from './app-handle.ts';
import { nullIfGone } from '../../tab/supervisor/operation-calls.ts';
import type { RunOptions } from '../../tab/supervisor/node-handle.ts';
import { electionTimeoutOf, logViewOf, missingVotes, votersOf, type LogView } from '../common/votes.ts';

/** The maximum number of stand-ins beyond the voters of the newest log. Each holds the whole state in memory. */
const MAX_OTHERS = 4;
/** If more than `MAX_OTHERS` members wait, they take turns. A turn lasts this many election timeouts. */
const TURN_TIMEOUTS = 3;
/** A stand-in that is still a voter after this long is ended, provided that the quorum does not depend on it. */
const LINGER_MS = 10_000;
/** The pause before a stand-in that has failed starts again. It doubles with each failure. */
const RETRY_MS = { first: 250, most: 30_000 };
const REVIEW_MS = 250;
/** A stand-in that has failed this often counts as absent. */
const BROKEN_FAILURES = 2;

interface StandInsDeps {
  readonly clock: Clock;
  /** `onChange` is called whenever the run's state has changed. */
  createRun(options: Omit<RunOptions, 'keys'>, onChange: () => void): AppHandle;
  /** Called when a stand-in fails. */
  onFailure(): void;
}

interface StandIn {
  readonly run: AppHandle;
  /** When its node began to run. Until then, the time of the last review. */
  runsSince: number;
  isEnding: boolean;
  isReplacingCopy: boolean;
}

interface Failures {
  readonly count: number;
  readonly retryAt: number;
  /** True if the last failure was transient, such as a worker that did not load. */
  readonly canRestart: boolean;
}

/**
 * Runs the members of this browser's closed tabs while the cluster needs their votes. Otherwise a user who had three
 * tabs yesterday and has one today could not write (docs/decisions/voters.md).
 *
 * A *stand-in* is an extra worker that runs such a member from its stored data, its *copy*. To Raft, that is a restart
 * of the member. The member's Web Lock keeps it from running twice. `siblings.closed` in a status lists the candidates.
 * A stand-in asks the leader to *move its vote*: to make an open tab a voter in its place.
 */
export class StandIns {
  readonly #running = new Map<string, StandIn>();
  readonly #failures = new Map<string, Failures>();
  /** When each member's stand-in was last started during this outage. */
  readonly #turns = new Map<string, number>();
  #ownStatus: RoomStatus | null = null;
  #newestLog: LogView | null = null;
  #leaderlessSince: number | null = null;
  #cancelReview: (() => void) | null = null;
  isClosed = false;

  constructor(private readonly deps: StandInsDeps) {}

  get members(): string[] {
    return [...this.#running.keys()];
  }

  /**
   * The closed members whose stand-ins keep failing, for the status. `reload`: the failure is transient. `corrupt`: it
   * is not, which includes a member that the cluster has removed.
   */
  get broken(): Map<string, 'reload' | 'corrupt'> {
    const failing = [...this.#failures].filter(
      ([member, { count }]) => count >= BROKEN_FAILURES && this.#running.get(member)?.run.isRunning !== true,
    );
    return new Map(failing.map(([member, { canRestart }]) => [member, canRestart ? 'reload' : 'corrupt']));
  }

  /**
   * Whether this browser has a copy that the tab's own node has not heard from during this outage. That copy may be the
   * newest, so the tab waits for it before it reports the data as missing, creates a new cluster from its data, or
   * joins such a cluster.
   *
   * A running stand-in is heard once the node has a peer link to it. Any other copy is heard if it has had a turn and
   * has no entry in `#failures`. Broken copies are not awaited. `siblings` is null until the browser's copies are
   * listed.
   */
  hasUnheardCopy(status: RoomStatus | null): boolean {
    if (status === null || status.hasQuorum) return false;
    const { broken } = this;
    const isUnheard = (member: string): boolean =>
      this.#running.has(member)
        ? !status.links.some(({ memberId }) => memberId === member)
        : !this.#turns.has(member) || this.#failures.has(member);
    const copies = [...this.members, ...(status.voting?.siblings?.closed ?? [])];
    return (
      status.voting?.siblings === null || copies.some((member) => !broken.has(member) && isUnheard(member))
    );
  }

  /** `hasUnheardCopy` for the last status of the tab's own node. */
  get isSearching(): boolean {
    return this.hasUnheardCopy(this.#ownStatus);
  }

  /**
   * Called after each change of this tab's own node. `status` is null while that node does not run, or has abandoned
   * its copy. No stand-in starts then. `newestLog` is the newest log among this tab and the connected ones during an
   * outage.
   */
  setOwnStatus(status: RoomStatus | null, newestLog: LogView | null): void {
    this.#ownStatus = status;
    this.#newestLog = newestLog;
    this.#scheduleReview(0);
  }

  /** Ends all stand-ins at once, without moving their votes, because the page is being unloaded or frozen. */
  depart(): void {
    this.#ownStatus = null;
    for (const { run } of this.#running.values()) run.depart();
    this.#running.clear();
  }

  /**
   * Ends all stand-ins permanently, after each has tried to move its vote. Called when the tab closes, or moves to
   * other data.
   */
  async close(): Promise<void> {
    this.isClosed = true;
    this.#cancelReview?.();
    await Promise.all(this.members.map((member) => this.#end(member)));
  }

  /**
   * Schedules `#review`. It is deferred even without a delay, because a review starts and ends runs, whose change
   * callbacks would otherwise reenter it.
   */
  #scheduleReview(delayMs: number): void {
    const { clock } = this.deps;
    this.#cancelReview?.();
    this.#cancelReview = null;
    if (this.isClosed) return;
    if (delayMs === 0) clock.soon(() => this.#review());
    else this.#cancelReview = clock.after(delayMs, () => this.#review());
  }

  /**
   * Starts stand-ins during an outage, and ends them once the cluster works. It repeats while any runs or may be
   * needed.
   */
  #review(): void {
    for (const [member, standIn] of this.#running)
      if (standIn.run.isOutdated) void this.#replaceCopy(member, standIn);
    // While the tab's own node does not run, a stand-in's view decides when the stand-ins end.
    const status = this.#ownStatus ?? [...this.#running.values()][0]?.run.status ?? null;
    if (status === null || this.isClosed) return;
    // The time that a stand-in takes to load its copy does not count towards its turn.
    for (const standIn of this.#running.values())
      if (standIn.run.status === null) standIn.runsSince = this.deps.clock.now();
    // A follower's `hasQuorum` says only that it knows a leader, so the reachable voters are counted too.
    const hasMajority = missingVotes(status, reachableOf(status)) === 0;
    const isWorking = status.hasQuorum && hasMajority;
    if (isWorking) this.#endUnneeded(status);
    else if (status === this.#ownStatus) this.#runClosedMembers(status, hasMajority);
    const hasCopies = (status.voting?.siblings?.closed.length ?? 0) > 0;
    if (this.#running.size > 0 || (hasCopies && !isWorking)) this.#scheduleReview(REVIEW_MS);
  }

  /**
   * Starts stand-ins during an outage. If no majority is reachable, the member with the newest log and that log's
   * voters start at once. After an election timeout without a leader, all other closed members run too, in turns: any
   * of them may have a newer log, or a vote that no open tab knows about.
   */
  #runClosedMembers(status: RoomStatus, hasMajority: boolean): void {
    const now = this.deps.clock.now();
    const timeoutMs = electionTimeoutOf(status);
    this.#leaderlessSince ??= now;
    const hasOutageLasted = now - this.#leaderlessSince >= timeoutMs;
    if (hasMajority && !hasOutageLasted) return;
    const { member: newest, ballot } = this.#newestLog ?? logViewOf(status);
    const needed = [newest, ...ballot.flat().map(({ id }) => id)];
    const others = [...this.#running].filter(([member]) => !needed.includes(member));
    // A newer log can turn needed stand-ins into surplus ones. They must free their memory before another starts.
    for (const [member] of others.slice(0, -MAX_OTHERS)) void this.#end(member);
    if (others.length > MAX_OTHERS) return;
    const closed = (status.voting?.siblings?.closed ?? []).filter(
      (member) => !this.#running.has(member) && (this.#failures.get(member)?.retryAt ?? 0) <= now,
    );
    for (const member of closed) if (needed.includes(member)) this.#start(member);
    if (!hasOutageLasted) return;
    const waiting = closed
      .filter((member) => !needed.includes(member))
      .sort((a, b) => (this.#turns.get(a) ?? 0) - (this.#turns.get(b) ?? 0));
    for (const member of waiting.splice(0, MAX_OTHERS - others.length)) this.#start(member);
    for (const [at, [member, { runsSince }]] of others.entries()) {
      const isTurnOver = at < waiting.length && now - runsSince >= TURN_TIMEOUTS * timeoutMs;
      if (isTurnOver) void this.#end(member);
    }
  }

  /**
   * Called while the cluster works. Once the configuration is committed and not joint, it ends each stand-in that has
   * no vote, or that has run for `LINGER_MS` if a majority is reachable without any stand-in of this page.
   */
  #endUnneeded(status: RoomStatus): void {
    this.#leaderlessSince = null;
    this.#turns.clear();
    this.#failures.clear();
    if (status.voting?.isSettled !== true) return;
    const others = reachableOf(status).filter((member) => !this.#running.has(member));
    const statuses = [status, ...[...this.#running.values()].flatMap(({ run }) => run.status ?? [])];
    for (const [member, { run, runsSince }] of this.#running) {
      const hasLingered =
        this.deps.clock.now() - runsSince >= LINGER_MS && missingVotes(status, others) === 0;
      // All nodes of this page must agree, because one that is behind may not know yet that the stand-in votes.
      const hasNoVote = (each: RoomStatus): boolean => !votersOf(each).includes(member);
      if (hasLingered || statuses.every(hasNoVote) || isForkedFrom(run, status)) void this.#end(member);
    }
  }

  /**
   * Starts a stand-in. It ends early if it fails, if the cluster has removed its member, or if another worker asks for
   * the member's lock.
   */
  #start(member: string): void {
    const { clock } = this.deps;
    const options: Omit<RunOptions, 'keys'> = {
      preferredMember: member,
      isSameMember: true,
      isStandIn: true,
      bootstrap: false,
      initialState: null,
      onJoined: () => undefined,
      // Keep a removed member's replica, which may be the browser's only one. A node that has the room's data deletes
      // it later. `onStopped` ends the stand-in.
      onObsolete: () => undefined,
      onStopped: ({ reason, canRestart }) => {
        this.#noteFailure(member, canRestart);
        clock.soon(() => void this.#end(member, run));
        return { reason, isRestarting: false };
      },
    };
    let run: AppHandle;
    this.#turns.set(member, clock.now());
    try {
      run = this.deps.createRun(options, () => this.#scheduleReview(0));
    } catch {
      this.#noteFailure(member, true); // The browser refuses to start another worker.
      return;
    }
    this.#running.set(member, { run, runsSince: clock.now(), isEnding: false, isReplacingCopy: false });
    void run.start();
    void run.node.untilWanted().then(() => this.#giveBack(member, run), nullIfGone);
  }

  /**
   * Ends a stand-in that has abandoned its copy in favour of a conflicting history. If that history can be fetched, the
   * member is deleted, or gets the fetched copy if the cluster needs its vote.
   */
  async #replaceCopy(member: string, standIn: StandIn): Promise<void> {
    const { run, isReplacingCopy } = standIn;
    if (isReplacingCopy) return;
    standIn.isReplacingCopy = true;
    const copy = await run.replica.fetchCopy();
    if (copy !== null && run.isRunning)
      await run.replica.adoptCopy(copy, null).catch(() => this.#noteFailure(member, true));
    await this.#end(member, run);
  }

  /**
   * Frees the member at once for another worker that waits for its lock. The entry in `#failures` counts no failure. It
   * delays the next stand-in, and makes the copy count as unheard in `isSearching`.
   */
  #giveBack(member: string, run: AppHandle): void {
    run.depart();
    this.#failures.set(member, {
      count: 0,
      retryAt: this.deps.clock.now() + RETRY_MS.first,
      canRestart: true,
    });
    if (this.#running.get(member)?.run === run) this.#running.delete(member);
  }

  /** Counts a failure, and delays the member's next stand-in with exponential backoff. */
  #noteFailure(member: string, canRestart: boolean): void {
    const { clock } = this.deps;
    const count = (this.#failures.get(member)?.count ?? 0) + 1;
    const pauseMs = backoffMs(RETRY_MS, count - 1);
    this.#failures.set(member, { count, retryAt: clock.now() + pauseMs, canRestart });
    clock.soon(() => this.deps.onFailure());
  }

  /** Ends the member's stand-in, unless another run has replaced `run` meanwhile. */
  async #end(member: string, run = this.#running.get(member)?.run): Promise<void> {
    const standIn = this.#running.get(member);
    if (standIn === undefined || standIn.run !== run || standIn.isEnding) return;
    standIn.isEnding = true;
    await run.end(false);
    if (this.#running.get(member) === standIn) this.#running.delete(member);
    this.#scheduleReview(0);
  }
}

/**
 * Whether the stand-in is on the other side of a fork. It should then end, because it cannot help this side, and has no
 * user who could resolve the fork.
 */
function isForkedFrom(run: AppHandle, own: RoomStatus): boolean {
  if (run.status?.copies?.isForked !== true) return false;
  const { forkedPages } = run.replica;
  return run
    .peers()
    .some(
      ({ page, memberId, isLocal }) => isLocal && memberId === own.memberId && forkedPages.includes(page),
    );
}
