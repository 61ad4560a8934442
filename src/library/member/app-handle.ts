import { parseAncestors } from '../contract/ancestors.ts';
import type { RoomApi, RoomConfig, RoomHint, RoomStatus, LeaveResult } from '../contract/room-contract.ts';
import type { PageMessages } from '../../tab/supervisor/connections.ts';
import type { PageMesh } from '../../tab/supervisor/platform.ts';
import { Lineage, type Successor } from '../successors/lineage.ts';
import { Survivors } from '../successors/survivors.ts';
import { Announcements } from './announcements.ts';
import { handOver } from './hand-over.ts';
import { LastVoters } from './last-voters.ts';
import { ReplicaTransfer } from './replica-transfer.ts';
import { SeenWrites } from './seen-writes.ts';
import { parseDeparture, type DepartureMessage } from '../common/departure-messages.ts';
import { nullIfGone } from '../../tab/supervisor/operation-calls.ts';
import { NodeHandle, type HandleOptions, type NetworkTiming } from '../../tab/supervisor/node-handle.ts';
import { electionTimeoutOf, type LogView, roundTripOf } from '../common/votes.ts';
import { TabProgress } from './tab-progress.ts';

const ROOM_OPTIONS = { isReplaceable: true, features: { comparesCopies: true, canQuiesce: true } } as const;
const STOP_MS = 5000;
/**
 * How many election timeouts a closing page waits for the others to disconnect. Disconnecting first could lose its
 * goodbye.
 */
const HANG_UP_TIMEOUTS = 0.25;

/**
 * The page's handle on one *run* of an app's member: the lifetime of its Raft node in a worker, from start to end. Tabs
 * close often, so a run *hands over* its vote to another member before it ends. It then sends a *goodbye*, so that the
 * other tabs need not wait for a timeout (docs/decisions/voters.md).
 */
export class AppHandle extends NodeHandle<RoomStatus, RoomConfig, RoomApi> {
  /** What this browser knows of the cluster's predecessor, successor and forks. */
  readonly lineage: Lineage;
  readonly lastVoters: LastVoters;
  readonly replica: ReplicaTransfer;
  /** Without a voting policy, members are treated as servers: they hand nothing over, and say no goodbye. */
  protected override readonly messages =
    this.options.config.voting === undefined ? null : this.#createMessages();
  readonly #progress: TabProgress;
  /** Notes each member's last applied write in the browser, so that a later node detects the loss of that write. */
  readonly #seenWrites: SeenWrites;
  #announcements: Announcements | null = null;
  #survivors: Survivors | null = null;
  #hasDeparted = false;
  /** Each function checks the condition of one `until`. */
  readonly #waiting = new Set<() => void>();

  constructor(
    options: HandleOptions<RoomConfig> & { readonly app: string },
    private readonly isKeeper = false,
  ) {
    super({ ...options, ...(options.config.voting && ROOM_OPTIONS) });
    this.lineage = new Lineage(options.platform, options.keys.clusterId, () =>
      parseAncestors(this.status?.ancestors),
    );
    this.lastVoters = new LastVoters(options.platform.browserStorage, options.keys.clusterId);
    this.#seenWrites = new SeenWrites(options.platform.browserStorage, options.keys.clusterId, (hint) =>
      this.#sendHint(hint),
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
    // If the cluster has removed this member, a new one replaces it. Calls wait for that instead of failing.
    this.operations.isReplaceable = true;
    this.operations.onLease = (session) => this.#announcements?.setLease(session);
    this.operations.onSeen = (write) => this.#seenWrites.note(write);
  }

  /** True once `depart` has sent the goodbye and terminated the worker. */
  get hasDeparted(): boolean {
    return this.#hasDeparted;
  }

  /** Talks to the other tabs about successors and forks. Null: there are no connections yet. */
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

  protected override shownIndex(): number {
    return this.#progress.shownIndex;
  }

  /** The newest log that this tab knows of. Null: it has a quorum, or has not started. */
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
   * Whether waiting may still bring a leader: some page has not announced itself yet, or has announced a quorum. The
   * status does not report the room's data as missing meanwhile.
   */
  get mayFindLeader(): boolean {
    const isDialling = this.peers().some(({ state }) => state !== 'connected');
    return isDialling || this.awaitsAnnouncement || (this.#announcements?.membersWithQuorum.length ?? 0) > 0;
  }

  /**
   * Says goodbye and ends the worker synchronously, without a hand-over. This frees the member's Web Lock for other
   * tabs. Called before the page is unloaded, frozen or suspended, and on a stand-in whose member another tab waits
   * for. Does nothing without a voting policy (`messages` is null).
   */
  depart(): void {
    if (this.hasDeparted || this.messages === null) return;
    this.#hasDeparted = true;
    this.abortLocks();
    this.mesh?.leaveRoom(); // A frozen page would stay in the signaling room. This also says goodbye through the server.
    void this.#sayGoodbye();
    this.terminate();
  }

  /**
   * Hands over, says goodbye and stops the node, but keeps its worker, so that its state can still be read. A tab
   * that moves to another cluster calls this, and can then check that it leaves no write behind.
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

  /** The cluster to which this tab can move: an open one, or else the successor that it has heard of. */
  get destination(): Successor | null {
    return this.survivors?.forks.otherSide?.cluster ?? this.lineage.successor;
  }

  /**
   * Hands the vote over, says goodbye and ends the worker. `wipe` also deletes the member's copy. Returns why the
   * worker failed to stop or wipe, or null.
   */
  override async end(wipe: boolean, formerMembers?: readonly string[]): Promise<string | null> {
    await this.#handOver('yield');
    await this.#sayGoodbye();
    if (wipe || this.isOutdated || this.status?.removed === true) await this.#retire();
    return super.end(wipe, formerMembers);
  }

  /**
   * Called before this copy is deleted or replaced, and when an outdated or removed run ends. Drops the member's stored
   * lease and noted write, and gives backups time to finish. If calls are in flight, it stops the node, and the tab's
   * next node repeats those that have certainly had no effect.
   */
  async #retire(): Promise<void> {
    if (this.memberId !== null) this.#announcements?.forgetLease(this.memberId);
    this.#seenWrites.close();
    await this.operations.retire();
    await this.within(STOP_MS, this.replica.backupsWritten);
  }

  /** Asks the cluster to remove this member, and ends the run. Deletes the copy only if the removal is confirmed. */
  async leave(): Promise<LeaveResult> {
    // A stopped node gives no result, but it may have stopped because the cluster has removed it.
    const result = (await this.#handOver('leave')) ?? (this.status?.removed === true ? 'removed' : 'failed');
    // Closed tabs still count this member as a voter. So the browser notes the remaining voters before the log is
    // deleted.
    if (result === 'removed' && this.status !== null) this.lastVoters.onLeft(this.status);
    // Also delete the former replicas of a tab that has just rejoined, except those with writes that the room lacks.
    const diverged = [...(this.status?.forkedSiblings ?? []), this.status?.newerSibling];
    const formerMembers = this.options.removedMembers?.filter((member) => !diverged.includes(member));
    await this.end(result === 'removed', formerMembers);
    if (result === 'removed') this.#progress.forget();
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

  /**
   * Passes each change of the run to its helpers. If the history lacks a write that the member has seen, that is a
   * fork.
   */
  protected override onChange(): void {
    if (this.status !== null) this.#announcements?.setStatus(this.status);
    if (this.status !== null && !this.isOutdated) this.#progress.onStatus(this.status);
    if (this.status !== null && this.#seenWrites.onStatus(this.status))
      this.lineage.reportFork('copied-browser');
    this.survivors?.onChange();
    for (const check of this.#waiting) check();
    super.onChange();
  }

  /**
   * Gives up the tab's locks and ephemeral keys, and waits for the cluster to move this member's vote (`yield`) or to
   * remove the member (`leave`). Returns null for `yield`, and if no node could hand anything over.
   */
  async #handOver(intent: 'yield' | 'leave'): Promise<LeaveResult | null> {
    // Read `isRunning` between these two calls, because each makes it false. An outdated node, which cannot write, then
    // skips the handover, and any other node continues.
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
    // Tell the node its member's last applied write, before a leader can connect and overwrite that entry.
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
   * Routes another page's message. `presence` announces an open tab. The types for `survivors` concern successors and
   * forks.
   */
  #onMessage(page: string, message: DepartureMessage): void {
    if (message.type === 'presence') this.#announcements?.onPresence(page, message);
    else if (message.type === 'goodbye') this.#announcements?.onGoodbye(message);
    else this.survivors?.onMessage(page, message);
    this.onChange();
  }
}
