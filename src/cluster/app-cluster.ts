import type { NodeConfig } from '../config/node-config.ts';
import { messageOf } from '../core/error-text.ts';
import type { NodeNotice } from '../node/contract.ts';
import { ClusterError } from './cluster-error.ts';
import { NodeHandle, type NetworkOptions } from './supervisor/node-handle.ts';
import type {
  LockManager,
  CallOptions,
  Cluster,
  Entry,
  KeyChange,
  PutOptions,
  Range,
  ReadOptions,
  Transaction,
  TransactionResult,
  Watched,
  WatchOptions,
  Written,
  WatchBatch,
} from './types.ts';
import { fragmentOf } from './mesh/fragment.ts';
import { whyNotStartAnew } from './supervisor/phase.ts';
import { CLOSED, clusterStatus, type ClusterStatus } from './status.ts';
import { ClusterTab, type TabSetup } from './cluster-tab.ts';

export interface AppSetup<V> extends TabSetup<NodeConfig, V> {
  readonly network: NetworkOptions;
  readonly onNotice: (notice: NodeNotice) => void;
}

/** A tab that has just started may take so long to find the others. Until then, users need not be told. */
const SETTLING_MS = 3000;

/** `Cluster` on top of this tab's member. */
export class AppCluster<V> extends EventTarget implements Cluster<V> {
  #status: ClusterStatus;
  /** Defined below, where the browser has the symbol. */
  declare [Symbol.asyncDispose]: () => Promise<void>;
  /** Looks at the status again once the tab has had time to settle. */
  #settling: (() => void) | null = null;
  readonly #tab: ClusterTab<NodeHandle, NodeConfig, V>;

  /** Resolves once this tab's node runs, whether or not another tab can be reached. */
  static async open<V>(setup: AppSetup<V>): Promise<Cluster<V>> {
    try {
      return await ClusterTab.open(setup, (tab: ClusterTab<NodeHandle, NodeConfig, V>) =>
        new AppCluster(tab).#start(setup),
      );
    } catch (error) {
      if (error instanceof ClusterError) throw error;
      const message = `The cluster cannot be opened: ${messageOf(error)}`;
      throw new ClusterError('not-running', 'failed', message, { cause: error });
    }
  }

  private constructor(tab: ClusterTab<NodeHandle, NodeConfig, V>) {
    super();
    this.#tab = tab;
    this.#status = this.#buildStatus(false);
  }

  async #start({ network, onNotice }: AppSetup<V>): Promise<this> {
    const { supervisor } = this.#tab;
    try {
      await this.#tab.start({
        createHandle: (options) => new NodeHandle({ ...options, network }),
        onRestored: () => {
          supervisor
            .restart(false)
            .catch((error: unknown) => onNotice({ level: 'error', text: messageOf(error) }));
        },
        trouble: () => this.#buildStatus(true).message,
        onChange: () => this.#onChange(),
        onNotice,
      });
      const reason = supervisor.run?.stoppedReason ?? null;
      // A member that was removed earlier is being replaced.
      if (reason !== null && !supervisor.isChanging) throw notRunning(reason);
      // The node's first report may still be in flight. Without it, the status would name no members.
      if (supervisor.run?.status === null) await supervisor.run.refresh();
      return this;
    } catch (error) {
      await this.close();
      throw error;
    }
  }

  get invitation(): string {
    return fragmentOf(this.#tab.supervisor.keys.secret);
  }

  get status(): ClusterStatus {
    return this.#status;
  }

  get locks(): LockManager {
    return this.#tab.data.locks;
  }

  async get(key: string, options?: ReadOptions): Promise<Entry<V> | null> {
    return this.#tab.data.get(key, options);
  }

  async entries(range?: Range, options?: ReadOptions): Promise<Entry<V>[]> {
    return this.#tab.data.entries(range, options);
  }

  async put(key: string, value: V, options?: PutOptions): Promise<Written> {
    return this.#tab.data.put(key, value, options);
  }

  async delete(key: string, options?: CallOptions): Promise<Written> {
    return this.#tab.data.delete(key, options);
  }

  async transact(transaction: Transaction<V>, options?: CallOptions): Promise<TransactionResult> {
    return this.#tab.data.transact(transaction, options);
  }

  watch(
    scope: Watched,
    options: WatchOptions & { readonly batch: true },
  ): AsyncIterableIterator<WatchBatch<V>>;
  watch(scope: Watched, options?: WatchOptions): AsyncIterableIterator<KeyChange<V>>;
  watch(scope: Watched, options?: WatchOptions): AsyncIterableIterator<unknown> {
    return this.#tab.data.watch(scope, options);
  }

  async startAnew(): Promise<void> {
    const { status } = this.#run();
    const refusal = whyNotStartAnew(status);
    if (refusal !== null) throw new ClusterError('invalid', 'failed', refusal);
    try {
      await this.#tab.supervisor.startAnew();
    } catch (error) {
      throw new ClusterError('not-running', 'failed', messageOf(error), { cause: error });
    }
  }

  async close(): Promise<void> {
    await this.#tab.close();
    this.#settling?.();
    this.#setStatus(CLOSED);
  }

  /** Something of the member has changed. */
  #onChange(): void {
    if (this.#status === CLOSED) return;
    this.#setStatus(this.#buildStatus(this.#isSettled()));
  }

  /** False for some seconds after a start. The status is looked at again then. */
  #isSettled(): boolean {
    const { clock } = this.#tab.setup.platform;
    const settledInMs = this.#tab.supervisor.startedAt + SETTLING_MS - clock.now();
    if (settledInMs <= 0) return true;
    this.#settling ??= clock.after(settledInMs, () => {
      this.#settling = null;
      this.#onChange();
    });
    return false;
  }

  #buildStatus(isSettled: boolean): ClusterStatus {
    const { run } = this.#tab.supervisor;
    return clusterStatus({
      isSettled,
      status: run?.status ?? null,
      stoppedReason: run?.stoppedReason ?? null,
      isRestarting: run?.isRestarting ?? false,
      signaling: run?.signaling ?? { state: 'connecting', detail: null },
      isLinked: run?.peers().some(({ state }) => state === 'connected') ?? false,
    });
  }

  #setStatus(status: ClusterStatus): void {
    if (JSON.stringify(status) === JSON.stringify(this.#status)) return;
    this.#status = status;
    this.dispatchEvent(new Event('change'));
  }

  /** Throws where no node runs. */
  #run(): NodeHandle {
    const { run } = this.#tab.supervisor;
    if (this.#tab.supervisor.isClosed) throw new ClusterError('closed', 'failed', 'This cluster was closed.');
    if (run === null) throw notRunning('This tab’s node is starting.');
    if (run.stoppedReason !== null) throw notRunning(run.stoppedReason);
    return run;
  }
}

// `await using` looks for this method. Older browsers do not have the symbol.
if (typeof Symbol.asyncDispose === 'symbol') {
  Object.defineProperty(AppCluster.prototype, Symbol.asyncDispose, {
    configurable: true,
    writable: true,
    value(this: AppCluster<unknown>): Promise<void> {
      return this.close();
    },
  });
}

function notRunning(reason: string): ClusterError {
  return new ClusterError('not-running', 'failed', reason);
}
