import type { TabKey } from '../../shared/base/storage-keys.ts';
import { messageOf } from '../../core/common/error-text.ts';
import type { NodeNotice } from '../../node/contract/contract.ts';
import type { BootstrapState } from '../../node/replica/bootstrap-state.ts';
import type { NodeStop, StopView, NodeHandle, RunOptions } from './node-handle.ts';
import type { ClusterKeys } from '../net/secret.ts';
import { ATTEMPTS, HEALTHY_MS, Recovery } from './recovery.ts';
import type { Catalog, Platform } from './platform.ts';

const SKIPPED = 'It is kept, and this tab continues as another member.';
const ALSO_CORRUPT =
  'This browser cannot read the data that it has just stored. Check the device’s disk, or use another browser.';

/** The part of a node's handle that the supervisor uses. */
export type Supervised = Pick<
  NodeHandle,
  'memberId' | 'hasNode' | 'stoppedReason' | 'start' | 'bootstrapState' | 'end'
>;

export interface SupervisorDeps<R extends Supervised> {
  readonly app: string | null;
  readonly platform: Pick<Platform, 'clock' | 'tabStorage' | 'createSecret' | 'deriveKeys'>;
  readonly catalog: Pick<Catalog, 'remember'>;
  /** The `tabStorage` key that stores this tab's member id. */
  readonly memoryKey: TabKey;
  /**
   * If true, a removed member stays stored until another node has downloaded the data, and a corrupt one is kept and
   * skipped. Otherwise a removed member is wiped at once, and a corrupt one stops the tab. Saving a removed member as a
   * rollback instead would lose its invitations, and displace other rollbacks.
   */
  readonly keepsRemoved?: boolean;
  /**
   * Wraps the write that adds a joined cluster to the catalog. Nothing awaits that write and a navigation can abort it,
   * so this hook lets the caller track whether it finished.
   */
  readonly trackJoin?: ((secret: string, write: Promise<void>) => Promise<void>) | undefined;
  /** Called when the catalog lists the cluster. */
  readonly onListed?: ((keys: ClusterKeys) => void) | undefined;
  createRun(options: RunOptions): R;
  /** Called once the cluster exists, so that its secret may be shared. */
  onNamed(secret: string): void;
  onChange(): void;
  onNotice(notice: NodeNotice): void;
}

interface StartAnewHooks<R> {
  /** Called before the former run ends. If it throws, the tab stays in its cluster. */
  readonly leave?: (former: R) => Promise<void>;
  /** Called as soon as the new member is stored. */
  readonly onCreated?: (keys: ClusterKeys) => void;
}

/**
 * Keeps this tab a member of one cluster, across runs: it restarts the member, wipes it, replaces a removed one, and
 * moves to another cluster. These changes run one at a time. A node that has stopped for a transient reason starts
 * again by itself.
 */
export class Supervisor<R extends Supervised> {
  run: R | null = null;
  /** When the newest run began (`clock.now`). */
  startedAt = 0;
  /**
   * True while this tab is creating a cluster that is not in the catalog yet. A tab opened during this time would not
   * find the cluster.
   */
  isCreating = false;
  #remembering: Promise<void> | null = null;
  #rememberedMember: string | null = null;
  #obsolete: R | null = null;
  #removedMembers: readonly string[] = [];
  /** The members whose replicas have proved corrupt, by cluster id. The tab may move to another cluster, and back. */
  readonly #unreadableMembers = new Map<string, readonly string[]>();
  /** The replacement of a member that has proved corrupt, while it is in progress. */
  #skipping: Promise<void> | null = null;
  readonly #recovery: Recovery;
  /**
   * True once the tab's member has started. Earlier failures go to the caller of `start` instead of causing a restart.
   */
  #hasRun = false;
  /**
   * True while `startAnew` starts the new member. A failure to start is then shown as a restart, because the tab
   * returns to its former member.
   */
  #canReturn = false;
  /** The stopped run whose restart attempts have all failed. */
  #givenUp: R | null = null;
  /**
   * True if a node has reported a full disk since the last healthy run. This is remembered because browsers may report
   * later failures without naming the cause.
   */
  #wasDiskFull = false;
  #changing: Promise<void> = Promise.resolve();
  /** How many operations passed to `#change`, such as restarts and moves, are running or queued. */
  #changes = 0;
  isClosed = false;

  /** If `bootstrap` is true, the cluster does not exist yet, and this tab's node creates it. */
  constructor(
    private readonly deps: SupervisorDeps<R>,
    public keys: ClusterKeys,
    private bootstrap: boolean,
    /** The initial state of the cluster that this tab creates. */
    private initialState: RunOptions['initialState'] = null,
  ) {
    this.#recovery = new Recovery(deps.platform.clock);
  }

  /**
   * Starts the node, and resolves once it is running or has failed. A new cluster's secret is shared and added to the
   * catalog only after the node has started, because a tab that opened it earlier would find no member to join.
   */
  async start(): Promise<void> {
    await this.#start(false);
    while (this.#skipping !== null) await this.#skipping;
  }

  /** Starts a run. Resolves with false if the node cannot run. */
  async #start(isSameMember: boolean, onCreated?: (keys: ClusterKeys) => void): Promise<boolean> {
    const { keys, deps } = this;
    const bootstrap = this.bootstrap;
    const { initialState } = this;
    this.isCreating = bootstrap;
    if (!bootstrap) deps.onNamed(keys.secret);
    this.startedAt = this.deps.platform.clock.now();
    const run: R = deps.createRun({
      keys,
      bootstrap,
      initialState,
      isSameMember,
      removedMembers: this.#removedMembers,
      unreadableMembers: this.#unreadableMembers.get(keys.clusterId) ?? [],
      memoryKey: deps.memoryKey,
      preferredMember: deps.platform.tabStorage.getItem(deps.memoryKey),
      onJoined: () => {
        if (run === this.run) this.#onJoined();
      },
      onObsolete: () => this.#replaceObsolete(run),
      onStopped: (stop) => this.#onStopped(run, stop),
    });
    this.run = run;
    deps.onChange();
    const memberId = await run.start();
    deps.onChange();
    if (memberId === null) return false;
    this.#hasRun = true;
    deps.platform.tabStorage.setItem(deps.memoryKey, memberId);
    if (!bootstrap) return true;
    this.bootstrap = false;
    this.initialState = null;
    onCreated?.(keys);
    deps.onNamed(keys.secret);
    await this.#remember().finally(() => (this.isCreating = false));
    return true;
  }

  /** Whether one run is ending and another one is beginning. */
  get isChanging(): boolean {
    return this.#changes > 0;
  }

  /**
   * Restarts the node. With `wipe`, deletes the member's storage first and rejoins as a new member. A wipe does nothing
   * if a previously queued operation replaces the member first, so that the wrong member is never deleted.
   */
  async restart(wipe: boolean): Promise<void> {
    this.#recovery.cancel();
    const meant = this.run;
    await this.#change(async () => {
      if (wipe && this.run !== meant && this.run?.memberId !== meant?.memberId) return;
      if (wipe) await this.#bringBackToWipe();
      const problem = (await this.run?.end(wipe)) ?? null;
      if (wipe && problem === null) this.#forgetMember();
      await this.#start(false);
      if (wipe && problem !== null) throw new Error(`The storage was not wiped: ${problem} Try again.`);
    });
  }

  /** Runs another member in place of a removed one, which stays stored. */
  async rejoin({ memberId }: R): Promise<void> {
    if (memberId !== null) this.#removedMembers = [...this.#removedMembers, memberId];
    await this.#replace(memberId);
  }

  async #replace(memberId: string | null): Promise<void> {
    this.#recovery.cancel();
    await this.#change(async () => {
      if (this.run?.memberId !== memberId) return;
      await this.run.end(false);
      this.#forgetMember();
      await this.#start(false);
    });
  }

  /** Leaves this cluster, and creates another one. */
  async createAnother(): Promise<void> {
    this.#recovery.cancel();
    await this.#change(async () => {
      await this.run?.end(false);
      await this.#create(null);
    });
  }

  /**
   * Leaves this cluster, and creates a new one from `state` or, by default, from this tab's replica. The old member
   * stays stored, and the tab returns to it if the new member cannot start. A concurrent second call waits for the
   * first, and does nothing if the first succeeded.
   */
  async startAnew(
    state: BootstrapState | null = null,
    { leave, onCreated }: StartAnewHooks<R> = {},
  ): Promise<void> {
    this.#recovery.cancel();
    const { keys } = this;
    await this.#change(async () => {
      if (keys !== this.keys) return;
      const former = this.run;
      const initialState = state ?? (await former?.bootstrapState()) ?? null;
      if (former === null || initialState === null)
        throw new Error('This tab holds no data to start from, or its node does not answer.');
      await leave?.(former).catch(async (error: unknown) => {
        await former.end(false);
        await this.#start(false);
        throw error;
      });
      await former.end(false);
      this.#canReturn = true;
      if (await this.#create(initialState, onCreated).finally(() => (this.#canReturn = false))) return;
      const reason = this.run?.stoppedReason ?? 'its node did not start.';
      await this.run?.end(true);
      this.keys = keys;
      this.bootstrap = false;
      this.initialState = null;
      if (former.memberId !== null)
        this.deps.platform.tabStorage.setItem(this.deps.memoryKey, former.memberId);
      await this.#start(false);
      throw new Error(`The new cluster could not be created: ${reason}`);
    });
  }

  /**
   * Leaves this cluster, and runs `member` in the cluster identified by `keys`. The old member stays stored. `leave` is
   * called first to end the current run. If it throws, the tab restarts in the old cluster.
   */
  async moveTo(keys: ClusterKeys, member: string | null, leave: (run: R) => Promise<void>): Promise<void> {
    this.#recovery.cancel();
    await this.#change(async () => {
      const { run, deps } = this;
      try {
        if (run !== null) await leave(run);
        this.keys = keys;
        this.#remembering = null;
        this.#forgetMember();
        if (member !== null) deps.platform.tabStorage.setItem(deps.memoryKey, member);
      } finally {
        await run?.end(false);
        await this.#start(false);
      }
    });
  }

  /** Creates a new cluster. Resolves with false if its first member cannot run. */
  async #create(
    initialState: BootstrapState | null,
    onCreated?: (keys: ClusterKeys) => void,
  ): Promise<boolean> {
    const { platform, app } = this.deps;
    this.keys = await platform.deriveKeys(platform.createSecret(), app);
    this.bootstrap = true;
    this.initialState = initialState;
    this.#remembering = null;
    this.#forgetMember();
    return this.#start(false, onCreated);
  }

  /**
   * Closes the supervisor permanently, and calls `end` to end the run. By default, the member stays stored for the next
   * tab that opens the cluster.
   */
  async close(end = (run: R): Promise<unknown> => run.end(false)): Promise<void> {
    this.#recovery.cancel();
    const ending = this.#change(async () => {
      if (this.run !== null) await end(this.run);
    });
    this.isClosed = true;
    await ending;
  }

  async #change(change: () => Promise<void>): Promise<void> {
    if (this.isClosed) return this.#changing; // a second `close` waits for the first one
    this.#givenUp = null;
    this.#changes += 1;
    const result = this.#changing.then(change).finally(() => {
      this.#changes -= 1;
      this.deps.onChange();
    });
    this.#changing = result.catch(() => undefined); // the caller is told through `result`
    await result;
  }

  /**
   * Restarts the worker if it has ended, because only the worker that runs a member can wipe its storage. Throws if the
   * new worker does not get the same member, which another tab may have taken.
   */
  async #bringBackToWipe(): Promise<void> {
    const former = this.run;
    if (former === null || former.hasNode) return;
    await former.end(false);
    await this.#start(false);
    if (former.memberId === null || this.run?.memberId !== former.memberId)
      throw new Error('The storage was not wiped: this tab no longer runs that member.');
  }

  #forgetMember(): void {
    this.deps.platform.tabStorage.removeItem(this.deps.memoryKey);
    this.#hasRun = false;
  }

  // ── Nodes that have stopped ───────────────────────────────────────────────────────────────────

  /** Retries a node whose restart attempts have all failed. Call this when the tab becomes visible. */
  onSeen(): void {
    if (this.#givenUp === null) return;
    this.#recovery.cancel();
    this.#recover(this.#givenUp);
  }

  #onStopped(run: R, stop: NodeStop): StopView {
    const { reason, canRestart, isResolved, fullDisk, advice } = stop;
    const maySkip = this.deps.keepsRemoved === true && !this.bootstrap && run === this.run && !this.isClosed;
    if (stop.corruptReplica !== undefined && maySkip) return this.#skip(run, stop);
    if (!canRestart || !this.#hasRun || run !== this.run || this.isClosed)
      return {
        reason: [reason, advice.text].join(' ').trim(),
        isRestarting: this.#canReturn && !this.#hasRun,
      };
    if (isResolved) this.#recovery.cancel();
    const ranForMs = this.deps.platform.clock.now() - this.startedAt;
    const isRestarting = this.#recovery.plan(ranForMs, () => this.#recover(run));
    if (!isRestarting) this.#givenUp = run;
    this.#wasDiskFull = fullDisk !== undefined || (this.#wasDiskFull && ranForMs < HEALTHY_MS);
    if (!isRestarting && this.#wasDiskFull && fullDisk !== 'watched')
      this.#recovery.planOnFullDisk(() => this.#recover(run));
    const lastOutlook = this.#wasDiskFull
      ? 'This tab’s node will restart once the disk has space again.'
      : `This tab’s node was restarted ${ATTEMPTS} times, and stopped each time. ${advice.text}`;
    const outlook = isRestarting ? 'This tab’s node will restart automatically.' : lastOutlook;
    const text = `${reason} ${outlook}`;
    this.deps.onNotice({ level: isRestarting ? 'warning' : 'error', text });
    return { reason: text, isRestarting };
  }

  /**
   * Runs another member in place of one whose replica is corrupt. That member never runs with less than it has stored,
   * so it cannot forget a vote. The next page tries it again, in case the error was temporary.
   */
  #skip({ memberId }: R, { reason, corruptReplica }: NodeStop): StopView {
    const { clusterId } = this.keys;
    const skipped = this.#unreadableMembers.get(clusterId) ?? [];
    // Give up if the replacement is corrupt too, because each further attempt would store another replica.
    if (memberId === null || (corruptReplica === 'new' && skipped.length > 0))
      return { reason: `${reason} ${ALSO_CORRUPT}`, isRestarting: false };
    this.#unreadableMembers.set(clusterId, [...skipped, memberId]);
    const text = `${reason} ${SKIPPED}`;
    this.deps.onNotice({ level: 'warning', text });
    const skipping = this.#replace(memberId)
      .catch((error: unknown) => this.deps.onNotice({ level: 'error', text: messageOf(error) }))
      .finally(() => {
        if (this.#skipping === skipping) this.#skipping = null;
      });
    this.#skipping = skipping;
    return { reason: text, isRestarting: true };
  }

  /** Restarts a stopped node with the same member, because that member holds this tab's data. */
  #recover(run: R): void {
    this.#change(async () => {
      if (run !== this.run) return; // another caller has restarted it
      await run.end(false);
      if (await this.#start(true))
        this.deps.onNotice({ level: 'info', text: 'This tab’s node is running again.' });
    }).catch((error: unknown) => this.deps.onNotice({ level: 'error', text: messageOf(error) }));
  }

  /** Rejoins as a new member after the cluster has removed the stored one. */
  #replaceObsolete(run: R): void {
    if (run !== this.run || run === this.#obsolete) return;
    this.#obsolete = run;
    this.deps.onNotice({
      level: 'info',
      text: 'The member stored here was removed earlier; this tab joins as a new one.',
    });
    const replacing = this.deps.keepsRemoved === true ? this.rejoin(run) : this.restart(true);
    replacing.catch((error: unknown) => this.deps.onNotice({ level: 'error', text: messageOf(error) }));
  }

  /** Adds the cluster to the catalog, once for each member. */
  async #remember(): Promise<void> {
    const { keys, deps } = this;
    this.#rememberedMember = this.run?.memberId ?? null;
    await (this.#remembering ??= deps.catalog.remember(keys.secret));
    deps.onListed?.(keys);
  }

  #onJoined(): void {
    // While this tab was frozen, another one may have deleted its member, left, and removed the entry.
    if (this.run?.memberId !== this.#rememberedMember) this.#remembering = null;
    const track = this.isCreating || this.#remembering !== null ? undefined : this.deps.trackJoin;
    const write = this.#remember();
    (track?.(this.keys.secret, write) ?? write).catch((error: unknown) => {
      const text = `This browser could not save the cluster for new tabs: ${messageOf(error)}`;
      this.deps.onNotice({ level: 'warning', text });
    });
  }
}
