import { STORAGE_KEYS } from '../../../shared/base/storage-keys.ts';
import { messageOf } from '../../../core/common/error-text.ts';
import type { NodeNotice } from '../../../node/contract/contract.ts';
import type { LeaveResult } from '../contract/room-contract.ts';
import { Rollbacks, type Rollback } from '../rollbacks/rollbacks.ts';
import { closed, ClusterError } from '../../../tab/api/cluster-error.ts';
import { AppHandle } from '../member/app-handle.ts';
import { type RoomSetup, type RoomTab, openRoomTab } from '../member/room-tab.ts';
import { AncestorMigration } from '../recovery/ancestor-migration.ts';
import type { PageNetworkOptions } from '../../../tab/supervisor/connections.ts';
import type { RunOptions } from '../../../tab/supervisor/node-handle.ts';
import { findSelfId } from '../member/identity.ts';
import { forgetTakenLink } from '../api/taken-link.ts';
import { isNeeded } from '../member/give-up.ts';
import { eraseViews } from '../data/views/view-store.ts';
import { eraseViewsLater } from '../data/views/closed-views.ts';
import { allRoomsOf, isNoticeOf, noticesOf, type OpeningNotices } from './deletion-notices.ts';
import { deletionErrorOf, RoomDeletion } from './room-deletion.ts';
import { StatusModel } from './status-model.ts';
import { TabRoom } from './tab-room.ts';
import { CatalogRepair } from './catalog-repair.ts';
import { LOST_COPY, setCopyFlags } from './copy-flags.ts';
import { OpenRooms } from './open-rooms.ts';
import { PageLife } from './page-life.ts';
import { RecoveringRooms } from './recovering-rooms.ts';
import { CopyRenewal } from '../recovery/copy-renewal.ts';
import { dismissFork } from '../recovery/dismiss-fork.ts';
import { dropsWritesOf, joinOtherSide } from '../recovery/join-other-side.ts';
import { Reconciler } from '../recovery/reconciler.ts';
import { RecoveryCalls, type CallName } from '../recovery/recovery-calls.ts';
import type { RecoveryDeps } from '../recovery/recovery-deps.ts';
import { SuccessorAnnouncer, type Speaker } from '../successors/successor-announcer.ts';
import { choiceOf, startAnew } from '../recovery/start-anew.ts';
import { UnlistedRooms } from '../member/unlisted-rooms.ts';
import { StandIns } from '../member/stand-ins.ts';
import type { Cluster, JoinOptions, StartAnewOptions } from '../api/types.ts';
import { ChangeLog } from '../status/change-log.ts';
import { ClusterCalls } from './cluster-calls.ts';
import { diagnose, type Diagnosis } from '../status/diagnosis.ts';
import { logNotice } from '../status/logger.ts';
import type { GuestNetwork } from '../guests/network/network.ts';
import type { RoomProblem } from '../guests/protocol/messages.ts';
import type { MessageStream } from '../guests/protocol/message-stream.ts';
import {
  INSPECTION,
  kindOfCodec,
  OpenObjects,
  type InspectedRun,
  type MemberInspection,
} from '../seam/inspection.ts';
import { nextChange } from '../status/next-change.ts';
import { fragmentOf } from '../../../tab/net/fragment.ts';
import type { ClusterKeys } from '../../../tab/net/secret.ts';
import { CLOSED, DELETED, type ClusterStatus } from '../status/status.ts';

export interface AppSetup<V> extends RoomSetup<V> {
  readonly app: string;
  /** The secret that the app asked for, if any. `secret` differs from it if this tab has moved to another room. */
  readonly askedSecret: string | null;
  readonly network: PageNetworkOptions;
  /** The network over which guests connect. If omitted, this tab serves no guests. */
  readonly guestNetwork?: GuestNetwork | undefined;
  /** Receives warnings and other notices. If `log` is set, they go to the log instead. */
  readonly onNotice: (notice: NodeNotice) => void;
  /** The deletions that have begun while the app was waiting for this room to open. */
  readonly notices: Pick<OpeningNotices, 'noticeFor' | 'addMissed'>;
  /** The value of `STORAGE_KEYS.roomNetwork`. */
  readonly savedNetwork?: string;
  /** Called before the tab starts. The test kits attach here. */
  onCreated?(cluster: Cluster<V>, tab: RoomTab<V>): void;
}

const NOT_HANDED_OVER =
  'The other tabs could not take over in time. This tab is closed, and keeps its data. They may need it to come back.';

/**
 * The object that `openCluster` and `createCluster` give an app. It adds the status, the recovery calls and closing to
 * the data calls of `ClusterCalls`. It runs in the page.
 */
export class AppCluster<V> extends ClusterCalls<V> implements Cluster<V> {
  readonly #model: StatusModel<V>;
  /** The status of the last `change` event. */
  #published: ClusterStatus;
  /** Defined only where the browser has the symbol. */
  declare [Symbol.asyncDispose]: () => Promise<void>;
  readonly #tab: RoomTab<V>;
  readonly #setup: AppSetup<V>;
  readonly #runs = new OpenObjects<InspectedRun>((run) => run.hasNode);
  #standIns: StandIns;
  /** A second node that a recovery call runs to download the data of the cluster that the tab is joining. */
  #fetchingRun: AppHandle | null = null;
  /** Null unless a recovery call is running. */
  #recovering: RecoveringRooms | null = null;
  readonly #successorAnnouncer: SuccessorAnnouncer;
  readonly #renewal: CopyRenewal<V>;
  readonly #recovery: RecoveryCalls;
  readonly #pageLife: PageLife;
  readonly #stopListening: () => void;
  #isDeleted = false;
  /** Shared by all notices, so that none erases anything once the page has lost its locks. */
  readonly #deletion: RoomDeletion;
  /** The members that this opening has created since its page was last frozen. No later user can have run them. */
  readonly #createdMembers = new Set<string>();
  /** True if startup found that the browser has lost its stored replica of this room. */
  #wasCopyLost = false;

  /** Resolves once this tab's node runs, whether or not another tab can be reached. */
  static async open<V>(given: AppSetup<V>): Promise<Cluster<V>> {
    const { log } = given;
    const setup: AppSetup<V> = log ? { ...given, onNotice: (notice) => logNotice(log, notice) } : given;
    try {
      return await openRoomTab(setup, async (tab) => {
        // A joining tab stores its id before its node starts, and a sign-out must find that too.
        if (!tab.bootstrap)
          await new UnlistedRooms(setup.platform, setup.app).add(tab.supervisor.keys.clusterId);
        return new AppCluster(tab, setup, await findSelfId(tab)).#start();
      });
    } catch (error) {
      if (setup.notices.noticeFor() !== null) throw closed();
      if (error instanceof ClusterError) throw error;
      const message = `The cluster cannot be opened: ${messageOf(error)}`;
      throw new ClusterError('not-running', 'failed', message, { cause: error });
    }
  }

  /** Creates the helpers, and subscribes to their changes and to the room's deletion. It starts no node. */
  private constructor(tab: RoomTab<V>, setup: AppSetup<V>, selfId: string) {
    super(tab, setup, selfId);
    this.#tab = tab;
    this.#setup = setup;
    this.#deletion = new RoomDeletion(setup.platform, setup.app, (options) =>
      this.#createExtraRun(options, () => undefined),
    );
    this.#standIns = this.#createStandIns();
    this.#successorAnnouncer = new SuccessorAnnouncer(setup);
    this.#recovery = new RecoveryCalls(setup.platform.clock, () => this.#model.update());
    this.#pageLife = new PageLife({
      clock: setup.platform.clock,
      supervisor: tab.supervisor,
      waits: tab.data.waits,
      depart: () => this.#depart(),
      onError: this.#reportError,
    });
    tab.data.seenRevisions = () => tab.supervisor.run?.revisions ?? null;
    this.#renewal = new CopyRenewal(tab);
    this.#model = new StatusModel({
      tab,
      identity: this.identity,
      actionsReport: this.actionsReport,
      recovery: this.#recovery,
      pageLife: this.#pageLife,
      guests: this.guestServer.directory,
      standIns: () => this.#standIns,
      onNotice: setup.onNotice,
    });
    this.#published = this.#model.current;
    this.#subscribe();
    this.#stopListening = setup.platform.onDeletion((id) => {
      const named = this.#currentRooms().find((keys) => isNoticeOf(id, setup.app, keys))?.clusterId;
      this.#recovering?.onDeletion(named ?? id);
      if (named !== undefined || id === allRoomsOf(setup.app))
        this.#onDeleted(named ?? id).catch(this.#reportError);
    });
    // `await using` looks for this method. Older browsers do not have the symbol.
    if (typeof Symbol.asyncDispose === 'symbol') this[Symbol.asyncDispose] = () => this.close();
  }

  /**
   * Starts the tab's node, and warns if the browser has lost its copy. If the start fails, it closes the tab and
   * throws.
   */
  async #start(): Promise<this> {
    const { platform, app, secret, keeper, onNotice, notices } = this.#setup;
    const { supervisor } = this.#tab;
    // Read the `localStorage` flag that shows whether this browser stored a replica before, to detect data loss. If the
    // browser has also lost its list of rooms, the tab is creating a new room and does not know the old room's id. In
    // that case, read the app-wide flag instead of the room's.
    const flagKey =
      secret === null && this.#tab.bootstrap
        ? STORAGE_KEYS.appCopyFlag.key(app)
        : STORAGE_KEYS.roomCopyFlag.key(supervisor.keys.clusterId);
    const flag = platform.browserStorage.getItem(flagKey);
    this.#setup.onCreated?.(this, this.#tab);
    const deletion = (): string | null => notices.noticeFor(supervisor.keys);
    try {
      if (deletion() !== null) throw closed();
      await this.#tab.start({
        createHandle: (options) => this.#runs.add(new AppHandle({ ...options, ...this.#runOptions }, keeper)),
        onPageEvent: (event) => this.#pageLife.onEvent(event),
        // The error of a call that times out includes this message.
        trouble: () => this.#model.trouble,
        onChange: () => this.#model.update(),
        onNotice,
      });
      if (deletion() !== null) throw closed();
      const reason = supervisor.run?.stoppedReason ?? null;
      if (supervisor.run?.hasBadBackup === true) throw new ClusterError('bad-backup', 'failed', reason ?? '');
      // Throw if the node has stopped, unless the supervisor is already starting a replacement. That happens, for
      // example, when the cluster has removed this member.
      if (reason !== null && !supervisor.isChanging) throw notRunning(reason);
      // The replica was lost if an earlier start recorded the loss, or if the flag is set although the browser had no
      // stored member of this room (`isFirstStored`).
      this.#wasCopyLost = flag === 'lost' || (flag !== null && supervisor.run?.isFirstStored === true);
      if (this.#wasCopyLost) {
        // Record the loss until the data is back, so that the next tab does not mistake the new, empty member for the
        // lost replica.
        if (this.status.phase !== 'ready') platform.browserStorage.setItem(flagKey, 'lost');
        onNotice({ level: 'warning', text: LOST_COPY });
      }
      // Wait for the node's first status report, so that `status.members` is filled in when the app gets the cluster.
      if (supervisor.run?.status === null) await supervisor.run.refresh();
      new OpenRooms(platform.clock, app).add(supervisor);
      await this.#rememberRoom();
      await notices.addMissed();
      if (deletion() !== null) throw closed();
      platform.keepStorage?.();
      return this;
    } catch (error) {
      const notice = deletion();
      if (notice !== null) {
        // The start may have stored more since the notice arrived.
        await this.#onDeleted(notice).catch(this.#reportError);
        throw closed();
      }
      // If the app asked for a new cluster, also delete its data, because the app never received its secret.
      await this.#close((run) => run.end(this.#setup.bootstrap === true));
      throw error;
    }
  }

  /** Records the tab's room for a reload, now and after each move. */
  async #rememberRoom(): Promise<void> {
    const { platform, app, askedSecret, savedNetwork } = this.#setup;
    const { supervisor, listeners } = this.#tab;
    const tabRoom = new TabRoom(platform, app);
    let { roomId } = supervisor.keys;
    const saveNetwork = (): void => {
      if (savedNetwork !== undefined && !supervisor.isClosed)
        platform.browserStorage.setItem(
          STORAGE_KEYS.roomNetwork.key(supervisor.keys.clusterId),
          savedNetwork,
        );
    };
    saveNetwork();
    listeners.add(() => {
      // Wait until a new room exists, because the tab returns to its old one if the creation fails.
      if (supervisor.keys.roomId === roomId || supervisor.isCreating) return;
      tabRoom.onMoved(roomId, supervisor.keys).catch(this.#reportError);
      ({ roomId } = supervisor.keys);
      saveNetwork();
    });
    await tabRoom.onOpened(supervisor.keys, askedSecret);
  }

  get [INSPECTION](): MemberInspection<MessageStream> {
    return { ...this.guestServer.inspect(), codec: kindOfCodec(this.#setup.codec), runs: this.#runs };
  }

  get invitation(): string {
    return fragmentOf(this.#tab.supervisor.keys.secret);
  }

  get roomId(): string {
    return this.#tab.supervisor.keys.roomId;
  }

  get status(): ClusterStatus {
    return this.#published;
  }

  /**
   * Returns a troubleshooting report. The status is passed as a callback, so that it is read only after the worker has
   * responded.
   */
  async diagnose(): Promise<Diagnosis> {
    return diagnose(this.#tab.supervisor.run, this.#setup, this.#wasCopyLost, () => ({
      ...this.status,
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
      const { phase, message } = this.status;
      if (this.#tab.supervisor.isClosed) throw closed();
      if (phase === 'stopped') throw notRunning(message ?? '');
      if (phase === 'ready') return;
      await nextChange(this, signal);
    }
  }

  /**
   * Recovers from a lost majority by creating a successor from a surviving replica, or by joining an existing
   * successor. `StartAnewOptions` describes the choices.
   */
  async startAnew(options?: StartAnewOptions): Promise<void> {
    const choice = choiceOf(options);
    // `#recover` compares the call's name with `status.advice` to tell whether the user is following the advice. The
    // advice `start-anew` corresponds only to the default choice, `join`.
    await this.#recover(choice === 'join' ? 'start-anew' : choice, (deps) => startAnew(deps, choice));
  }

  /**
   * Moves this tab to a successor, or to the other side of a fork. Throws if that would lose writes of this browser,
   * unless `dropWrites` is set.
   */
  async joinOtherSide(options?: JoinOptions): Promise<void> {
    const dropsWrites = dropsWritesOf(options);
    const name = dropsWrites ? 'drop-writes' : 'join-other-side';
    // Ignore a double click. The side that the tab has just left may still be open, and a second call would rejoin it.
    if (this.status.advice === name || !this.#recovery.isDoubleClick(name))
      await this.#recover(name, (deps) => joinOtherSide(deps, dropsWrites));
  }

  /** Stops reporting a fork whose other side is closed. */
  async dismissFork(): Promise<void> {
    await this.#recover('dismiss-fork', dismissFork);
  }

  async rollbacks(): Promise<Rollback[]> {
    const rollbacks = new Rollbacks(this.#setup.platform.rollbacks, this.#tab.supervisor.keys.clusterId);
    return rollbacks.list().catch((error: unknown) => {
      throw notRunning(`The rollbacks cannot be read: ${messageOf(error)}`);
    });
  }

  /**
   * Runs recovery calls one at a time. If a call recommended by `status.advice` fails, the status stops recommending it
   * for a while, unless the error is `newer-copy`.
   */
  #recover(name: CallName, operation: (deps: RecoveryDeps<V>) => Promise<void>): Promise<void> {
    return this.#recovery.run(name, this.status.advice === name, () => this.#runRecovery(operation));
  }

  /** Runs a recovery operation with this tab's dependencies, and converts any failure into a `ClusterError`. */
  async #runRecovery(operation: (deps: RecoveryDeps<V>) => Promise<void>): Promise<void> {
    const { supervisor } = this.#tab;
    const createRun = (options: RunOptions): AppHandle => {
      this.#fetchingRun = this.#createExtraRun(options, () => undefined);
      // Notify the status subscribers, so that the tab stops announcing the cluster that it is about to leave.
      this.#model.update();
      return this.#fetchingRun;
    };
    const progress = { isDismissed: false };
    const deps = {
      tab: this.#tab,
      run: this.#requireRun(),
      standIns: this.#standIns,
      renewal: this.#renewal,
      // The operation needs these settings to enter the signaling rooms of related clusters.
      visits: this.#setup,
      onNotice: this.#setup.onNotice,
      onDismissed: () => {
        progress.isDismissed = true;
      },
      createRun,
    };
    const recovering = new RecoveringRooms(supervisor.keys, this.#tab.catalog);
    this.#recovering = recovering;
    try {
      await operation(deps);
      if (progress.isDismissed) return;
      // Throw if the tab has closed or its node has stopped meanwhile. A move to another room has taken effect even if
      // the new node stops, which the status then reports.
      if (supervisor.isClosed || supervisor.keys === recovering.origin) this.#requireRun();
    } catch (error) {
      if (supervisor.isClosed && !progress.isDismissed) throw closed();
      if (error instanceof ClusterError) throw error;
      throw new ClusterError('not-running', 'failed', messageOf(error), { cause: error });
    } finally {
      this.#fetchingRun = null;
      this.#recovering = null;
      // Recreate the stand-in manager if the operation closed it to move the tab to another cluster or replica.
      if (this.#standIns.isClosed && !supervisor.isClosed) this.#standIns = this.#createStandIns();
    }
  }

  /** Waits for pending writes, and then closes the tab. If no writes are pending, closing starts synchronously. */
  async close(): Promise<void> {
    const { data } = this.#tab;
    if (!data.openWrites.isIdle) await data.openWrites.drain(data.startTimeout({}));
    await this.#close();
  }

  /**
   * Asks the cluster to remove this tab's member, and closes. The room stays in the browser's room list as long as the
   * browser stores any replica of it. If this is the room's last member, the call succeeds without removing it.
   */
  async leave(): Promise<void> {
    const { supervisor, data } = this.#tab;
    if (!data.openWrites.isIdle) await data.openWrites.drain(data.startTimeout({}));
    if (supervisor.isClosed) throw closed();
    const ended = { result: 'failed' as LeaveResult };
    const { platform, app } = this.#setup;
    this.#forgetInTab();
    new TabRoom(platform, app).forget(supervisor.keys);
    await this.#close(async (run) => (ended.result = await run.leave()));
    const { result } = ended;
    try {
      await new TabRoom(platform, app).forgetEarlierLinks(supervisor.keys);
      const problem = supervisor.run?.wipeProblem ?? null;
      if (problem !== null) throw new Error(problem);
      if (result === 'removed') await this.#deletion.eraser.forgetLeftRoom(supervisor.keys);
    } catch (error) {
      throw deletionErrorOf(error);
    }
    if (result === 'failed' || result === 'unknown')
      throw new ClusterError('not-handed-over', result, NOT_HANDED_OVER);
  }

  /**
   * Called when any tab of this browser deletes the room, or all rooms. The tab hands over, and finishes the deletion,
   * because the deleting page may be about to unload. If the room is no longer being deleted, the notice may be old, so
   * the tab erases only what it has stored itself.
   */
  async #onDeleted(deletedId: string): Promise<void> {
    const { supervisor, data } = this.#tab;
    const deletion = this.#deletion;
    this.#isDeleted = true;
    const isAll = deletedId === allRoomsOf(this.#setup.app);
    if (isAll || supervisor.keys.clusterId === deletedId) this.#forgetInTab();
    const before = this.#currentRooms();
    const recovering = this.#recovering;
    const isDeleted = async (keys: ClusterKeys): Promise<boolean> =>
      isAll || (recovering?.isDeleted(keys) ?? keys.clusterId === deletedId);
    // Lock the rooms while the tab closes, so that no other tab takes over a member that this one is about to erase.
    const locking = deletion.locks.lock(before.map(({ clusterId }) => clusterId));
    const closing = this.#close(async (run) => {
      await locking;
      if (await isDeleted(supervisor.keys))
        await deletion.giveUpOwn(run, supervisor.keys).catch(this.#reportError);
      if (run.hasNode) await run.end(false);
    });
    eraseViews(data);
    const release = await locking;
    try {
      // The tab may already be handing over, for `leave` or `close`.
      await deletion.eraser.whileHandingOver(supervisor.keys.clusterId, () => closing);
      // Closing waits for a recovery call, which may have moved the tab and listed both rooms.
      if (await isDeleted(supervisor.keys)) this.#forgetInTab();
      await deletion.hideRequested();
      for (const keys of new Set([...before, supervisor.keys])) {
        // The deleting call reports a failure. If its page has closed, the room stays hidden.
        if (!(await isDeleted(keys)) || (await deletion.finishIfHidden(keys).catch(() => true))) continue;
        const { run } = supervisor;
        await run?.otherBrowsers.load();
        const mustStay = keys === supervisor.keys && run !== null && isNeeded(run, [...this.#createdMembers]);
        await deletion.eraser.eraseLeftovers(keys, mustStay ? new Set() : this.#createdMembers);
      }
    } finally {
      release();
    }
  }

  /** The tab's room, preceded by the one that a running recovery call has left. */
  #currentRooms(): ClusterKeys[] {
    const { keys } = this.#tab.supervisor;
    return [this.#recovering?.origin ?? keys, keys];
  }

  /**
   * Clears the tab's stored values that would make a reload reopen this room. Called before leaving or deleting the room. The
   * link that opened the room is cleared separately, because it may contain a predecessor's secret instead of the
   * current one.
   */
  #forgetInTab(): void {
    const { platform, app, askedSecret } = this.#setup;
    if (askedSecret !== null) forgetTakenLink(platform.tabStorage, askedSecret);
    new TabRoom(platform, app).forgetInTab(this.#tab.supervisor.keys);
  }

  /**
   * Closes the tab. If given, `end` is called to shut down the node in place of the default shutdown. The stand-ins
   * close last, because the handover may need their votes.
   */
  async #close(end?: (run: AppHandle) => Promise<unknown>): Promise<void> {
    const { platform, app } = this.#setup;
    const earlier = new OpenRooms(platform.clock, app).remove(this.#tab.supervisor);
    const returning = earlier && new TabRoom(platform, app).returnTo(earlier).catch(this.#reportError);
    this.#successorAnnouncer.update(null);
    // Record a wait until `close` settles, so that the status can explain a slow vote handover.
    await this.#tab.close(end).finally(this.#tab.data.waits.begin('hand-over'));
    await Promise.all([this.#standIns.close(), this.#recovery.close()]);
    if (returning !== null) await returning;
    const notices = [allRoomsOf(app), ...noticesOf(app, this.#tab.supervisor.keys)];
    if (!this.#isDeleted) eraseViewsLater(platform, this.#tab.data, notices);
    this.#stopListening();
    this.#model.close(this.#isDeleted ? DELETED : CLOSED);
  }

  /**
   * Creates the stand-in manager, at startup or after a recovery call has closed the previous one. A stand-in's failure
   * triggers a status update, because repeated failures affect the reported outage.
   */
  #createStandIns(): StandIns {
    const { supervisor } = this.#tab;
    return new StandIns({
      clock: this.#setup.platform.clock,
      createRun: (options, onChange) => this.#createExtraRun({ ...options, keys: supervisor.keys }, onChange),
      onFailure: () => this.#model.update(),
    });
  }

  /** Creates an additional node for a stand-in or a recovery call. Its notices are not passed to the app. */
  #createExtraRun(options: RunOptions, onChange: () => void): AppHandle {
    const { config } = this.#setup;
    return this.#runs.add(
      new AppHandle({ ...options, ...this.#runOptions, config, onChange, onNotice: () => undefined }),
    );
  }

  /** The options that all runs of this opening share. */
  get #runOptions() {
    const { app, platform, network } = this.#setup;
    return {
      app,
      platform,
      network,
      isDeleted: () => this.#isDeleted,
      onCreated: (member: string) => void this.#createdMembers.add(member),
    };
  }

  /** Ends all runs of this page at once, because the browser is about to unload, freeze or suspend it. */
  #depart(): void {
    if (!this.#isDeleted) this.#createdMembers.clear();
    this.#tab.supervisor.run?.depart();
    this.#fetchingRun?.depart();
    this.#standIns.depart();
  }

  /** Subscribes the internal components to status updates. They run before the app's `change` listeners. */
  #subscribe(): void {
    const model = this.#model;
    const { log } = this.#setup;
    const catalogRepair = new CatalogRepair(this.#tab);
    const ancestorMigration = new AncestorMigration(this.#tab.data.calls);
    const reconciler = new Reconciler(this.#tab, (text) => this.#setup.onNotice({ level: 'warning', text }));
    const changeLog = log ? new ChangeLog(log) : null;
    model.subscribe(() => this.#pageLife.onChange());
    model.subscribe(({ liveRun }) => {
      if (liveRun !== null) this.#renewal.update(liveRun).catch(this.#reportError);
    });
    model.subscribe(({ usableStatus }) => {
      if (usableStatus !== null) this.#tab.data.checkResumedWatches();
    });
    model.subscribe(({ liveRun }) => ancestorMigration.update(liveRun));
    model.subscribe(({ liveRun }) => reconciler.update(this.#recovery.isRunning ? null : liveRun));
    model.subscribe(({ usableStatus, liveRun }) =>
      this.#standIns.setOwnStatus(usableStatus, liveRun?.newestLog ?? null),
    );
    // A tab that is moving to another room no longer announces this one.
    model.subscribe(({ liveRun }) =>
      this.#successorAnnouncer.update(this.#fetchingRun === null ? speakerOf(liveRun) : null),
    );
    model.subscribe(({ liveRun, findsNoCopy }) => {
      if (liveRun !== null) catalogRepair.update(liveRun, findsNoCopy).catch(this.#reportError);
    });
    model.subscribe(({ current }) => {
      if (current.phase !== 'closed') this.guestServer.setProblems(this.#problemsForGuests(current));
    });
    model.subscribe(({ current }) => this.#publish(current));
    // The app's logger also gets events that leave the status unchanged, such as retries.
    model.subscribe(({ current }) => changeLog?.update(this.#tab.supervisor.run, current));
  }

  /** The problems of the room that this member reports to its guests, which run no node and cannot see them. */
  #problemsForGuests({ isForked }: ClusterStatus): RoomProblem[] {
    const problems: RoomProblem[] = [];
    if (isForked) problems.push('forked');
    // No open member has a recent enough version of the app's actions to execute them.
    if (this.actionsReport.health === 'no-executor') problems.push('older-tabs');
    // Reloading did not give this tab the actions version that the room uses, so the site's owner must deploy a higher
    // version.
    if (this.actionsReport.remedy?.advice === 'ask-owner') problems.push('needs-deploy');
    return problems;
  }

  readonly #reportError = (error: unknown): void =>
    this.#setup.onNotice({ level: 'error', text: messageOf(error) });

  /**
   * Fires `change` if the status has changed. Once the tab is ready, this also records in `localStorage` that the
   * browser has a replica, so that a later start can detect its loss.
   */
  #publish(status: ClusterStatus): void {
    if (status === this.#published) return;
    this.#published = status;
    const { platform, app } = this.#setup;
    const { keys, isClosed } = this.#tab.supervisor;
    // Skip this while closing. A closing tab still reports `ready`, and would restore the flags that `leave` or a
    // deletion has just cleared.
    if (status.phase === 'ready' && !isClosed) setCopyFlags(platform.browserStorage, app, keys, true);
    this.dispatchEvent(Object.assign(new Event('change'), { status }));
  }

  /**
   * Returns the tab's own run for a recovery call. Throws if the tab is closed, has no run yet, or its node has a
   * `stoppedReason`. The returned run is not necessarily running: it may still be starting, or `#depart` may have ended
   * it.
   */
  #requireRun(): AppHandle {
    const { run } = this.#tab.supervisor;
    if (this.#tab.supervisor.isClosed) throw closed();
    if (run === null) throw notRunning('This tab’s node is starting.');
    if (run.stoppedReason !== null) throw notRunning(this.status.message ?? run.stoppedReason);
    return run;
  }
}

/**
 * Returns the state needed to announce this room to its predecessors and forks. Returns null unless this tab is a voter
 * with a quorum, because only those tabs announce.
 */
function speakerOf(run: AppHandle | null): Speaker | null {
  const isWorkingVoter = run?.status?.hasQuorum === true && ['leader', 'follower'].includes(run.status.role);
  return isWorkingVoter && run.survivors !== null
    ? { lineage: run.lineage, forks: run.survivors.forks }
    : null;
}

function notRunning(reason: string): ClusterError {
  return new ClusterError('not-running', 'failed', reason);
}
