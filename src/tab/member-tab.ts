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

/** Holds the Web Lock that tells a duplicated tab that this page is still running its member (see `openTabLock`). */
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
    // Ignore failures. The lock is only an optimization that lets a duplicate of this tab start faster.
    this.platform.withLock(name, undefined, () => released).catch(() => undefined);
  }
}

/** The options that select a tab's cluster and configure its node. */
export interface TabSetup<C extends NodeConfig, V> {
  readonly platform: Platform;
  readonly config: C;
  readonly codec: Codec<V>;
  /** The app's name, or null for the lab. */
  readonly app: string | null;
  /** The cluster's secret. If null, the tab opens this browser's most recent cluster, or creates one. */
  readonly secret: string | null;
  /** True if this tab creates the cluster identified by `secret`, instead of joining it. */
  readonly bootstrap?: boolean;
  /** A backup to restore into the newly created cluster. */
  readonly from?: Blob | undefined;
  /** Additional fields for the worker's `readBackup`. */
  readonly restoreOptions?: object;
  /** The schemas that validate values, by key prefix. */
  readonly schemas?: Schemas;
  readonly log?: DataLog;
  /**
   * If true, a removed member stays stored until another node has downloaded the data, and a corrupt one is kept and
   * skipped. Otherwise a removed member is wiped at once, and a corrupt one stops the tab.
   */
  readonly keepsRemoved?: boolean;
  /**
   * Wraps the write that adds a joined cluster to the catalog. Nothing awaits that write and a navigation can abort it,
   * so this hook lets the caller track whether it finished.
   */
  readonly trackJoin?: (secret: string, write: Promise<void>) => Promise<void>;
  /** Called when the catalog lists the tab's cluster. */
  readonly onListed?: (keys: ClusterKeys) => void;
  /** Replaces `catalog.list` when the tab looks up the successor of `secret`. */
  readonly listCatalog?: (catalog: Catalog) => Promise<CatalogEntry[]>;
  /** The `tabStorage` key that stores this tab's member id. By default, each opening of a cluster gets its own key. */
  readonly memoryKey?: TabKey;
  /** If true, watches and lock requests stay pending when the node stops, because the user can restart it. */
  readonly outlivesStops?: boolean;
}

/** A `NodeHandle` without its `node` property, whose type depends on the kind of worker. */
type AnyHandle = Omit<NodeHandle, 'node'>;

/** The object that controls a `MemberTab`: an app's cluster object, or the lab's page. */
export interface TabOwner<H extends AnyHandle, C extends NodeConfig> {
  createHandle(options: Omit<HandleOptions<C>, 'network'>): H;
  /** Called once the cluster exists, so that its secret may be shared. */
  onNamed?(secret: string): void;
  /**
   * Called on page lifecycle events. After `restored`, the connections are closed, and another tab may run this member.
   */
  onPageEvent?(event: PageEvent): void;
  /** Describes the cluster's current problem, if any. The description is appended to timeout errors. */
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
  /** Listeners to call when the member or its node changes. They run after the owner's `onChange`. */
  readonly listeners = new Set<() => void>();
  /** The `tabStorage` keys under which this opening stores its member id, by cluster id. */
  readonly #memoryKeys = new Map<string, TabKey>();
  readonly #lock: TabLock;
  #owner: TabOwner<H, C> | null = null;
  #stopListening: (() => void) | null = null;

  /**
   * Chooses a cluster, creates a tab for it, and passes the tab to `start`, which must start it. If the catalog (the
   * browser's list of clusters) records a successor for `setup.secret`, the latest successor is opened instead.
   *
   * Without a secret, `start` runs under the catalog's lock, so that tabs that open at the same time join one cluster
   * instead of each creating its own.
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
    // Mark the cluster as most recently used only if it is already in the catalog. An unknown cluster is added after
    // the tab has joined it, because the invitation may be mistyped or the cluster may no longer exist.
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
        onListed: setup.onListed,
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

  /**
   * Stops the node, ends all watches and lock requests, and releases the reserved `tabStorage` keys. If `end` is given,
   * it is called to stop the node.
   */
  async close(end?: (run: H) => Promise<unknown>): Promise<void> {
    // Release the keys only on the first `close`, because another opening may have reserved them since.
    for (const key of this.#memoryKeys.values())
      if (!this.supervisor.isClosed) this.setup.platform.usedKeys.delete(key);
    // Drop all claims, so that the writes they were delaying are sent while the node is still running.
    this.data.calls.claims.close();
    const closing = this.supervisor.close(end);
    this.data.end(null);
    this.#onChange();
    // Keep listening until the close finishes, so that the page still sends its goodbye if it unloads in the meantime.
    await closing.finally(() => this.#stopListening?.());
  }

  /**
   * Reserves and returns the `tabStorage` key for this opening's member id, which lets a reload run the same member.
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
   * Passes the current node to `data`, and then notifies the owner and the listeners. If the node has stopped and will
   * not restart, also ends all watches and lock requests, unless `outlivesStops` is set.
   */
  #onChange(): void {
    const { run, keys } = this.supervisor;
    const stop = this.#stopFailure();
    const serves = stop === null && run?.servesData === true;
    this.#lock.hold(serves && run.memberId !== null ? openTabLock(keys.clusterId, run.memberId) : null);
    this.data.setNode(serves ? run.operations : null, stop);
    this.data.setUsesFallback(serves && run.status?.usesFallback === true);
    if (stop !== null && this.setup.outlivesStops !== true) this.data.end(this.#errorOf(stop));
    this.#owner?.onChange();
    for (const listener of this.listeners) listener();
  }

  /**
   * Returns the failure with which to reject calls if the tab is closed or its node will not restart. Returns null
   * while a node is running, starting or being replaced.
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
