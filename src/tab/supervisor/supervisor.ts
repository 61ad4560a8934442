import type { TabKey } from '../../shared/base/storage-keys.ts';
import { messageOf } from '../../core/common/error-text.ts';
import type { NodeNotice } from '../../node/contract/contract.ts';
import type { BootstrapState } from '../../node/replica/bootstrap-state.ts';
import type { NodeStop, StopView, NodeHandle, RunOptions } from './node-handle.ts';
import type { ClusterKeys } from '../net/secret.ts';
import { ATTEMPTS, HEALTHY_MS, Recovery } from './recovery.ts';
import type { Catalog, Platform } from './platform.ts';

/** The part of a node's handle that the supervisor uses. */
export type Supervised = Pick<
  NodeHandle,
  'memberId' | 'hasNode' | 'stoppedReason' | 'start' | 'bootstrapState' | 'end'
>;

export interface SupervisorDeps<R extends Supervised> {
  readonly app: string | null;
  readonly platform: Pick<Platform, 'clock' | 'tabStorage' | 'createSecret' | 'deriveKeys'>;
  readonly catalog: Pick<Catalog, 'remember'>;
  /** The key of `tabStorage` that names the member of this tab. */
  readonly memoryKey: TabKey;
  /**
   * A removed member stays stored, until a node that has downloaded the data deletes it. Otherwise it is wiped at once.
   */
  readonly keepsRemoved?: boolean;
  /** Wraps the catalog write of a joining tab, which no call waits for and a navigation may abort. */
  readonly trackJoin?: ((secret: string, write: Promise<void>) => Promise<void>) | undefined;
  createRun(options: RunOptions): R;
  /** The cluster exists: others may be told its secret. */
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
  /** This tab is creating a cluster that is not in the catalog yet, so another tab would create a second one. */
  isCreating = false;
  #remembering: Promise<void> | null = null;
  #obsolete: R | null = null;
  #removedMembers: readonly string[] = [];
  readonly #recovery: Recovery;
  /**
   * True once the tab's member has started. Earlier failures go to the caller of `start` instead of causing a restart.
   */
  #hasRun = false;
  /** The tab falls back to its former member if the new one fails to start, so that failure counts as a restart. */
  #canReturn = false;
  /** The stopped run whose restart attempts have all failed. */
  #givenUp: R | null = null;
  /** A node has found the disk full since the last healthy run. Browsers do not name that cause every time. */
  #wasDiskFull = false;
  #changing: Promise<void> = Promise.resolve();
  /** How many changes are in flight or queued. */
  #changes = 0;
  isClosed = false;

  /** `bootstrap`: the cluster does not exist yet, and this tab's node creates it. */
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
   * Resolves once the node runs, or cannot run. A cluster is shared and added to the catalog only after it has been
   * created: a tab that comes back to it earlier would find no other member.
   */
  async start(): Promise<void> {
    await this.#start(false);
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
   * Ends the run and begins another one: as the same member, or with `wipe` as a new one. A wipe is meant for the
   * member that runs at the call. If an earlier change has replaced that member, it does nothing.
   */
  async restart(wipe: boolean): Promise<void> {
    this.#recovery.cancel();
    const meant = this.run;
    await this.#change(async () => {
      if (wipe && this.run !== meant && this.run?.memberId !== meant?.memberId) return;
      if (wipe) await this.#bringBackToWipe();
      const problem = (await this.run?.end(wipe)) ?? null;
      if (wipe && problem === null) this.#forgetMember();
      await this.start();
      if (wipe && problem !== null) throw new Error(`The storage was not wiped: ${problem} Try again.`);
    });
  }

  /** Runs another member in place of a removed one, which stays stored. */
  async rejoin({ memberId }: R): Promise<void> {
    this.#recovery.cancel();
    if (memberId !== null) this.#removedMembers = [...this.#removedMembers, memberId];
    await this.#change(async () => {
      if (this.run?.memberId !== memberId) return;
      await this.run.end(false);
      this.#forgetMember();
      await this.start();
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
   * Leaves this cluster, and creates another one with `state`, or else with the data of this tab's member. The member
   * stays stored. If the new one cannot run, the tab returns to it. A second call for the same cluster waits for the
   * first one.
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
   * Leaves this cluster, and runs `member` of another one. The former member stays stored. `leave` ends its run. If
   * that throws, the tab stays in this cluster.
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
   * Closes permanently. Unless `end` does otherwise, the member stays stored for the next tab that opens the cluster.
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
   * Only a worker can wipe, and only the member that it has claimed. If the member's node is gone, it is started once
   * more for that; another tab may run the member by then.
   */
  async #bringBackToWipe(): Promise<void> {
    const former = this.run;
    if (former === null || former.hasNode) return;
    await former.end(false);
    await this.start();
    if (former.memberId === null || this.run?.memberId !== former.memberId)
      throw new Error('The storage was not wiped: this tab no longer runs that member.');
  }

  #forgetMember(): void {
    this.deps.platform.tabStorage.removeItem(this.deps.memoryKey);
    this.#hasRun = false;
  }

  // ── Nodes that have stopped ───────────────────────────────────────────────────────────────────

  /** The user has come back to this tab. A node whose restarts had all failed gets new attempts. */
  onSeen(): void {
    if (this.#givenUp === null) return;
    this.#recovery.cancel();
    this.#recover(this.#givenUp);
  }

  #onStopped(run: R, { reason, canRestart, isResolved, fullDisk, advice }: NodeStop): StopView {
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

  /** Starts the same member again, and no other: it holds this tab's data. */
  #recover(run: R): void {
    this.#change(async () => {
      if (run !== this.run) return; // another caller has restarted it
      await run.end(false);
      if (await this.#start(true))
        this.deps.onNotice({ level: 'info', text: 'This tab’s node is running again.' });
    }).catch((error: unknown) => this.deps.onNotice({ level: 'error', text: messageOf(error) }));
  }

  /** The cluster has removed the stored member: this tab joins as a new one. */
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

  /** Adds the cluster to the catalog, once for each cluster. */
  async #remember(): Promise<void> {
    await (this.#remembering ??= this.deps.catalog.remember(this.keys.secret));
  }

  #onJoined(): void {
    const track = this.isCreating || this.#remembering !== null ? undefined : this.deps.trackJoin;
    const write = this.#remember();
    (track?.(this.keys.secret, write) ?? write).catch((error: unknown) => {
      const text = `This browser could not save the cluster for new tabs: ${messageOf(error)}`;
      this.deps.onNotice({ level: 'warning', text });
    });
  }
}
