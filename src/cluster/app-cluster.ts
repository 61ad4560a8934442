import { NODE_DEFAULTS, type NodeConfig } from '../config/node-config.ts';
import { messageOf } from '../core/error-text.ts';
import type { NodeStatus } from '../node/contract.ts';
import type { Failure } from '../runtime/results.ts';
import { ClusterError } from './cluster-error.ts';
import type { Codec } from './data/codec.ts';
import type { NodeHandle } from './supervisor/node-handle.ts';
import type { LockManager } from './data/locks.ts';
import { fragmentOf } from './mesh/fragment.ts';
import type { Supervisor } from './supervisor/supervisor.ts';
import { whyNotStartAnew } from './supervisor/phase.ts';
import { SharedData } from './data/shared-data.ts';
import { CLOSED, clusterStatus, type ClusterStatus } from './status.ts';
import type {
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
} from './types.ts';

export type AppMember = NodeHandle<NodeStatus, NodeConfig>;

const { limits, timing } = NODE_DEFAULTS;
/** A tab that has just started may take so long to find the others. Until then, users need not be told. */
const SETTLING_MS = 3000;

/** `Cluster` on top of this tab's member. */
export class AppCluster<V> extends EventTarget implements Cluster<V> {
  #status: ClusterStatus;
  /** Defined below, where the browser has the symbol. */
  declare [Symbol.asyncDispose]: () => Promise<void>;
  readonly #shared: SharedData<V>;
  /** Looks at the status again once the tab has had time to settle. */
  #settling: ReturnType<typeof setTimeout> | null = null;

  constructor(
    private readonly supervisor: Supervisor<AppMember>,
    codec: Codec<V>,
    /** Ends what `close` must not leave behind. */
    private readonly onClose: () => void,
  ) {
    super();
    this.#shared = new SharedData({
      ...{ codec, keyBytes: limits.keyBytes, requestTimeoutMs: timing.requestTimeoutMs },
      run: () => this.#run(),
      errorOf: (failure) => this.#errorOf(failure),
    });
    this.#status = this.#buildStatus(false);
    this.onChange();
  }

  get invitation(): string {
    return fragmentOf(this.supervisor.keys.secret);
  }

  get status(): ClusterStatus {
    return this.#status;
  }

  get locks(): LockManager {
    return this.#shared.locks;
  }

  async get(key: string, options?: ReadOptions): Promise<Entry<V> | null> {
    return this.#shared.get(key, options);
  }

  async entries(range?: Range, options?: ReadOptions): Promise<Entry<V>[]> {
    return this.#shared.entries(range, options);
  }

  async put(key: string, value: V, options?: PutOptions): Promise<Written> {
    return this.#shared.put(key, value, options);
  }

  async delete(key: string, options?: CallOptions): Promise<Written> {
    return this.#shared.delete(key, options);
  }

  async transact(transaction: Transaction<V>, options?: CallOptions): Promise<TransactionResult> {
    return this.#shared.transact(transaction, options);
  }

  watch(scope: Watched, options?: WatchOptions): AsyncIterableIterator<KeyChange<V>> {
    return this.#shared.watch(scope, options);
  }

  async startAnew(): Promise<void> {
    const { status } = this.#run();
    const refusal = whyNotStartAnew(status);
    if (refusal !== null) throw new ClusterError('invalid', 'failed', refusal);
    try {
      await this.supervisor.startAnew();
    } catch (error) {
      throw new ClusterError('not-running', 'failed', messageOf(error), { cause: error });
    }
  }

  async close(): Promise<void> {
    if (!this.supervisor.isClosed) this.onClose();
    this.#shared.close();
    await this.supervisor.close();
    if (this.#settling !== null) clearTimeout(this.#settling);
    this.#setStatus(CLOSED);
  }

  /** Something of the member has changed. */
  onChange(): void {
    if (this.#status === CLOSED) return;
    const { run } = this.supervisor;
    if (run !== null && run.status !== null) this.#shared.follow(run);
    const reason = run?.stoppedReason ?? null;
    if (reason !== null && run?.isRestarting === false && !this.supervisor.isChanging)
      this.#shared.endWatches(notRunning(reason));
    this.#setStatus(this.#buildStatus(this.#isSettled()));
  }

  /** False for some seconds after a start. The status is looked at again then. */
  #isSettled(): boolean {
    const settledInMs = this.supervisor.startedAt + SETTLING_MS - performance.now();
    if (settledInMs <= 0) return true;
    this.#settling ??= setTimeout(() => {
      this.#settling = null;
      this.onChange();
    }, settledInMs);
    return false;
  }

  #buildStatus(isSettled: boolean): ClusterStatus {
    const { run } = this.supervisor;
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
  #run(): AppMember {
    const { run } = this.supervisor;
    if (this.supervisor.isClosed) throw new ClusterError('closed', 'failed', 'This cluster was closed.');
    if (run === null) throw notRunning('This tab’s node is starting.');
    if (run.stoppedReason !== null) throw notRunning(run.stoppedReason);
    return run;
  }

  /** Also says what keeps the cluster from working. */
  #errorOf({ code, outcome, reason }: Failure): ClusterError {
    if (this.supervisor.isClosed)
      return new ClusterError('closed', outcome, 'The cluster was closed before it answered.');
    const { message } = this.#buildStatus(true);
    const isForWant = ['no-leader', 'timed-out'].includes(code) && message !== null;
    return new ClusterError(code, outcome, isForWant ? `${reason} ${message}` : reason);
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
