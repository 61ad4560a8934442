import { STORAGE_KEYS } from '../../base/storage-keys.ts';
import type { NodeConfig } from '../../config/node-config.ts';
import { messageOf } from '../../core/common/error-text.ts';
import type { NodeNotice } from '../../node/contract/contract.ts';
import type { LeaveResult } from '../../runtime/departures/hand-over.ts';
import { closed, ClusterError } from '../api/cluster-error.ts';
import { AppHandle } from '../member/app-handle.ts';
import type { PageNetworkOptions } from '../supervisor/connections.ts';
import type { RunOptions } from '../supervisor/node-handle.ts';
import { findSelfId } from '../member/identity.ts';
import { forgetTakenLink } from '../api/taken-link.ts';
import { TabRoom } from './tab-room.ts';
import { CatalogRepair } from './catalog-repair.ts';
import { LOST_COPY, setCopyFlags } from './copy-flags.ts';
import { PageLife } from './page-life.ts';
import { CopyRenewal } from '../recovery/copy-renewal.ts';
import { dismissFork } from '../recovery/dismiss-fork.ts';
import { forkSourcesOf } from '../recovery/fork-sources.ts';
import { dropsWritesOf, joinOtherSide } from '../recovery/join-other-side.ts';
import { RecoveryCalls, type CallName } from '../recovery/recovery-calls.ts';
import type { RecoveryDeps } from '../recovery/recovery-deps.ts';
import { SuccessorAnnouncer } from '../successors/successor-announcer.ts';
import { choiceOf, startAnew } from '../recovery/start-anew.ts';
import { StandIns } from '../member/stand-ins.ts';
import { electionTimeoutOf } from '../supervisor/votes.ts';
import type { Cluster, JoinOptions, StartAnewOptions } from '../api/types.ts';
import { ChangeLog } from '../status/change-log.ts';
import { ClusterCalls } from './cluster-calls.ts';
import { diagnose, type Diagnosis } from '../status/diagnosis.ts';
import { OverdueTimer } from '../status/overdue-timer.ts';
import { logNotice } from '../status/logger.ts';
import { WAIT_MESSAGES } from '../status/long-waits.ts';
import { FailedConnections } from '../status/failed-connections.ts';
import type { GuestNetwork } from '../guests/network/network.ts';
import type { RoomProblem } from '../guests/protocol/messages.ts';
import { nextChange } from '../status/next-change.ts';
import { othersOf } from '../status/outage.ts';
import { fragmentOf } from '../net/fragment.ts';
import { missingPermission } from '../net/network-permission.ts';
import { CLOSED, clusterStatus, DELETED, type ClusterStatus } from '../status/status.ts';
import { MemberTab, type TabSetup } from '../member/member-tab.ts';

export interface AppSetup<V> extends TabSetup<NodeConfig, V> {
  readonly app: string;
  readonly network: PageNetworkOptions;
  /** Absent: this tab serves no guests. */
  readonly guestNetwork?: GuestNetwork | undefined;
  /** Gets the notices unless there is a `log`. */
  readonly onNotice: (notice: NodeNotice) => void;
  /** Called before the tab starts. The test kits attach here. */
  onCreated?(cluster: Cluster<V>, tab: MemberTab<AppHandle, NodeConfig, V>): void;
}

/** A tab that has just started may take this long to find the others. Until then, users need not be told. */
const SETTLING_MS = 3000;
/** An election that takes this many of the shortest election timeouts has stalled. That allows at least three attempts. */
const ELECTION_TIMEOUTS = 6;
/** A voter that reloads is back within this time. Only then is the user advised to act. */
const LONG_OUTAGE_MS = 10_000;

const PAUSED = 'This tab pauses while it is hidden, because its browser suspends hidden tabs.';
const HELD = 'A write waits for the transaction of another tab.';
const NOT_HANDED_OVER =
  'The other tabs could not take over in time. This tab is closed, and keeps its data. They may need it to come back.';

/**
 * The object that `openCluster` and `createCluster` give an app. It adds the status, the recovery calls and closing to
 * the data calls of `ClusterCalls`. It runs in the page.
 *
 * A *run* is one life of a Raft node in a worker, and the tab's supervisor starts and replaces its runs. A *copy* is the
 * stored data of one member. *Stand-ins* are extra runs for the members of this browser's closed tabs. A *successor* is
 * the cluster that `startAnew` founds when the majority is gone for good. In a *fork*, two versions of a room both have
 * writes of their own. The *catalog* is the browser's list of its rooms. In a *hand-over*, a closing tab passes its
 * vote to another member. *Actions* are versioned functions of the app, which one tab, the *executor*, runs for all.
 */
export class AppCluster<V> extends ClusterCalls<V> implements Cluster<V> {
  #status: ClusterStatus;
  /** Defined only where the browser has the symbol. */
  declare [Symbol.asyncDispose]: () => Promise<void>;
  /** Cancels the timer that updates the status after `SETTLING_MS`. Null: no such timer runs. */
  #cancelSettling: (() => void) | null = null;
  readonly #tab: MemberTab<AppHandle, NodeConfig, V>;
  readonly #setup: AppSetup<V>;
  #standIns: StandIns;
  /** During a recovery call, the extra run that fetches the data of the cluster to which the tab moves. */
  #fetchingRun: AppHandle | null = null;
  readonly #successorAnnouncer: SuccessorAnnouncer;
  readonly #catalogRepair: CatalogRepair<V>;
  readonly #renewal: CopyRenewal<V>;
  readonly #recovery: RecoveryCalls;
  readonly #electionTimer: OverdueTimer;
  readonly #outageTimer: OverdueTimer;
  readonly #pageLife: PageLife;
  readonly #failedConnections: FailedConnections;
  /** Null: the app has no logger. */
  readonly #changeLog: ChangeLog | null;
  readonly #stopListening: () => void;
  #isDeleted = false;
  /** The start has found that the browser has lost the data that it once had of this room. */
  #wasCopyLost = false;

  /** Resolves once this tab's node runs, whether or not another tab can be reached. */
  static async open<V>(given: AppSetup<V>): Promise<Cluster<V>> {
    const { log } = given;
    const setup: AppSetup<V> = log ? { ...given, onNotice: (notice) => logNotice(log, notice) } : given;
    try {
      return await MemberTab.open(setup, async (tab: MemberTab<AppHandle, NodeConfig, V>) =>
        new AppCluster(tab, setup, await findSelfId(tab)).#start(),
      );
    } catch (error) {
      if (error instanceof ClusterError) throw error;
      const message = `The cluster cannot be opened: ${messageOf(error)}`;
      throw new ClusterError('not-running', 'failed', message, { cause: error });
    }
  }

  /** Creates the helpers, and subscribes to their changes and to the room's deletion. It starts no node. */
  private constructor(tab: MemberTab<AppHandle, NodeConfig, V>, setup: AppSetup<V>, selfId: string) {
    super(tab, setup, selfId);
    this.#tab = tab;
    this.#setup = setup;
    this.#changeLog = setup.log ? new ChangeLog(setup.log) : null;
    this.#standIns = this.#createStandIns();
    this.#successorAnnouncer = new SuccessorAnnouncer(setup);
    this.#recovery = new RecoveryCalls(setup.platform.clock, () => this.#onChange());
    this.#pageLife = new PageLife({
      clock: setup.platform.clock,
      supervisor: tab.supervisor,
      waits: tab.data.waits,
      depart: () => this.#depart(),
      onError: this.#reportError,
    });
    this.#catalogRepair = new CatalogRepair(tab);
    this.#renewal = new CopyRenewal(tab);
    // `waits` tracks slow calls. The update is deferred, because a call ends in the middle of other work, and the app's
    // listeners may make new calls.
    tab.data.waits.onChange = () => setup.platform.clock.soon(() => this.#onChange());
    this.actionsReport.onChange = tab.data.waits.onChange;
    // The phase is not `ready` until the tab knows the cluster's shared time.
    if (!this.identity.clock.isSet) void this.identity.hasTime.then(() => this.#onChange());
    this.#electionTimer = new OverdueTimer(setup.platform.clock, () => this.#onChange());
    this.#outageTimer = new OverdueTimer(setup.platform.clock, () => this.#onChange());
    this.#failedConnections = new FailedConnections(setup.platform.clock, (advice) => {
      if (advice !== null) setup.onNotice({ level: 'warning', text: advice });
      this.#onChange();
    });
    this.#stopListening = setup.platform.onDeletion((clusterId) => {
      if (clusterId !== tab.supervisor.keys.clusterId) return;
      this.#onDeleted().catch(this.#reportError);
    });
    // `await using` looks for this method. Older browsers do not have the symbol.
    if (typeof Symbol.asyncDispose === 'symbol') this[Symbol.asyncDispose] = () => this.close();
    this.#status = this.#buildStatus(false);
  }

  /** Starts the tab's node, and warns if the browser has lost its copy. If the start fails, it closes the tab and throws. */
  async #start(): Promise<this> {
    const { platform, app, secret, network, keeper, onNotice } = this.#setup;
    const { supervisor } = this.#tab;
    // A flag in `localStorage` shows that the browser has had a copy. If the catalog is lost too, the tab is founding a
    // new room in place of its last one, so only the flag of the whole app can show the loss.
    const flagKey =
      secret === null && this.#tab.bootstrap
        ? STORAGE_KEYS.appCopyFlag.key(app)
        : STORAGE_KEYS.roomCopyFlag.key(supervisor.keys.clusterId);
    const flag = platform.browserStorage.getItem(flagKey);
    this.#setup.onCreated?.(this, this.#tab);
    try {
      await this.#tab.start({
        createHandle: (options) => new AppHandle({ ...options, network }, keeper),
        onPageEvent: (event) => this.#pageLife.onEvent(event),
        // The error of a call that times out includes this message.
        trouble: () => this.#buildStatus(true).message,
        onChange: () => this.#onChange(),
        onNotice,
      });
      const reason = supervisor.run?.stoppedReason ?? null;
      if (supervisor.run?.hasBadBackup === true) throw new ClusterError('bad-backup', 'failed', reason ?? '');
      // A stop is no failure while the supervisor replaces the run, as it does for a member that the cluster has removed.
      if (reason !== null && !supervisor.isChanging) throw notRunning(reason);
      // `isFirstStored`: the browser had no stored member of this room. `lost`: an earlier start has found the loss.
      this.#wasCopyLost = flag === 'lost' || (flag !== null && supervisor.run?.isFirstStored === true);
      if (this.#wasCopyLost) {
        // Until the data is back, the next tab must not take the new, empty member for the copy.
        if (this.#status.phase !== 'ready') platform.browserStorage.setItem(flagKey, 'lost');
        onNotice({ level: 'warning', text: LOST_COPY });
      }
      // The node's first report may still be in flight. Without it, the status would name no members.
      if (supervisor.run?.status === null) await supervisor.run.refresh();
      new TabRoom(platform, app).onOpened(supervisor.keys, secret);
      return this;
    } catch (error) {
      // If the tab was asked to create the cluster, its data is wiped: the app never got the secret.
      await this.#close((run) => run.end(this.#setup.bootstrap === true));
      throw error;
    }
  }

  get invitation(): string {
    return fragmentOf(this.#tab.supervisor.keys.secret);
  }

  get roomId(): string {
    return this.#tab.supervisor.keys.roomId;
  }

  get status(): ClusterStatus {
    return this.#status;
  }

  /** Returns a report for troubleshooting. The status is a callback, so that it is read after the worker has responded. */
  async diagnose(): Promise<Diagnosis> {
    return diagnose(this.#tab.supervisor.run, this.#setup, this.#wasCopyLost, () => ({
      ...this.#status,
      actions: this.actionsReport.diagnose(),
      guests: this.guestServer.diagnose(),
    }));
  }

  /**
   * Waits for the phase `ready`, without a timeout. Rejects if the tab closes, its node stops, or `signal` aborts.
   */
  async ready({ signal }: { readonly signal?: AbortSignal } = {}): Promise<void> {
    for (;;) {
      signal?.throwIfAborted();
      const { phase, message } = this.#status;
      if (this.#tab.supervisor.isClosed) throw closed();
      if (phase === 'stopped') throw notRunning(message ?? '');
      if (phase === 'ready') return;
      await nextChange(this, signal);
    }
  }

  /**
   * Recovers from a lost majority: the tab founds a successor from a surviving copy. If a successor exists, the choice
   * `join` joins it unless that drops this browser's writes, `force` joins it even then, and `ignore` does not join.
   */
  async startAnew(options?: StartAnewOptions): Promise<void> {
    const choice = choiceOf(options);
    // A call is named after the advice that it follows. The status advises only the default choice, `join`.
    await this.#recover(choice === 'join' ? 'start-anew' : choice, (deps) => startAnew(deps, choice));
  }

  /**
   * Moves this tab to a successor, or to the other side of a fork. Throws if that would lose writes of this browser,
   * unless `dropWrites` is set.
   */
  async joinOtherSide(options?: JoinOptions): Promise<void> {
    const dropsWrites = dropsWritesOf(options);
    const name = dropsWrites ? 'drop-writes' : 'join-other-side';
    // The side that the tab has just left may still be open, and the second click must not take it back there.
    if (this.#status.advice === name || !this.#recovery.isDoubleClick(name))
      await this.#recover(name, (deps) => joinOtherSide(deps, dropsWrites));
  }

  /** Stops reporting a fork whose other side is closed. */
  async dismissFork(): Promise<void> {
    await this.#recover('dismiss-fork', dismissFork);
  }

  /** Runs recovery calls one at a time. If an advised call fails, that advice pauses, except after `newer-copy`. */
  #recover(name: CallName, operation: (deps: RecoveryDeps<V>) => Promise<void>): Promise<void> {
    return this.#recovery.run(name, this.#status.advice === name, () => this.#runRecovery(operation));
  }

  /** Gives a recovery operation the parts of this tab, and turns each of its failures into a `ClusterError`. */
  async #runRecovery(operation: (deps: RecoveryDeps<V>) => Promise<void>): Promise<void> {
    const { supervisor } = this.#tab;
    const createRun = (options: RunOptions): AppHandle => {
      this.#fetchingRun = this.#createExtraRun(options, () => undefined);
      // This stops the tab from announcing the cluster that it is about to leave.
      this.#onChange();
      return this.#fetchingRun;
    };
    const deps = {
      tab: this.#tab,
      run: this.#requireRun(),
      standIns: this.#standIns,
      renewal: this.#renewal,
      // The operation needs these settings to enter the signaling rooms of related clusters.
      visits: this.#setup,
      createRun,
    };
    try {
      await operation(deps);
      this.#requireRun(); // only a check: throws if the tab has closed or its node has stopped meanwhile
    } catch (error) {
      if (supervisor.isClosed) throw closed();
      if (error instanceof ClusterError) throw error;
      throw new ClusterError('not-running', 'failed', messageOf(error), { cause: error });
    } finally {
      this.#fetchingRun = null;
      // An operation closes the stand-ins when it moves the tab to another cluster or copy.
      if (this.#standIns.isClosed && !supervisor.isClosed) this.#standIns = this.#createStandIns();
    }
  }

  async close(): Promise<void> {
    await this.#close();
  }

  /**
   * Asks the cluster to remove this tab's member, and closes. The room stays in the catalog while the browser has a copy:
   * that of another tab, or this one if it was not removed. The room's last member is never removed, which is no error.
   */
  async leave(): Promise<void> {
    const { supervisor, catalog } = this.#tab;
    if (supervisor.isClosed) throw closed();
    const hasSiblings = (supervisor.run?.status?.voting?.siblings?.stored.length ?? 0) > 1;
    const ended = { result: 'failed' as LeaveResult };
    this.#forgetInTab();
    await this.#close(async (run) => (ended.result = await run.leave()));
    const { result } = ended;
    if (result === 'removed' && !hasSiblings) await catalog.forget(supervisor.keys.secret);
    if (result === 'failed' || result === 'unknown')
      throw new ClusterError('not-handed-over', result, NOT_HANDED_OVER);
  }

  /**
   * Called when any tab of this browser deletes the room. If this tab has a quorum and reaches a member of another browser,
   * it leaves first, so that the room does not lose a vote. Each tab erases the data, because one that was starting may
   * have stored more.
   */
  async #onDeleted(): Promise<void> {
    const { supervisor, catalog } = this.#tab;
    const status = supervisor.run?.status ?? null;
    const hasOthers = status?.hasQuorum === true && othersOf(status).length > 0;
    this.#isDeleted = true;
    this.#forgetInTab();
    await this.#close((run) => (hasOthers ? run.leave() : run.end(false)));
    await this.#setup.platform.erase(supervisor.keys.clusterId);
    await catalog.forget(supervisor.keys.secret);
  }

  /**
   * Removes the tab's notes that would lead a reload to this room, before `leave` or a deletion. That includes any link
   * that the app's `takeLink` has stored, because a link with a predecessor's secret leads here too.
   */
  #forgetInTab(): void {
    const { platform, app } = this.#setup;
    forgetTakenLink(platform.tabStorage);
    new TabRoom(platform, app).forget(this.#tab.supervisor.keys);
  }

  /**
   * Closes the tab. `end` replaces the usual end of its run. The stand-ins end last, because the hand-over may need their
   * votes.
   */
  async #close(end?: (run: AppHandle) => Promise<unknown>): Promise<void> {
    this.#successorAnnouncer.update(null);
    // `begin` lets the status explain a slow hand-over of the vote, and returns the function that ends this wait.
    await this.#tab.close(end).finally(this.#tab.data.waits.begin('hand-over'));
    await Promise.all([this.#standIns.close(), this.#recovery.close()]);
    this.#electionTimer.update(null);
    this.#outageTimer.update(null);
    this.#cancelSettling?.();
    this.#stopListening();
    this.#failedConnections.update([]);
    this.#setStatus(this.#isDeleted ? DELETED : CLOSED);
  }

  /** Called at the start, and after a recovery call has closed the stand-ins. The status names those that keep failing. */
  #createStandIns(): StandIns {
    const { supervisor } = this.#tab;
    return new StandIns({
      clock: this.#setup.platform.clock,
      createRun: (options, onChange) => this.#createExtraRun({ ...options, keys: supervisor.keys }, onChange),
      onFailure: () => this.#onChange(),
    });
  }

  /** Creates a run beside the tab's own, for a stand-in or a recovery call. The app gets none of its notices. */
  #createExtraRun(options: RunOptions, onChange: () => void): AppHandle {
    const { platform, config, network } = this.#setup;
    return new AppHandle({ ...options, platform, config, network, onChange, onNotice: () => undefined });
  }

  /** Ends all runs of this page at once, because the browser is about to unload, freeze or suspend it. */
  #depart(): void {
    this.#tab.supervisor.run?.depart();
    this.#fetchingRun?.depart();
    this.#standIns.depart();
  }

  /** Called whenever the status may have changed. Passes the node's state to each helper, and publishes the new status. */
  #onChange(): void {
    if (this.#status.phase === 'closed') return;
    const { run, isClosed } = this.#tab.supervisor;
    const status = run?.isRunning === true && !isClosed ? run.status : null;
    this.#pageLife.onChange();
    // An outdated node has abandoned its copy for a conflicting history. It fetches that, and starts no stand-ins.
    if (status && run?.isOutdated === true) this.#renewal.renew(run).catch(this.#reportError);
    this.#standIns.setOwnStatus(run?.isOutdated === true ? null : status, run?.newestLog ?? null);
    // A failed connection is one to a page that the signaling server lists, so none counts without that server.
    this.#failedConnections.update(run?.signaling.state === 'connected' ? run.peers() : []);
    // A working voter tells the tabs of related clusters that this one runs, unless it is moving to another itself.
    const isWorkingVoter = status?.hasQuorum === true && ['leader', 'follower'].includes(status.role);
    const forks = isWorkingVoter && this.#fetchingRun === null ? run?.survivors?.forks : undefined;
    this.#successorAnnouncer.update(run && forks ? { lineage: run.lineage, forks } : null);
    // A tab that leaves is removed and then stops. Its user asked for that, and needs no message about it.
    const next = isClosed
      ? { ...this.#status, message: this.#waitMessage() ?? this.#status.message }
      : this.#buildStatus(this.#isSettled());
    // An outage lacks either only a leader, or voters (`needed`). Each kind has a timer, after which the advice
    // changes. `hearsOfLeader`: a reachable member says that it has a quorum.
    const awaitsLeader = next.outage !== null && (next.outage.needed === 0 || run?.hearsOfLeader === true);
    this.#electionTimer.update(status && awaitsLeader ? ELECTION_TIMEOUTS * electionTimeoutOf(status) : null);
    const lacksMajority = status?.hasQuorum === false && !awaitsLeader && run?.hearsOfLeader === false;
    this.#outageTimer.update(lacksMajority ? LONG_OUTAGE_MS : null);
    if (run && status) this.#catalogRepair.update(run, this.#findsNoCopy(run)).catch(this.#reportError);
    this.guestServer.setProblems(this.#problemsForGuests(next));
    this.#setStatus(next);
  }

  /** The problems of the room that this member reports to its guests, which run no node and cannot see them. */
  #problemsForGuests({ isForked }: ClusterStatus): RoomProblem[] {
    const problems: RoomProblem[] = [];
    if (isForked) problems.push('forked');
    // All open members have too old a version of the actions to execute them.
    if (this.actionsReport.health === 'no-executor') problems.push('older-tabs');
    // This tab has tried in vain to load the current version, so the site's owner must deploy a higher one.
    if (this.actionsReport.remedy?.advice === 'ask-owner') problems.push('needs-deploy');
    return problems;
  }

  /**
   * Whether the search for the room's data has ended without a result: this tab's log and all that it reaches are empty.
   * The status may then advise asking the room's owner, and a tab in an empty successor may return to the old room.
   */
  #findsNoCopy({ newestLog, signaling, mesh }: AppHandle): boolean {
    const isLooking =
      signaling.state === 'connecting' || mesh?.peers().some(({ state }) => state === 'connecting') === true;
    return newestLog?.lastIndex === 0 && this.#isSettled() && !isLooking && !this.#standIns.isSearching;
  }

  readonly #reportError = (error: unknown): void =>
    this.#setup.onNotice({ level: 'error', text: messageOf(error) });

  /**
   * Whether the node has had `SETTLING_MS` to find the others. If not, it schedules an update of the status for that
   * moment.
   */
  #isSettled(): boolean {
    const { clock } = this.#tab.setup.platform;
    const settledInMs = this.#tab.supervisor.startedAt + SETTLING_MS - clock.now();
    if (settledInMs <= 0) return true;
    this.#cancelSettling ??= clock.after(settledInMs, () => {
      this.#cancelSettling = null;
      this.#onChange();
    });
    return false;
  }

  /**
   * Computes the public status. `isSettled`: the message may explain why the tab is not ready. That holds after
   * `SETTLING_MS`, and always for the error of a call that has timed out.
   */
  #buildStatus(isSettled: boolean): ClusterStatus {
    const { run } = this.#tab.supervisor;
    const newestLog = run?.newestLog ?? null;
    const peers = run?.peers() ?? [];
    // A hidden tab on iOS ends its run on purpose, and starts another when it is visible. So it counts as restarting.
    const isPaused = run === this.#pageLife.pausedRun && run?.stoppedReason === null;
    const status = clusterStatus({
      isSettled,
      status: run?.status ?? null,
      stoppedReason: isPaused ? PAUSED : (run?.stoppedReason ?? null),
      isRestarting: isPaused || run?.isRestarting === true,
      signaling: run?.signaling ?? { state: 'connecting', detail: null },
      listed: run?.mesh?.listedMembers() ?? [],
      standIns: this.#standIns.members,
      failedConnections: this.#failedConnections.count,
      broken: this.#standIns.broken,
      // A member that has left may have noted newer voters than any reachable log has.
      newestLog: run?.lastVoters.ifNewerThan(newestLog) ?? newestLog,
      hearsOfLeader: run?.hearsOfLeader ?? false,
      isElectionOverdue: this.#electionTimer.isOverdue,
      isOutageLong: this.#outageTimer.isOverdue,
      isKeeper: this.#setup.keeper === true,
      ...forkSourcesOf(run),
      isLinked: peers.some(({ state }) => state === 'connected'),
      // `mayFindLeader`: some page has not been heard yet, or says that it has a quorum.
      findsNoCopy: run !== null && !run.mayFindLeader && this.#findsNoCopy(run),
      permission: missingPermission(peers),
      lacksTime: !this.identity.clock.isSet,
      // This is the advice for a page with too old a version of the actions. It is unrelated to an outdated node.
      outdated: this.actionsReport.remedy,
      waitMessage: this.#waitMessage(),
    });
    // The filter withholds the advice to make a recovery call while one runs, or if that call has just failed.
    return { ...status, ...this.#recovery.filter(status) };
  }

  /** Tells the user what a slow call is waiting for. Null: no call has waited long. */
  #waitMessage(): string | null {
    const { waits, calls } = this.#tab.data;
    if (waits.awaited === null) return null;
    return waits.awaited === 'cluster' && calls.isHolding ? HELD : WAIT_MESSAGES[waits.awaited];
  }

  /** Fires `change` if the status differs. A ready tab also flags that the browser has a copy, so that a later loss shows. */
  #setStatus(status: ClusterStatus): void {
    if (JSON.stringify(status) !== JSON.stringify(this.#status)) {
      const { platform, app } = this.#setup;
      const { keys, isClosed } = this.#tab.supervisor;
      // A closing tab keeps its last phase. It must not set the flags again after `leave` or a deletion has cleared them.
      if (status.phase === 'ready' && !isClosed) setCopyFlags(platform.browserStorage, app, keys, true);
      this.#status = status;
      this.dispatchEvent(Object.assign(new Event('change'), { status }));
    }
    // The app's logger also gets events that leave the status unchanged, such as retries. `update` skips repeats.
    this.#changeLog?.update(this.#tab.supervisor.run, this.#status);
  }

  /**
   * Returns the tab's own run, for a recovery call. Throws if the tab is closed, has no run yet, or its node has a
   * `stoppedReason`. It also returns a run that is still starting, or that `#depart` has ended.
   */
  #requireRun(): AppHandle {
    const { run } = this.#tab.supervisor;
    if (this.#tab.supervisor.isClosed) throw closed();
    if (run === null) throw notRunning('This tab’s node is starting.');
    if (run.stoppedReason !== null) throw notRunning(this.#status.message ?? run.stoppedReason);
    return run;
  }
}

function notRunning(reason: string): ClusterError {
  return new ClusterError('not-running', 'failed', reason);
}
