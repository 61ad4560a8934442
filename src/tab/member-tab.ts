import { STORAGE_KEYS, type TabKey } from '../shared/base/storage-keys.ts';
import type { NodeConfig } from '../shared/config/node-config.ts';
import type { NodeNotice } from '../node/contract/contract.ts';
import { openTabLock } from '../node/platform/claim.ts';
import type { Failure } from '../shared/base/results.ts';
import type { DataLog } from './data/reads/readable-data.ts';
import type { ClusterKeys } from './net/secret.ts';
import {
  lastSuccessor,
  type Catalog,
  type PageEvent,
  type Platform,
  type UsedKeys,
  type CatalogEntry,
} from './supervisor/platform.ts';
import {
  type HandleOptions,
  type NodeHandle,
  DEFAULT_TIMING,
  type NetworkTiming,
} from './supervisor/node-handle.ts';
import { Supervisor } from './supervisor/supervisor.ts';
import { ClusterError, type ErrorCode } from './api/cluster-error.ts';
import type { Codec } from './api/codec.ts';
import type { Schemas } from './api/schemas.ts';
import { SharedData } from './data/writes/shared-data.ts';
import { Topics } from './supervisor/topics.ts';

/** Holds one Web Lock at a time for the page. See `openTabLock` for its purpose. */
class TabLock {
  #name: string | null = null;
  #release: (() => void) | null = null;

  constructor(private readonly platform: Pick<Platform, 'withLock'>) {}

  /** Replaces the held lock. Null releases it. */
  hold(name: string | null): void {
    if (name === this.#name) return;
    this.#name = name;
    this.#release?.();
    if (name === null) return;
    const released = new Promise<void>((resolve) => (this.#release = resolve));
    // The lock is only a hint. Without it, a duplicate of this tab starts more slowly.
    this.platform.withLock(name, undefined, () => released).catch(() => undefined);
  }
}

/** Which cluster a page opens, and with what kind of node. */
export interface TabSetup<C extends NodeConfig, V> {
  readonly platform: Platform;
  readonly config: C;
  readonly codec: Codec<V>;
  /** The app's name, or null for the lab. */
  readonly app: string | null;
  /** The cluster's secret. If null, the tab opens this browser's most recent cluster, or creates one. */
  readonly secret: string | null;
  /** The cluster of `secret` does not exist yet, and this tab creates it. */
  readonly bootstrap?: boolean;
  /** The backup with which that cluster starts. */
  readonly from?: Blob | undefined;
  /** Additional fields for the worker's `readBackup`. */
  readonly restoreOptions?: object;
  /** Validates values by their keys. */
  readonly schemas?: Schemas;
  readonly log?: DataLog;
  /**
   * If true, a removed member stays stored until another node has downloaded the data. Otherwise it is wiped at once.
   */
  readonly keepsRemoved?: boolean;
  /** Wraps the catalog write of a joining tab, which no call waits for and a navigation may abort. */
  readonly trackJoin?: (secret: string, write: Promise<void>) => Promise<void>;
  /** Replaces `catalog.list` when the tab looks up the successor of `secret`. */
  readonly listCatalog?: (catalog: Catalog) => Promise<CatalogEntry[]>;
  /** The key of `tabStorage` that names the member of this tab. Absent: one for each opening of each cluster. */
  readonly memoryKey?: TabKey;
  /** The user can restart a stopped node, so watches and lock requests wait for that. */
  readonly outlivesStops?: boolean;
}

/** A handle whose worker may be of any kind. */
type AnyHandle = Omit<NodeHandle, 'node'>;

/** The user of a tab: the cluster object of an app, or the lab's page. */
export interface TabOwner<H extends AnyHandle, C extends NodeConfig> {
  createHandle(options: Omit<HandleOptions<C>, 'network'>): H;
  /** Called once the cluster exists, so that its secret may be shared. */
  onNamed?(secret: string): void;
  /**
   * Called on page lifecycle events. After `restored`, the connections are closed, and another tab may run this member.
   */
  onPageEvent?(event: PageEvent): void;
  /** The current problem of the cluster, for the message of a timeout. */
  trouble?(): string | null;
  onChange(): void;
  onNotice(notice: NodeNotice): void;
}

const CLOSED: Failure = { outcome: 'failed', code: 'closed', reason: 'This cluster was closed.' };

/**
 * One opening of a cluster in a page. Apps, the lab and the simulator all open clusters through this class. It connects
 * three parts: `supervisor` starts and replaces the *runs* of the tab's Raft node, `data` sends reads and writes to the
 * current run, and `topics` carries messages from page to page.
 */
export class MemberTab<
  H extends AnyHandle = NodeHandle,
  C extends NodeConfig = NodeConfig,
  V = string,
  S extends TabSetup<C, V> = TabSetup<C, V>,
> {
  readonly supervisor: Supervisor<H>;
  readonly data: SharedData<V>;
  readonly topics: Topics = new Topics(
    () => this.supervisor.run?.mesh ?? null,
    (reason) => this.supervisor.run?.connections.onRejected('control', reason),
  );
  /** Called after each change of the member or its node, once the owner has handled it. */
  readonly listeners = new Set<() => void>();
  /** This opening's key of `tabStorage` for each cluster that it has been in. */
  readonly #memoryKeys = new Map<string, TabKey>();
  readonly #lock: TabLock;
  #owner: TabOwner<H, C> | null = null;
  #stopListening: (() => void) | null = null;

  /**
   * Chooses the cluster with the catalog, the browser's list of its clusters, and calls `start`, which must start the
   * tab. The secret of a cluster that was started anew leads to its latest successor. `start` is a callback because,
   * without a secret, it runs under the catalog's lock. Tabs that open together then end up in one cluster, instead of
   * each creating its own.
   */
  static async open<T, H extends AnyHandle, C extends NodeConfig, V, S extends TabSetup<C, V>>(
    setup: NoInfer<S>,
    start: (tab: MemberTab<H, C, V, S>) => Promise<T>,
  ): Promise<T> {
    const { platform, app, secret } = setup;
    const catalog = platform.openCatalog(app);
    const open = async (chosen: string, bootstrap: boolean): Promise<T> =>
      start(new MemberTab(setup, catalog, await platform.deriveKeys(chosen, app), bootstrap));
    if (secret === null)
      return catalog.withMostRecent((known) => open(known ?? platform.createSecret(), known === null));
    // `rememberKnown` makes the cluster the most recent one, but only if the catalog has it. An unknown invitation may
    // be mistyped, or its cluster may be gone. The browser remembers it once a tab has joined.
    const current = lastSuccessor(await (setup.listCatalog?.(catalog) ?? catalog.list()), secret);
    await catalog.rememberKnown(current);
    return open(current, setup.bootstrap ?? false);
  }

  private constructor(
    readonly setup: S,
    readonly catalog: Catalog,
    keys: ClusterKeys,
    readonly bootstrap: boolean,
  ) {
    const { platform, config, app } = setup;
    const memoryKey = (): TabKey => this.#memoryKey();
    const timing = (): NetworkTiming => this.supervisor.run?.timing ?? DEFAULT_TIMING;
    this.#lock = new TabLock(platform);
    this.data = new SharedData({
      ...setup,
      topics: this.topics,
      roundTripMs: () => timing().roundTripMs,
      electionTimeoutMs: () => timing().electionTimeoutMs,
      errorOf: (failure) => this.#errorOf(failure),
    });
    const onChange = (): void => this.#onChange();
    const onNotice = (notice: NodeNotice): void => this.#owner?.onNotice(notice);
    this.supervisor = new Supervisor<H>(
      {
        platform,
        app,
        catalog,
        keepsRemoved: setup.keepsRemoved ?? false,
        trackJoin: setup.trackJoin,
        // This is a getter because the key changes when the tab moves to another cluster.
        get memoryKey() {
          return memoryKey();
        },
        createRun: (run) => {
          if (this.#owner === null) throw new Error('The tab was not started.');
          return this.#owner.createHandle({
            ...run,
            platform,
            config,
            onChange,
            onNotice,
            onTopic: (page, message) => this.topics.receive(page, message),
            onGreeted: (page) => this.topics.onGreeted(page),
          });
        },
        onNamed: (secret) => this.#owner?.onNamed?.(secret),
        onChange,
        onNotice,
      },
      keys,
      bootstrap,
      setup.from === undefined ? null : { file: setup.from, app: app ?? '', ...setup.restoreOptions },
    );
  }

  /** Starts the node, and then passes the page's events to `owner`. Resolves once the node runs, or cannot run. */
  async start(owner: TabOwner<H, C>): Promise<void> {
    this.#owner = owner;
    await this.supervisor.start();
    this.#stopListening = this.setup.platform.onPageEvent((event) => {
      // The user is back, so a node whose restarts have all failed gets new attempts.
      if (event === 'visible') this.supervisor.onSeen();
      owner.onPageEvent?.(event);
      if (event === 'departing') this.#lock.hold(null);
    });
  }

  /** Ends the run and the tab's use of the data, and frees its memory keys. `end` replaces the usual end of the run. */
  async close(end?: (run: H) => Promise<unknown>): Promise<void> {
    // Only the first call frees the keys. By a second one, another opening may have taken them.
    for (const key of this.#memoryKeys.values())
      if (!this.supervisor.isClosed) this.setup.platform.usedKeys.delete(key);
    // This sends the writes that were held back for other transactions, while the node still runs.
    this.data.calls.claims.close();
    const closing = this.supervisor.close(end);
    this.data.end(null);
    this.#onChange();
    // Keep listening until the close finishes, so that the page still sends its goodbye if it unloads in the meantime.
    await closing.finally(() => this.#stopListening?.());
  }

  /**
   * Reserves and returns the key of `tabStorage` that names this opening's member, so that a reload runs the same
   * member.
   */
  #memoryKey(): TabKey {
    const { platform, memoryKey } = this.setup;
    const { keys } = this.supervisor;
    const key = memoryKey ?? this.#memoryKeys.get(keys.clusterId) ?? unusedMemoryKey(platform.usedKeys, keys);
    this.#memoryKeys.set(keys.clusterId, key);
    if (!this.supervisor.isClosed) platform.usedKeys.add(key);
    return key;
  }

  /**
   * Called after each change of the run, and by `close`. Tells `data` which node serves calls, if any. If none will
   * run, it ends `data`, unless `outlivesStops` is set. It then notifies owner and listeners.
   */
  #onChange(): void {
    const { run, keys } = this.supervisor;
    const stop = this.#stopFailure();
    const serves = stop === null && run?.servesData === true;
    this.#lock.hold(serves && run.memberId !== null ? openTabLock(keys.clusterId, run.memberId) : null);
    this.data.setNode(serves ? run.operations : null, stop);
    if (stop !== null && this.setup.outlivesStops !== true) this.data.end(this.#errorOf(stop));
    this.#owner?.onChange();
    for (const listener of this.listeners) listener();
  }

  /**
   * The failure that calls get if no node will run. Null: a node runs, or is being started or replaced, so calls may
   * wait.
   */
  #stopFailure(): Failure | null {
    const { run, isClosed, isChanging } = this.supervisor;
    if (isClosed) return CLOSED;
    const reason = run?.isRestarting === false && !isChanging ? run.stoppedReason : null;
    return reason === null ? null : { outcome: 'failed', code: 'not-running', reason };
  }

  /** Turns a failed call into the error for its caller. A timeout also names the cluster's current problem. */
  #errorOf({ code, outcome, reason }: Failure): ClusterError {
    if (this.supervisor.isClosed && code !== CLOSED.code)
      return new ClusterError('closed', outcome, 'The cluster was closed before it answered.');
    const trouble = ['no-leader', 'timed-out'].includes(code) ? this.#owner?.trouble?.() : null;
    return new ClusterError(code as ErrorCode, outcome, trouble ? `${reason} ${trouble}` : reason);
  }
}

/**
 * The first numbered key that no other opening in this page uses. A tab that opens one cluster several times runs one
 * member for each opening, and each must find its own member again after a reload.
 */
function unusedMemoryKey(used: UsedKeys, { clusterId }: ClusterKeys): TabKey {
  for (let number = 1; ; number += 1) {
    const key = STORAGE_KEYS.tabMember.key(clusterId, number);
    if (!used.has(key)) return key;
  }
}
