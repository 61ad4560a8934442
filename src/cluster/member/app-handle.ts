import { STORAGE_KEYS, type TabKey } from '../../base/storage-keys.ts';
import type { NodeConfig } from '../../config/node-config.ts';
import { messageOf } from '../../core/common/error-text.ts';
import type { BackupRequest, NodeStatus } from '../../node/contract/contract.ts';
import type { LeaveResult } from '../../runtime/departures/hand-over.ts';
import type { PageMesh } from '../supervisor/platform.ts';
import type { BootstrapState } from '../../node/replica/bootstrap-state.ts';
import { Lineage, type Base, type Successor } from '../successors/lineage.ts';
import { Survivors } from '../successors/survivors.ts';
import { Announcements } from './announcements.ts';
import { LastVoters } from './last-voters.ts';
import { SeenWrites } from './seen-writes.ts';
import { parseDeparture, type DepartureMessage } from '../supervisor/departure-messages.ts';
import { nullIfGone } from '../supervisor/operation-calls.ts';
import { NodeHandle, type HandleOptions, type PageMessages } from '../supervisor/node-handle.ts';
import {
  electionTimeoutOf,
  roundTripOf,
  logEndOf,
  type ReportedLogEnd,
  type LogView,
} from '../supervisor/votes.ts';

/** A node stays this many election timeouts for its hand-over, so a slow network gets more time. */
const HAND_OVER_TIMEOUTS = 2;
/** A hand-over gets at least this many round trips. */
const HAND_OVER_ROUND_TRIPS = 12;
/** `leave` also waits this long for a quorum. */
const QUORUM_MS = 3000;
/** The page gives up on a silent worker this long after the deadline of the hand-over. */
const GRACE_MS = 500;
const STOP_MS = 5000;
/** `fetchCopy` waits at most this long for connections that are being set up. */
const SEARCH_MS = 8000;
/** `fetchCopy` first waits this long, because the signaling server may not have listed the other tabs yet. */
const SETTLING_MS = 1000;
/**
 * How many election timeouts a closing page waits for the others to disconnect. Disconnecting first could lose its
 * goodbye.
 */
const HANG_UP_TIMEOUTS = 0.25;

/**
 * The page's handle on one *run* of an app's member: the life of its Raft node in a worker, from start to end. Tabs
 * close often, so a run *hands over* its vote to another member before it ends. It then sends a *goodbye*, so that the
 * other tabs need not wait for a timeout (docs/decisions/0049).
 *
 * A *copy* is a member's stored data. A *successor* is the cluster that `startAnew` founds, and its *base* describes
 * the copy with which it began. In a *fork*, two versions of a room both have writes of their own. Beside its own run,
 * a tab may have *extra* ones: a *stand-in* runs a closed tab's member, and a recovery call runs a member of another
 * cluster.
 */
export class AppHandle extends NodeHandle {
  /** `depart` has said goodbye and has ended the worker. */
  hasDeparted = false;
  /** Talks to the other tabs about successors and forks. Null: there are no connections yet. */
  survivors: Survivors | null = null;
  /** What this browser knows of the cluster's predecessor, successor and forks. */
  readonly lineage: Lineage;
  readonly lastVoters: LastVoters;
  /**
   * Where the tab stores `shownIndex`, the log index up to which it has shown data. Local reads of a later run wait for
   * that index. Null: this is an extra run beside the tab's own.
   */
  readonly #shownIndexKey: TabKey | null;
  /** Notes each member's last applied write in the browser, so that a later node detects the loss of that write. */
  readonly #seenWrites: SeenWrites;
  #announcements: Announcements | null = null;
  /** Resolves once the worker has written all backups that were requested so far. */
  #backups: Promise<void> = Promise.resolve();
  /** Each function checks the condition of one `until`. */
  readonly #waiting = new Set<() => void>();

  constructor(
    options: HandleOptions<NodeConfig>,
    private readonly isKeeper = false,
  ) {
    super(options);
    this.lineage = new Lineage(options.platform, options.keys.clusterId);
    this.lastVoters = new LastVoters(options.platform.browserStorage, options.keys.clusterId);
    this.#seenWrites = new SeenWrites(options.platform.browserStorage, options.keys.clusterId, (hint) =>
      this.command(hint),
    );
    this.#shownIndexKey =
      options.memoryKey === undefined ? null : STORAGE_KEYS.shownIndex.key(options.memoryKey);
    if (this.#shownIndexKey !== null)
      this.shownIndex = Number(options.platform.tabStorage.getItem(this.#shownIndexKey)) || 0;
    // `leaderKey` names the member that new tabs prefer. It is set only once a member of this browser has had data.
    const hasData =
      options.platform.browserStorage.getItem(STORAGE_KEYS.preferredMember.key(options.keys.clusterId)) !==
      null;
    // If the browser has had data of this cluster or of its predecessor, local reads must not show a new, empty copy.
    // So they wait at least for index 1.
    if (hasData || this.lineage.predecessor !== null) this.shownIndex ||= 1;
    // Without a voting policy, members are treated as servers: they hand nothing over, and say no goodbye.
    if (options.config.voting !== undefined) this.messages = this.#createMessages();
    // If the cluster has removed this member, a new one replaces it. Calls wait for that instead of failing.
    this.operations.isReplaceable = true;
    this.operations.onLease = (session) => this.#announcements?.setLease(session);
    this.operations.onSeen = (write) => this.#seenWrites.note(write);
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
   * Whether waiting may still bring a leader: some page has not been heard yet, or has announced a quorum. The status
   * does not report the room's data as missing meanwhile.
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
    this.hasDeparted = true;
    this.abortLocks();
    this.mesh?.leaveRoom(); // A frozen page would stay in the signaling room. This also says goodbye through the server.
    void this.#sayGoodbye();
    this.terminate();
  }

  /**
   * Hands over, says goodbye and stops the node, but keeps its worker, so that its state can still be read. Returns the
   * end of its log. A tab that moves to another cluster calls this, and can then check that it leaves no write behind.
   */
  async stopNode(): Promise<ReportedLogEnd> {
    await this.#handOver('yield');
    await this.#sayGoodbye();
    await this.within(STOP_MS, this.node.stop().catch(nullIfGone));
    const report = await this.within(STOP_MS, this.node.report().catch(nullIfGone));
    return logEndOf(report?.status ?? this.status);
  }

  /** Whether the node has abandoned its copy in favour of a conflicting history. It then neither votes nor writes. */
  get isOutdated(): boolean {
    return this.status?.copies?.isOutdated === true;
  }

  /** The pages with the copies that can replace this one, best first. In a fork, those of the other side. */
  get forkedPages(): string[] {
    return this.pagesOf(this.status?.copies?.sources ?? []);
  }

  /** The page with the best copy to replace this one. Null: there is none. */
  get sourcePage(): string | null {
    return this.forkedPages[0] ?? null;
  }

  /** The cluster to which this tab can move: an open one, or else the successor that it has heard of. */
  get destination(): Successor | null {
    return this.survivors?.forks.otherSide?.cluster ?? this.lineage.successor;
  }

  /**
   * Whether `state` has the same keys as a successor's base. If so, the tab loses no write by joining, even with a
   * longer log: the further entries concern only elections, members, locks and ephemeral keys.
   */
  async hasKeysOf(base: Base, state: BootstrapState | null): Promise<boolean> {
    return state !== null && (await this.node.checksumOf(state)) === base.checksum;
  }

  /**
   * Called once `isOutdated` is true. Fetches the log of the copy that replaces this one. Null: no tab has sent it. The
   * node must first meet all open tabs, because one of them may have a newer copy, or run this very member.
   */
  async fetchCopy(): Promise<Uint8Array | null> {
    // A page is *apart* once the two nodes have compared their copies, and exchange no Raft messages.
    const hasMetAll = (): boolean =>
      this.sourcePage !== null && this.peers().every(({ page }) => this.isApart(page));
    await this.until(() => !this.isRunning, SETTLING_MS);
    await this.until(() => !this.isRunning || hasMetAll(), SEARCH_MS);
    const { sourcePage, survivors } = this;
    if (sourcePage === null || survivors === null) return null;
    // `true` requests all that the source stores, with its log, instead of only its state.
    const state = await survivors.transfer.fetch(sourcePage, true).catch((error: unknown) => {
      // The source may have given its own copy up meanwhile. The next run compares again.
      const text = `This tab could not fetch the copy of another tab: ${messageOf(error)}`;
      if (this.isRunning) this.options.onNotice({ level: 'warning', text });
      return null;
    });
    return state?.data ?? null;
  }

  /**
   * Stops the node, stores the result of `fetchCopy` for `newMember`, and deletes this member. If the cluster needs
   * this member's vote, it gets the fetched copy instead of being deleted. `newMember` is null for the member of a
   * closed tab.
   */
  async adoptCopy(copy: Uint8Array, newMember: string | null): Promise<void> {
    const { platform, keys } = this.options;
    this.abortLocks();
    await this.#retire();
    await this.node.adoptCopy(copy, newMember);
    const { isForked, record } = this.lineage;
    // The copies of this browser's closed members may have been replaced too, so their noted writes no longer count.
    if (isForked) this.#seenWrites.forgetClosed();
    // Taking the other copy ends a fork within one cluster, but none between two. `unknown`: another release reported
    // it.
    if (isForked && ['copied-browser', 'unknown'].includes(record.kind)) this.lineage.endFork();
    // New tabs should prefer the new member. The index that this tab has shown belongs to the abandoned history.
    if (newMember !== null)
      platform.browserStorage.setItem(STORAGE_KEYS.preferredMember.key(keys.clusterId), newMember);
    if (this.#shownIndexKey !== null) platform.tabStorage.removeItem(this.#shownIndexKey);
  }

  /**
   * Estimates the base of a successor whose founder has not announced it. This run is a member of that successor. A
   * joining tab compares its old copy with the result, so that it loses no write. The checksum is that of the present
   * keys, and -1 matches no copy. `origin` is the end of the log with which the successor began, if the node still
   * knows it.
   */
  async guessBase(): Promise<Base> {
    const state = await this.bootstrapState();
    const checksum = state === null ? -1 : await this.node.checksumOf(state);
    return { lastTerm: 0, lastIndex: 0, ...this.status?.voting?.origin, checksum };
  }

  /**
   * Lets the worker write a backup file from a state that the node has captured, for `export`. Null: the worker has
   * ended.
   */
  backup(request: BackupRequest): Promise<Blob | null> {
    const file = this.node.backup(request).catch(nullIfGone);
    this.#backups = Promise.allSettled([this.#backups, file]).then(() => undefined);
    return file;
  }

  /**
   * Hands the vote over, says goodbye and ends the worker. `wipe` also deletes the member's copy. Returns why the
   * worker failed to stop or wipe, or null.
   */
  override async end(wipe: boolean): Promise<string | null> {
    await this.#handOver('yield');
    await this.#sayGoodbye();
    if (wipe || this.isOutdated) await this.#retire();
    return super.end(wipe);
  }

  /**
   * Called before this copy is deleted or replaced, and when an outdated run ends. Drops the member's stored lease and
   * noted write, and gives backups time to finish. If calls are in flight, it stops the node, and the tab's next node
   * repeats those that have certainly had no effect.
   */
  async #retire(): Promise<void> {
    if (this.memberId !== null) this.#announcements?.forgetLease(this.memberId);
    this.#seenWrites.close();
    await this.operations.retire();
    await this.within(STOP_MS, this.#backups);
  }

  /** Asks the cluster to remove this member, and ends the run. Deletes the copy only if the removal is confirmed. */
  async leave(): Promise<LeaveResult> {
    // A stopped node gives no result, but it may have stopped because the cluster has removed it.
    const result = (await this.#handOver('leave')) ?? (this.status?.removed === true ? 'removed' : 'failed');
    // Closed tabs still count this member as a voter. So the browser notes the remaining voters before the log is
    // deleted.
    if (result === 'removed' && this.status !== null) this.lastVoters.onLeft(this.status);
    await this.end(result === 'removed');
    if (result === 'removed' && this.#shownIndexKey !== null)
      this.options.platform.tabStorage.removeItem(this.#shownIndexKey);
    return result;
  }

  /**
   * Waits until the condition holds or the time is up, and resolves with whether it holds. Each change of the run
   * checks it.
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
    if (this.status !== null && !this.isOutdated) this.#rememberProgress(this.status);
    if (this.status !== null && this.#seenWrites.onStatus(this.status))
      this.lineage.reportFork('copied-browser');
    this.survivors?.onChange();
    for (const check of this.#waiting) check();
    super.onChange();
  }

  /**
   * Acts when the tab's own node has stored a higher commit index, which it does when idle (`idleIndex`). Notes that
   * index, so that the tab's next run shows no older data. Also makes this member the one that a new tab of this
   * browser prefers (`leaderKey`), unless the preferred one is known to be running.
   */
  #rememberProgress({ memberId, voting }: NodeStatus): void {
    const { platform, keys } = this.options;
    if (this.#shownIndexKey === null || voting === undefined || voting.idleIndex <= this.shownIndex) return;
    this.shownIndex = voting.idleIndex;
    platform.tabStorage.setItem(this.#shownIndexKey, String(this.shownIndex));
    const preferred = platform.browserStorage.getItem(STORAGE_KEYS.preferredMember.key(keys.clusterId)) ?? '';
    const { stored = [], closed = [] } = voting.siblings ?? {};
    if (!stored.includes(preferred) || closed.includes(preferred))
      platform.browserStorage.setItem(STORAGE_KEYS.preferredMember.key(keys.clusterId), memberId);
  }

  /**
   * Gives up the tab's locks and ephemeral keys, and waits for the cluster to move this member's vote (`yield`) or to
   * remove the member (`leave`). Returns null for `yield`, and if no node could hand anything over.
   */
  async #handOver(intent: 'yield' | 'leave'): Promise<LeaveResult | null> {
    // `abortLocks` makes `isRunning` false, so an outdated node, which cannot write, skips the rest. `giveUpLease`
    // makes it false too, so it is read before.
    if (this.isOutdated) this.abortLocks();
    const { isRunning } = this;
    await this.giveUpLease();
    if (!isRunning || this.#announcements === null) return null;
    this.#announcements.setIntent(intent);
    const { clock } = this.options.platform;
    const startedAt = clock.now();
    let result: LeaveResult | null = null;
    // The limit may grow meanwhile. A learner measures its round trips to the voters only once it has a vote itself.
    for (let limitMs = 0; limitMs < this.#handOverMs(intent);) {
      limitMs = this.#handOverMs(intent);
      const timeoutMs = Math.max(0, startedAt + limitMs - clock.now());
      const handOver = this.node.handOver(intent, timeoutMs).catch(nullIfGone);
      const attempt = await this.within(timeoutMs + GRACE_MS, handOver);
      // The worker is silent or gone, and may have requested the removal.
      if (attempt === null && intent === 'leave') return 'unknown';
      // An earlier request for the removal may still be committed.
      if (result !== 'unknown' || attempt !== 'failed') result = attempt;
      // Only an attempt that has timed out is repeated. `alone`: this is the last member, so it stays in the cluster.
      if (clock.now() < startedAt + limitMs || result === 'removed' || result === 'alone') break;
    }
    return result;
  }

  /** The time limit of a hand-over, from the round trips measured so far. */
  #handOverMs(intent: 'yield' | 'leave'): number {
    // The last voter to leave must wait for learners. `roundTripOf` covers only a majority, so each peer link counts
    // here.
    const links = intent === 'leave' ? (this.status?.links ?? []) : [];
    const roundTripMs = Math.max(roundTripOf(this.status), ...links.map((link) => link.roundTripMs ?? 0));
    return (
      Math.max(HAND_OVER_TIMEOUTS * electionTimeoutOf(this.status), HAND_OVER_ROUND_TRIPS * roundTripMs) +
      (intent === 'leave' ? QUORUM_MS : 0)
    );
  }

  /** Sends the goodbye at once. Closes the connections when its receivers have disconnected, or after a short wait. */
  async #sayGoodbye(): Promise<void> {
    const told = this.mesh === null ? [] : (this.#announcements?.sayGoodbye() ?? []);
    await this.until(
      () => this.mesh?.connectedPages().some((page) => told.includes(page)) !== true,
      HANG_UP_TIMEOUTS * electionTimeoutOf(this.status),
    );
    this.closeMesh();
  }

  /** The handlers through which `NodeHandle` reports connections and the messages of other pages. */
  #createMessages(): PageMessages {
    // The other page's greeting may come before this side of the connection is open. Only the later event can send.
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
        if (message === 'damaged') this.onRejected('control', `a control message of ${page} does not parse`);
        else if (message !== 'unknown') this.#onMessage(page, message);
        return message !== 'unknown';
      },
      onClose: () => undefined,
    };
  }

  /** Creates the helpers that talk to other pages, once the run has its member and its mesh of connections. */
  #onOpen(mesh: PageMesh, member: string): void {
    const { platform, keys, memoryKey } = this.options;
    // This tells the node its member's noted write, before a leader can reach the node and overwrite that entry.
    this.#seenWrites.open(member);
    this.#announcements = new Announcements(
      {
        platform,
        mesh,
        clusterId: keys.clusterId,
        member,
        isKeeper: this.isKeeper,
        lastVoters: this.lastVoters,
        isApart: (page) => this.isApart(page),
        hint: (hint) => this.command(hint),
      },
      // A run beside the tab's own may end at any moment, so it wants no vote.
      memoryKey === undefined ? 'yield' : 'stay',
    );
    this.survivors = new Survivors({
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
