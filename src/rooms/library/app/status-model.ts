import type { Clock } from '../../../shared/base/clock.ts';
import type { NodeNotice } from '../../../node/contract/contract.ts';
import type { RoomStatus } from '../contract/room-contract.ts';
import type { GuestDirectory } from '../guests/server/guest-directory.ts';
import type { AppHandle } from '../member/app-handle.ts';
import type { Identity } from '../member/identity.ts';
import type { RoomTab } from '../member/room-tab.ts';
import type { StandIns } from '../member/stand-ins.ts';
import { missingPermission } from '../../../tab/webrtc/network-permission.ts';
import { forkSourcesOf } from '../recovery/fork-sources.ts';
import type { RecoveryCalls } from '../recovery/recovery-calls.ts';
import type { ActionsReport } from '../seam/actions-report.ts';
import type { Problem } from '../status/advice.ts';
import { FailedConnections } from '../status/failed-connections.ts';
import { WAIT_MESSAGES } from '../../../tab/data/calls/long-waits.ts';
import { OverdueTimer } from '../status/overdue-timer.ts';
import { problemOfRefusedEdit } from '../status/refused-edit.ts';
import { clusterStatus, type ClusterStatus } from '../status/status.ts';
import { unreadableMembersOf } from '../status/unreadable.ts';
import { electionTimeoutOf } from '../common/votes.ts';
import type { PageLife } from './page-life.ts';

/** The grace period in which a newly started tab looks for other tabs before its status message reports an outage. */
const SETTLING_MS = 3000;
/** An election is considered stalled after this many minimum election timeouts, enough for at least three attempts. */
const ELECTION_TIMEOUTS = 6;
/** How long an outage lasts before the user is advised to act. This leaves time for a voter to reload. */
const LONG_OUTAGE_MS = 10_000;

const PAUSED = 'This tab pauses while it is hidden, because its browser suspends hidden tabs.';
const HELD = 'A write is waiting for another tab’s transaction.';

interface StatusDeps<V> {
  readonly tab: RoomTab<V>;
  readonly identity: Pick<Identity, 'clock' | 'hasTime'>;
  readonly actionsReport: ActionsReport;
  readonly recovery: Pick<RecoveryCalls, 'filter'>;
  readonly pageLife: Pick<PageLife, 'pausedRun'>;
  readonly guests: Pick<GuestDirectory, 'listeners' | 'hasOwnGuests'>;
  standIns(): Pick<StandIns, 'members' | 'broken' | 'hasUnheardCopy'>;
  onNotice(notice: NodeNotice): void;
}

/**
 * Derives a member's public status from the state of its tab. It also runs the timers that change the advice when a
 * problem persists. Computing the status has no side effects; components that react to it call `subscribe`.
 */
export class StatusModel<V> {
  #current: ClusterStatus;
  readonly #listeners: ((model: this) => void)[] = [];
  readonly #clock: Clock;
  readonly #electionTimer: OverdueTimer;
  readonly #outageTimer: OverdueTimer;
  readonly #failedConnections: FailedConnections;
  /** The check of the server's list that began when `#outageTimer` expired. Null: it has not expired. */
  #listCheck: { isDone: boolean } | null = null;
  #servesGuests = false;
  #refusedEdit: Problem | null = null;
  /** Cancels the update at the end of `SETTLING_MS`. Null: none is scheduled. */
  #cancelSettling: (() => void) | null = null;

  constructor(private readonly deps: StatusDeps<V>) {
    const { tab, identity, actionsReport } = deps;
    const { clock } = tab.setup.platform;
    const update = (): void => this.update();
    this.#clock = clock;
    this.#electionTimer = new OverdueTimer(clock, update);
    this.#outageTimer = new OverdueTimer(clock, update);
    this.#failedConnections = new FailedConnections(clock, (advice) => {
      if (advice !== null) deps.onNotice({ level: 'warning', text: advice });
      update();
    });
    // Defer these updates. They are triggered in the middle of call handling, which the app's `change` listeners could
    // reenter by making new calls.
    tab.data.waits.onChange = () => clock.soon(update);
    tab.data.edits.listeners.add(() => {
      const { platform, app } = tab.setup;
      const { refused } = tab.data.edits;
      this.#refusedEdit = refused && problemOfRefusedEdit(platform, app ?? '', refused.loss);
      clock.soon(update);
    });
    actionsReport.onChange = () => clock.soon(update);
    deps.guests.listeners.add(() => {
      if (deps.guests.hasOwnGuests === this.#servesGuests) return;
      this.#servesGuests = !this.#servesGuests;
      clock.soon(update);
    });
    // Update again once the tab knows the cluster time, because the phase cannot be `ready` before then.
    if (!identity.clock.isSet) void identity.hasTime.then(update);
    this.#current = this.#compute(false);
  }

  /** The current status. The same object is returned until its content changes. */
  get current(): ClusterStatus {
    return this.#current;
  }

  /**
   * Describes the current problem, for use in timeout errors. Unlike `current.message`, this ignores the startup grace
   * period (`SETTLING_MS`).
   */
  get trouble(): string | null {
    return this.#compute(true).message;
  }

  /** The tab's run. Null: its node is not running, or the tab is closing. */
  get liveRun(): AppHandle | null {
    const { run, isClosed } = this.deps.tab.supervisor;
    return run?.isRunning === true && !isClosed ? run : null;
  }

  /** The node status of `liveRun`. Null if no node is running, or if its replica is about to be replaced. */
  get usableStatus(): RoomStatus | null {
    return this.liveRun?.isOutdated === false ? this.liveRun.status : null;
  }

  /** True if the tab has finished searching for the room's data, and its own log and all reachable logs are empty. */
  get findsNoCopy(): boolean {
    const { run } = this.deps.tab.supervisor;
    if (run?.newestLog?.lastIndex !== 0 || this.#settlesInMs > 0) return false;
    const isConnecting = [run.signaling, ...run.peers()].some(({ state }) => state === 'connecting');
    return !isConnecting && !this.deps.standIns().hasUnheardCopy(this.usableStatus);
  }

  /** Listeners are called in order after each update, even if `current` is unchanged. */
  subscribe(listener: (model: this) => void): void {
    this.#listeners.push(listener);
  }

  /** Call this whenever the status may have changed. */
  update(): void {
    if (this.#current.phase === 'closed') return;
    const { run, isClosed } = this.deps.tab.supervisor;
    // A connection counts as failed if the signaling server lists a page that this tab cannot reach. Without the
    // server, that list is unavailable, so count none.
    this.#failedConnections.update(run?.signaling.state === 'connected' ? run.peers() : []);
    // A closing tab keeps its last status. Its removal and shutdown were requested, so they are not reported as
    // problems.
    const next = isClosed
      ? { ...this.#current, message: this.#waitMessage() ?? this.#current.message }
      : this.#compute(this.#settlesInMs <= 0);
    if (!isClosed) this.#updateWhenSettled();
    this.#timeOutage(next);
    this.#set(next);
  }

  /** Stops the timers, and sets the final status. */
  close(status: ClusterStatus): void {
    this.#electionTimer.update(null);
    this.#outageTimer.update(null);
    this.#cancelSettling?.();
    this.#failedConnections.update([]);
    this.#set(status);
  }

  #set(status: ClusterStatus): void {
    if (JSON.stringify(status) !== JSON.stringify(this.#current)) this.#current = status;
    for (const listener of this.#listeners) listener(this);
  }

  get #settlesInMs(): number {
    return this.deps.tab.supervisor.startedAt + SETTLING_MS - this.#clock.now();
  }

  #updateWhenSettled(): void {
    if (this.#settlesInMs <= 0) return;
    this.#cancelSettling ??= this.#clock.after(this.#settlesInMs, () => {
      this.#cancelSettling = null;
      this.update();
    });
  }

  /**
   * Runs the election timer while the tab is only waiting for a leader, and the outage timer while too many voters are
   * missing. The advice changes when either timer expires.
   */
  #timeOutage({ outage }: ClusterStatus): void {
    const { status = null, hearsOfLeader = false } = this.liveRun ?? {};
    const awaitsLeader = outage !== null && (outage.needed === 0 || hearsOfLeader);
    const lacksMajority = status?.hasQuorum === false && !awaitsLeader && !hearsOfLeader;
    this.#electionTimer.update(status && awaitsLeader ? ELECTION_TIMEOUTS * electionTimeoutOf(status) : null);
    this.#outageTimer.update(lacksMajority ? LONG_OUTAGE_MS : null);
    if (!this.#outageTimer.isOverdue) this.#listCheck = null;
    else if (this.#listCheck === null) this.#checkList();
  }

  /**
   * Makes sure that the server's list is current before the advice relies on it. A socket that has died silently seems
   * connected for longer than `LONG_OUTAGE_MS`, and its list lacks the voters that have reloaded since.
   */
  #checkList(): void {
    const check = { isDone: false };
    this.#listCheck = check;
    const finish = (): void =>
      this.#clock.soon(() => {
        check.isDone = true;
        this.update();
      });
    const mesh = this.liveRun?.mesh;
    if (mesh) mesh.confirmList(finish);
    else finish();
  }

  /**
   * Computes the public status. If `isSettled` is false, the message omits problems that are normal just after startup,
   * such as a missing quorum.
   */
  #compute(isSettled: boolean): ClusterStatus {
    const { run } = this.deps.tab.supervisor;
    const newestLog = run?.newestLog ?? null;
    const peers = run?.peers() ?? [];
    // Report a paused tab as restarting instead of stopped. On iOS, a hidden tab stops its node deliberately, and
    // restarts it when it becomes visible.
    const isPaused = run === this.deps.pageLife.pausedRun && run?.stoppedReason === null;
    const status = clusterStatus({
      isSettled,
      status: run?.status ?? null,
      stoppedReason: isPaused ? PAUSED : (run?.stoppedReason ?? null),
      stopAdvice: run?.stopAdvice,
      isRestarting: isPaused || run?.isRestarting === true,
      signaling: run?.signaling ?? { state: 'connecting', detail: null },
      listed: run?.mesh?.listedMembers() ?? [],
      standIns: this.deps.standIns().members,
      failedConnections: this.#failedConnections.count,
      broken: this.deps.standIns().broken,
      // Prefer the voter list that a member recorded when it left, if that list is newer than every reachable log.
      newestLog: run?.lastVoters.ifNewerThan(newestLog) ?? newestLog,
      hearsOfLeader: run?.hearsOfLeader ?? false,
      isElectionOverdue: this.#electionTimer.isOverdue,
      isOutageLong: this.#listCheck?.isDone === true,
      isKeeper: this.deps.tab.setup.keeper === true,
      servesGuests: this.#servesGuests,
      unreadable: unreadableMembersOf(run),
      ...forkSourcesOf(run),
      hasTooOldTab: peers.some(({ isTooOld }) => isTooOld),
      isLinked: peers.some(({ state }) => state === 'connected'),
      // Do not report the data as missing while another page has a quorum, or has yet to announce its state.
      findsNoCopy: run !== null && !run.mayFindLeader && this.findsNoCopy,
      permission: missingPermission(peers),
      lacksTime: !this.deps.identity.clock.isSet,
      // The advice to show if this page has an old version of the app's actions. Unrelated to `run.isOutdated`.
      outdated: this.deps.actionsReport.remedy,
      refusedEdit: this.#refusedEdit,
      hasNewerGuest: this.deps.actionsReport.hasNewerGuest,
      waitMessage: this.#waitMessage(),
    });
    // Do not advise a recovery call while another is running, or if the same call has just failed.
    return { ...status, ...this.deps.recovery.filter(status) };
  }

  /** Tells the user what a slow call is waiting for. Null: no call has waited long. */
  #waitMessage(): string | null {
    const { waits, calls } = this.deps.tab.data;
    if (waits.awaited === null) return null;
    return waits.awaited === 'cluster' && calls.isHolding ? HELD : WAIT_MESSAGES[waits.awaited];
  }
}
