import type { NodeConfig } from '../config/node-config.ts';
import type { NodeNotice } from '../node/contract.ts';
import type { ClusterKeys } from './mesh/secret.ts';
import type { Catalog, Platform } from './platform.ts';
import type { HandleOptions, NodeHandle } from './supervisor/node-handle.ts';
import { Supervisor } from './supervisor/supervisor.ts';

/** Which cluster a page opens, and with what kind of node. */
export interface TabSetup<C extends NodeConfig> {
  readonly platform: Platform;
  readonly config: C;
  /** Null: the lab. */
  readonly app: string | null;
  /** Null: the most recent cluster of this browser, or else a new one. */
  readonly secret: string | null;
  /** The cluster of `secret` does not exist yet, and this tab creates it. */
  readonly bootstrap?: boolean;
  /** The key of `tabStorage` that names the member of this tab. Absent: one for each opening of each cluster. */
  readonly memoryKey?: string;
}

/** A handle whose worker may be of any kind. */
type AnyHandle = Omit<NodeHandle, 'node'>;

/** The user of a tab: the cluster object of an app, or the lab's page. */
export interface TabOwner<H extends AnyHandle, C extends NodeConfig> {
  createHandle(options: Omit<HandleOptions<C>, 'network'>): H;
  /** The cluster exists, so its secret may be shared. */
  onNamed?(secret: string): void;
  /** The page is back from the back/forward cache. Its connections are closed, and another tab may run its member. */
  onRestored?(): void;
  onChange(): void;
  onNotice(notice: NodeNotice): void;
}

/** One opening of a cluster in a page. Apps, the lab and the simulator all open clusters through this class. */
export class ClusterTab<H extends AnyHandle = NodeHandle, C extends NodeConfig = NodeConfig> {
  readonly supervisor: Supervisor<H>;
  readonly #memoryKey: string;
  #owner: TabOwner<H, C> | null = null;
  #stopListening: (() => void) | null = null;

  /** Finds the cluster and calls `start`, which must start the tab. */
  static async open<T, H extends AnyHandle, C extends NodeConfig>(
    setup: TabSetup<C>,
    start: (tab: ClusterTab<H, C>) => Promise<T>,
  ): Promise<T> {
    const { platform, app, secret } = setup;
    const catalog = platform.openCatalog(app);
    const open = async (chosen: string, bootstrap: boolean): Promise<T> =>
      start(new ClusterTab(setup, catalog, await platform.deriveKeys(chosen, app), bootstrap));
    if (secret === null)
      return catalog.withMostRecent((known) => open(known ?? platform.createSecret(), known === null));
    // An unknown invitation may be mistyped, or its cluster may be gone. The browser remembers it once a tab has joined.
    await catalog.rememberKnown(secret);
    return open(secret, setup.bootstrap ?? false);
  }

  private constructor(
    readonly setup: TabSetup<C>,
    catalog: Catalog,
    keys: ClusterKeys,
    bootstrap: boolean,
  ) {
    const { platform, config, app } = setup;
    this.#memoryKey = setup.memoryKey ?? freeKey(platform.usedKeys, keys);
    platform.usedKeys.add(this.#memoryKey);
    const onChange = (): void => this.#onChange();
    const onNotice = (notice: NodeNotice): void => this.#owner?.onNotice(notice);
    this.supervisor = new Supervisor<H>(
      {
        platform,
        app,
        catalog,
        memoryKey: this.#memoryKey,
        createRun: (run) => {
          if (this.#owner === null) throw new Error('The tab was not started.');
          return this.#owner.createHandle({ ...run, platform, config, onChange, onNotice });
        },
        onNamed: (secret) => this.#owner?.onNamed?.(secret),
        onChange,
        onNotice,
      },
      keys,
      bootstrap,
    );
  }

  /** Resolves once the node runs, or cannot run. */
  async start(owner: TabOwner<H, C>): Promise<void> {
    this.#owner = owner;
    await this.supervisor.start();
    this.#stopListening = this.setup.platform.onPageEvent((event) => {
      if (event === 'visible') this.supervisor.onSeen();
      else owner.onRestored?.();
    });
  }

  async close(): Promise<void> {
    this.#stopListening?.();
    if (!this.supervisor.isClosed) this.setup.platform.usedKeys.delete(this.#memoryKey);
    await this.supervisor.close();
  }

  #onChange(): void {
    this.#owner?.onChange();
  }
}

/** A page that opens one cluster several times runs as many members. Each finds its own member again after a reload. */
function freeKey(used: ReadonlySet<string>, { clusterId }: ClusterKeys): string {
  for (let number = 1; ; number += 1) {
    const key = `tabraft/${clusterId}/${number}`;
    if (!used.has(key)) return key;
  }
}
