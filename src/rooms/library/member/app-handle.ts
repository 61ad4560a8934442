import { messageOf } from '../../../core/common/error-text.ts';
import type { RoomPlatform } from '../common/room-platform.ts';
import { RELOAD } from '../../../tab/supervisor/stop-advice.ts';
import { parseAncestors } from '../contract/ancestors.ts';
import type { RoomApi, RoomConfig, RoomHint, RoomStatus, LeaveResult } from '../contract/room-contract.ts';
import type { StartOptions } from '../../../node/contract/contract.ts';
import type { PageMessages } from '../../../tab/supervisor/connections.ts';
import type { PageMesh } from '../../../tab/supervisor/platform.ts';
import { Lineage, type Successor } from '../successors/lineage.ts';
import { Survivors } from '../successors/survivors.ts';
import { Announcements } from './announcements.ts';
import { DeletionLocks } from './deletion-locks.ts';
import { ForkRecordStore } from './fork-record-store.ts';
import { handOver } from './hand-over.ts';
import type { HistoryRecord } from '../common/history-record.ts';
import { historyRecordOf } from './history-record.ts';
import { LastVoters } from './last-voters.ts';
import { OtherBrowsers } from './other-browsers.ts';
import { MemberRevisions } from './member-revisions.ts';
import { ReplicaTransfer } from './replica-transfer.ts';
import { SeenWrites } from './seen-writes.ts';
import { parseDeparture, type DepartureMessage } from '../common/departure-messages.ts';
import { nullIfGone } from '../../../tab/supervisor/operation-calls.ts';
import { NodeHandle, type HandleOptions, type NetworkTiming } from '../../../tab/supervisor/node-handle.ts';
import { electionTimeoutOf, type LogView, roundTripOf } from '../common/votes.ts';
import { TabProgress } from './tab-progress.ts';
import { UnlistedRooms } from './unlisted-rooms.ts';

const ROOM_OPTIONS = { isReplaceable: true, features: { comparesCopies: true, canQuiesce: true } } as const;
const STOP_MS = 5000;
/**
 * How many election timeouts a closing page waits for the others to disconnect. Disconnecting first could lose its
 * goodbye.
 */
const HANG_UP_TIMEOUTS = 0.25;

interface AppHandleOptions extends HandleOptions<RoomConfig> {
  readonly app: string;
  readonly platform: RoomPlatform;
  /** Whether the tab has learned that its room is deleted. The run then does not start. */
  readonly isDeleted: () => boolean;
  /** Called after the start if the run has created its member, instead of claiming a stored one. */
  readonly onCreated: (member: string) => void;
}

/**
 * The page's handle on one *run* of an app's member: the lifetime of its Raft node in a worker, from start to end. Tabs
 * close often, so a run *hands over* its vote to another member before it ends. It then sends a *goodbye*, so that the
 * other tabs need not wait for a timeout (docs/decisions/membership.md).
 */
export class AppHandle extends NodeHandle<RoomStatus, RoomConfig, RoomApi> {
  /** This browser's record of the cluster's predecessors, successor and forks. */
  readonly lineage: Lineage;
  readonly forkRecord: ForkRecordStore;
  readonly lastVoters: LastVoters;
  readonly otherBrowsers: OtherBrowsers;
  readonly replica: ReplicaTransfer;
  readonly revisions: MemberRevisions;
  /** Why `leave` could not delete the replica of its removed member. */
  wipeProblem: string | null = null;
  protected override readonly messages = this.#createMessages();
  readonly #deletion: Pick<AppHandleOptions, 'isDeleted' | 'onCreated'> & { readonly locks: DeletionLocks };
  readonly #progress: TabProgress;
  readonly #historyRecord: HistoryRecord;
  readonly #unlistedRooms: UnlistedRooms;
  /** Records each member's last applied write in `localStorage`, so that its loss can be detected after a restart. */
  readonly #seenWrites: SeenWrites;
  #announcements: Announcements | null = null;
  #survivors: Survivors | null = null;
  #hasDeparted = false;
  /** One callback per pending `until` call. `onChange` runs them to recheck their conditions. */
  readonly #waiting = new Set<() => void>();

  constructor(
    options: AppHandleOptions,
    private readonly isKeeper = false,
  ) {
    super({ ...options, ...ROOM_OPTIONS });
    this.#unlistedRooms = new UnlistedRooms(options.platform, options.app);
    const { isDeleted, onCreated } = options;
    this.#deletion = { isDeleted, onCreated, locks: new DeletionLocks(options.platform, options.app) };
    this.lineage = new Lineage(options.platform, options.keys.clusterId, () =>
      parseAncestors(this.status?.ancestors),
    );
    this.forkRecord = new ForkRecordStore(options.platform, options.keys.clusterId, this.lineage);
    this.lastVoters = new LastVoters(options.platform.browserStorage, options.keys.clusterId);
    this.otherBrowsers = new OtherBrowsers(options.platform.openCatalog(options.app), options.keys.secret);
    this.#seenWrites = new SeenWrites(options.platform.browserStorage, options.keys.clusterId, (hint) =>
      this.#sendHint(hint),
    );
    const isShown = options.memoryKey !== undefined;
    this.#historyRecord = historyRecordOf(options.platform, options.app, options.keys.clusterId);
    this.revisions = new MemberRevisions(
      options.platform.browserStorage,
      options.app,
      options.keys,
      isShown,
      (history) => this.#historyRecord.add(history),
    );
    this.#progress = new TabProgress(options, this.lineage.predecessor !== null);
    this.replica = new ReplicaTransfer(this, {
      target: { app: options.app, roomId: options.keys.roomId, clusterId: options.keys.clusterId },
      seenWrites: this.#seenWrites,
      progress: this.#progress,
      retire: () => {
        this.abortLocks();
        return this.#retire();
      },
      onNotice: (notice) => options.onNotice(notice),
    });
    // Make calls wait instead of failing if the cluster removes this member, because the tab rejoins as a new member.
    this.operations.isReplaceable = true;
    this.operations.onLease = (session) => this.#announcements?.setLease(session);
    this.operations.onSeen = (write) => {
      this.#seenWrites.note(write);
      this.revisions.onApplied(write.index);
    };
  }

  /** Starts the node once no tab is deleting its room. */
  override async start(): Promise<string | null> {
    const { keys, isStandIn } = this.options;
    const { locks, isDeleted, onCreated } = this.#deletion;
    // A stand-in runs a member that is already stored, and a handover during a deletion may need its vote.
    if (isStandIn === true) return super.start();
    const startNode = async (): Promise<string | null> => {
      await Promise.all([this.#unlistedRooms.add(keys.clusterId), this.forkRecord.restore()]);
      const started = await super.start();
      if (this.isNewMember && this.memberId !== null) onCreated(this.memberId);
      return started;
    };
    try {
      return await locks.whileStarting(keys.clusterId, startNode, () => this.hasNode && !isDeleted());
    } catch (error) {
      this.stop({ reason: messageOf(error), canRestart: true, advice: RELOAD });
      return null;
    }
  }

  /** True once `depart` has sent the goodbye and terminated the worker. */
  get hasDeparted(): boolean {
    return this.#hasDeparted;
  }

  /** The component that exchanges messages about successors and forks with other tabs. Null until the mesh opens. */
  get survivors(): Survivors | null {
    return this.#survivors;
  }

  /** False if the node is not running, or has abandoned its replica in favour of a conflicting history. */
  override get servesData(): boolean {
    return this.isRunning && !this.isOutdated;
  }

  override get timing(): NetworkTiming {
    return { roundTripMs: roundTripOf(this.status), electionTimeoutMs: electionTimeoutOf(this.status) };
  }

  protected override apartLinks(): readonly string[] {
    return this.status?.copies?.apart ?? [];
  }

  #sendHint(hint: RoomHint): void {
    this.connections.links.hint(hint);
  }

  protected override shownData(): Pick<StartOptions, 'shownIndex' | 'seenWrites'> {
    const isShown = this.options.memoryKey !== undefined;
    return {
      shownIndex: this.#progress.shownIndex,
      seenWrites: isShown ? this.#seenWrites.all() : undefined,
    };
  }

  /** The newest log among this tab and its peers during an outage. Null if the tab has a quorum or has not started. */
  get newestLog(): LogView | null {
    return this.#announcements?.newestLog ?? null;
  }

  /** Whether a reachable member has announced that it has a quorum, and so a leader. */
  get hearsOfLeader(): boolean {
    const withQuorum = this.#announcements?.membersWithQuorum ?? [];
    return this.status?.members.some(({ id, reachable }) => reachable && withQuorum.includes(id)) === true;
  }

  /** Whether a connected page has not yet said which member it runs, and in what state. */
  get awaitsAnnouncement(): boolean {
    return this.#announcements?.awaitsAnnouncement === true;
  }

  /**
   * True if this tab may still find a leader, because another page is connecting, has yet to announce itself, or has
   * announced a quorum. While this is true, the status does not report the room's data as missing.
   */
  get mayFindLeader(): boolean {
    const isDialling = this.peers().some(({ state }) => state !== 'connected');
    return isDialling || this.awaitsAnnouncement || (this.#announcements?.membersWithQuorum.length ?? 0) > 0;
  }

  /**
   * Sends the goodbye and terminates the worker synchronously, without a handover. This releases the member's Web Lock.
   * It is called before the page is unloaded, frozen or suspended, and when another tab needs the member that a
   * stand-in is running. Does nothing without a voting policy.
   */
  depart(): void {
    if (this.hasDeparted) return;
    this.#hasDeparted = true;
    this.abortLocks();
    // Leave the signaling room, or a frozen page would stay listed. This also sends the goodbye through the server.
    this.mesh?.leaveRoom();
    void this.#sayGoodbye();
    this.terminate();
    void this.#historyRecord.close();
    void this.forkRecord.close();
  }

  /**
   * Hands over the vote, sends the goodbye and stops the node, but keeps the worker alive so that its state can be
   * read. A tab that is moving to another cluster uses this to check that the move loses no write.
   */
  async stopNode(): Promise<void> {
    await this.#handOver('yield');
    await this.#sayGoodbye();
    await this.within(STOP_MS, this.node.stop().catch(nullIfGone));
  }

  /** Whether the node has abandoned its copy in favour of a conflicting history. It then neither votes nor writes. */
  get isOutdated(): boolean {
    return this.status?.copies?.isOutdated === true;
  }

  /** The cluster that this tab can join: the other side of a fork if it is open, or else the recorded successor. */
  get destination(): Successor | null {
    return this.survivors?.forks.otherSide?.cluster ?? this.lineage.successor;
  }

  /**
   * Hands over the vote, sends the goodbye and terminates the worker. If `wipe` is true, the replica is also deleted.
   * Returns an error message if stopping or deleting failed, or null.
   */
  override async end(wipe: boolean, formerMembers?: readonly string[]): Promise<string | null> {
    await this.#handOver('yield');
    await this.#sayGoodbye();
    if (wipe || this.isOutdated || this.status?.removed === true) await this.#retire();
    const problem = await super.end(wipe, formerMembers);
    await Promise.all([this.#historyRecord.close(), this.forkRecord.close()]);
    // Wiping a room's creator undoes the creation.
    if (wipe && problem === null && this.options.bootstrap)
      await this.#unlistedRooms.remove(this.options.keys.clusterId);
    return problem;
  }

  /**
   * Stops using a replica that is about to be deleted or replaced, or whose member was removed. Clears the member's
   * lease and last write from `localStorage`, and gives backups time to finish. If calls are in flight, the node is
   * stopped, and the tab's next node retries those that are known to have had no effect.
   */
  async #retire(): Promise<void> {
    if (this.memberId !== null) this.#announcements?.forgetLease(this.memberId);
    this.#seenWrites.close();
    await this.operations.retire();
    await this.within(STOP_MS, this.replica.backupsWritten);
  }

  /** Asks the cluster to remove this member, and ends the run. Deletes the copy only if the removal is confirmed. */
  async leave(): Promise<LeaveResult> {
    // `#handOver` returns null if the node has already stopped. That counts as success if the member was removed.
    const result = (await this.#handOver('leave')) ?? (this.status?.removed === true ? 'removed' : 'failed');
    // The members that have left meanwhile decide whether a deletion may erase the last one.
    if (result === 'alone') await this.refresh();
    // Record the remaining voters before the log is deleted, because tabs that are closed now will still list this
    // member as a voter when they reopen.
    if (result === 'removed' && this.status !== null) this.lastVoters.onLeft(this.status);
    // If this tab was removed earlier and rejoined as a new member, delete its previous replicas too. Keep any that
    // contain writes that the room lacks.
    const diverged = [...(this.status?.forkedSiblings ?? []), this.status?.newerSibling];
    const formerMembers = (this.options.removedMembers ?? []).filter((member) => !diverged.includes(member));
    const problem = await this.end(result === 'removed', formerMembers);
    if (result !== 'removed') return result;
    this.wipeProblem = problem;
    this.#progress.forget();
    return result;
  }

  /**
   * Waits until the condition is true or the wait times out, and resolves with the condition's value. It is checked
   * after each change to the run.
   */
  until(holds: () => boolean, timeoutMs: number): Promise<boolean> {
    if (holds()) return Promise.resolve(true);
    return new Promise((resolve) => {
      const finish = (): void => {
        this.#waiting.delete(check);
        cancel();
        resolve(holds());
      };
      const check = (): void => {
        if (holds()) finish();
      };
      const cancel = this.options.platform.clock.after(timeoutMs, finish);
      this.#waiting.add(check);
    });
  }

  /** Passes each status change to the helpers. Reports a fork if the log has lost a write that this member applied. */
  protected override onChange(): void {
    if (this.status !== null) this.#announcements?.setStatus(this.status);
    if (this.status !== null && !this.isOutdated) this.#progress.onStatus(this.status);
    if (this.status !== null) this.revisions.onStatus(this.status);
    // This includes a handover, during which `isRunning` is false.
    if (this.status !== null && this.hasNode && this.stoppedReason === null)
      this.otherBrowsers.onStatus(this.status);
    if (this.status !== null && this.#seenWrites.onStatus(this.status))
      this.lineage.reportFork('copied-browser');
    this.survivors?.onChange();
    if (this.status !== null) this.forkRecord.onChange();
    for (const check of this.#waiting) check();
    super.onChange();
  }

  /**
   * Releases the tab's locks and ephemeral keys, and waits for the cluster to transfer this member's vote (`yield`) or
   * remove the member (`leave`). Returns the result of `leave`, or null if the intent is `yield` or the node is not
   * running.
   */
  async #handOver(intent: 'yield' | 'leave'): Promise<LeaveResult | null> {
    // The order matters, because both `abortLocks` and `giveUpLease` set `isRunning` to false. Reading it between the
    // two makes an outdated node, which cannot write, skip the handover, while a healthy node performs it.
    if (this.isOutdated) this.abortLocks();
    const { isRunning } = this;
    await this.giveUpLease();
    if (!isRunning || this.#announcements === null) return null;
    this.#announcements.setIntent(intent);
    return handOver(this, this.options.platform.clock, intent);
  }

  /** Sends the goodbye at once. Closes the connections when its receivers have disconnected, or after a short wait. */
  async #sayGoodbye(): Promise<void> {
    const told = this.mesh === null ? [] : (this.#announcements?.sayGoodbye() ?? []);
    await this.until(
      () => this.mesh?.connectedPages().some((page) => told.includes(page)) !== true,
      HANG_UP_TIMEOUTS * electionTimeoutOf(this.status),
    );
    this.connections.close();
  }

  /** The handlers through which `NodeHandle` reports connections and the messages of other pages. */
  #createMessages(): PageMessages {
    // Runs both when the connection opens and when the peer's greeting arrives. They can happen in either order, and
    // sending works only after both.
    const greet = (page: string): void => {
      this.#announcements?.onGreeted(page);
      this.survivors?.gossip.onGreeted(page);
    };
    return {
      // The nodes may use each connection at once, without waiting for a message between the pages.
      gatesLinks: false,
      onOpen: (mesh, member) => this.#onOpen(mesh, member),
      onPeers: () => this.#announcements?.onPeers(),
      onConnected: greet,
      onGreeted: greet,
      // Returns whether the message's type is known.
      onMessage: (page, value) => {
        const message = parseDeparture(value);
        if (message === 'damaged')
          this.connections.onRejected('control', `a control message of ${page} does not parse`);
        else if (message !== 'unknown') this.#onMessage(page, message);
        return message !== 'unknown';
      },
      onClose: () => this.survivors?.forks.close(),
    };
  }

  /** Creates the helpers that talk to other pages, once the run has its member and its mesh of connections. */
  #onOpen(mesh: PageMesh, member: string): void {
    const { platform, keys, memoryKey } = this.options;
    // Send the member's last applied write to the node now, before a leader can connect and overwrite that log entry.
    this.#seenWrites.open(member);
    this.#announcements = new Announcements(
      {
        platform,
        mesh,
        clusterId: keys.clusterId,
        member,
        isKeeper: this.isKeeper,
        lastVoters: this.lastVoters,
        isApart: (page) => this.connections.isApart(page),
        hint: (hint) => this.#sendHint(hint),
      },
      // A stand-in or recovery run (no `memoryKey`) may end at any moment, so it should not become a voter.
      memoryKey === undefined ? 'yield' : 'stay',
    );
    this.#survivors = new Survivors({
      clock: platform.clock,
      mesh,
      run: this,
      secret: keys.secret,
      onChange: () => this.onChange(),
    });
  }

  /**
   * Routes a message from another page. Announcements (`presence`) and goodbyes go to `#announcements`. All other
   * messages concern successors and forks, and go to `survivors`.
   */
  #onMessage(page: string, message: DepartureMessage): void {
    if (message.type === 'presence') this.#announcements?.onPresence(page, message);
    else if (message.type === 'goodbye') this.#announcements?.onGoodbye(message);
    else this.survivors?.onMessage(page, message);
    this.onChange();
  }
}
