import { backoffMs } from '../../../shared/base/backoff.ts';
import type { Clock } from '../../../shared/base/clock.ts';
import type { RoomStatus } from '../contract/room-contract.ts';
import { reachableOf } from '../../../tab/supervisor/quorum.ts';
import type { AppHandle } from './app-handle.ts';
import { standInOptions } from './give-up.ts';
import { nullIfGone } from '../../../tab/supervisor/operation-calls.ts';
import type { RunOptions } from '../../../tab/supervisor/node-handle.ts';
import { electionTimeoutOf, logViewOf, missingVotes, votersOf, type LogView } from '../common/votes.ts';

/**
 * The maximum number of stand-ins for members that are not voters according to the newest log. The limit exists because
 * each stand-in holds the whole state in memory.
 */
const MAX_OTHERS = 4;
/**
 * How many election timeouts a stand-in runs before it yields its slot, when more than `MAX_OTHERS` members need one.
 */
const TURN_TIMEOUTS = 3;
/** A stand-in that is still a voter after this long is ended, provided that the quorum does not depend on it. */
const LINGER_MS = 10_000;
/** The pause before a stand-in that has failed starts again. It doubles with each failure. */
const RETRY_MS = { first: 250, most: 30_000 };
const REVIEW_MS = 250;
/** After this many stand-in failures, a member is considered unavailable (see `broken`). */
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
  /** The time at which the stand-in's node finished loading. While it is loading, `#review` keeps resetting this. */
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
 * tabs yesterday and has one today could not write (docs/decisions/membership.md).
 *
 * A *stand-in* is an extra worker that runs such a member from its stored replica. To Raft, this is an ordinary
 * restart. The member's Web Lock prevents it from running twice. The node status lists the eligible members in
 * `siblings.closed`. Each stand-in asks the leader to transfer its vote to an open tab.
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
   * The members whose stand-ins keep failing, for the status. The value is `reload` for a transient failure, and
   * `corrupt` for a permanent one, including removal from the cluster.
   */
  get broken(): Map<string, 'reload' | 'corrupt'> {
    const failing = [...this.#failures].filter(
      ([member, { count }]) => count >= BROKEN_FAILURES && this.#running.get(member)?.run.isRunning !== true,
    );
    return new Map(failing.map(([member, { canRestart }]) => [member, canRestart ? 'reload' : 'corrupt']));
  }

  /**
   * Whether this browser stores a replica that the tab's node has not heard from during this outage. That replica may
   * be the newest, so the tab waits for it before it reports the data as missing or creates a successor.
   *
   * A running stand-in counts as heard once the node has a peer link to it. A closed member counts as heard if its
   * stand-in has already run and has no entry in `#failures`. Members in `broken` are ignored. The result is also true
   * until the node has listed the browser's replicas (`siblings` is null).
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

  /** True while the tab's node has yet to hear from one of this browser's replicas (see `hasUnheardCopy`). */
  get isSearching(): boolean {
    return this.hasUnheardCopy(this.#ownStatus);
  }

  /**
   * Called after each change of this tab's own node. `status` is null if that node is not running or has abandoned its
   * replica, in which case no stand-in is started. `newestLog` is the newest log among this tab and its peers during an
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
   * Stops all stand-ins permanently, after each has tried to hand over its vote. Called when the tab closes, or
   * switches to another cluster or replica.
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
   * Starts stand-ins during an outage, and stops them once the cluster has recovered. It reschedules itself while any
   * stand-in is running or may be needed.
   */
  #review(): void {
    for (const [member, standIn] of this.#running)
      if (standIn.run.isOutdated) void this.#replaceCopy(member, standIn);
    // If the tab's own node is not running, use a stand-in's status to decide when the stand-ins can stop.
    const status = this.#ownStatus ?? [...this.#running.values()][0]?.run.status ?? null;
    if (status === null || this.isClosed) return;
    // Reset the start time of stand-ins that are still loading, so that loading does not use up their time limit.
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
   * Starts stand-ins during an outage. If no majority is reachable, they start immediately for the member with the
   * newest log and for that log's voters. After an election timeout without a leader, the other closed members also
   * run, `MAX_OTHERS` at a time, because any of them may have a newer log or a vote that no open tab knows about.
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
    // Stop the stand-ins over the limit, and start no more until they have freed their memory. The limit can be
    // exceeded when a newer log shows that some running stand-ins are no longer voters.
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
   * Stops unneeded stand-ins once the cluster has a quorum and a committed, non-joint configuration. A stand-in is
   * unneeded if it is not a voter, or is on the other side of a fork. After `LINGER_MS`, a voter is stopped too,
   * provided that a majority is reachable without this page's stand-ins.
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
      // Check the status of every node in this page, because a lagging node may not know yet that the stand-in is a
      // voter.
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
      ...standInOptions(member),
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
   * Stops a stand-in whose replica is outdated after a log conflict. If the replacement replica can be fetched, the
   * member is first deleted or, if the cluster needs its vote, given the fetched data.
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
   * Stops a stand-in immediately, because another worker is waiting for its member's lock. The `#failures` entry with a
   * count of 0 delays the member's next stand-in, and makes `hasUnheardCopy` keep waiting for the member.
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
