import { transfer, type Remote } from 'comlink';
import { NODE_DEFAULTS } from '../../config/node-config.ts';
import { messageOf } from '../../core/error-text.ts';
import { encodeTransaction } from '../../core/kv/instruction.ts';
import type { KeyRange } from '../../core/kv/range.ts';
import type { NodeApi } from '../../node/contract.ts';
import type { Failure } from '../../runtime/results.ts';
import { ClusterError, invalid } from '../cluster-error.ts';
import type { Codec } from './codec.ts';
import { instructionsOf, needsOwner, ownedBy } from './instructions.ts';
import { keyRangeOf } from './key-range.ts';
import { ClusterLocks } from './locks.ts';
import { nullIfGone } from '../supervisor/node-calls.ts';
import type { OperationCalls } from '../supervisor/operation-calls.ts';
import { checkKey } from './text-checks.ts';
import type {
  CallOptions,
  Entry,
  KeyChange,
  PutOptions,
  Range,
  ReadOptions,
  Shared,
  Transaction,
  TransactionResult,
  Watched,
  WatchOptions,
  Written,
} from '../types.ts';
import { Watch, type TextChange } from './watch.ts';

const MAX_TIMEOUT_MS = 3_600_000;

/** One run of this tab's node, as far as keys and locks need it. */
export interface DataRun {
  readonly node: Pick<Remote<NodeApi>, 'lease' | 'lock' | 'locks' | 'watch'>;
  readonly operations: OperationCalls;
}

export interface DataDeps<V> {
  readonly codec: Codec<V>;
  readonly keyBytes: number;
  readonly requestTimeoutMs: number;
  createChannel(): MessageChannel;
  /** Throws where no node runs. */
  run(): DataRun;
  errorOf(failure: Failure): ClusterError;
}

/** The keys and locks of a cluster, asked of this tab's node. They outlive its restarts. */
export class SharedData<V> implements Shared<V> {
  readonly #watches = new Set<Watch>();
  /** The run whose node feeds the watches. */
  #watched: DataRun | null = null;
  readonly locks = new ClusterLocks({
    check: (name) => {
      check(checkKey(name, this.deps.keyBytes));
      this.deps.run();
    },
    ask: (name, wish, port) => {
      // A node that ends says nothing more; the next one is asked again.
      this.deps
        .run()
        .node.lock(name, wish, this.deps.requestTimeoutMs, transfer(port, [port]))
        .catch(nullIfGone);
    },
    createChannel: () => this.deps.createChannel(),
    query: () => this.deps.run().node.locks(),
    errorOf: (failure) => this.deps.errorOf(failure),
  });

  constructor(private readonly deps: DataDeps<V>) {}

  async get(key: string, options?: ReadOptions): Promise<Entry<V> | null> {
    check(checkKey(key, this.deps.keyBytes) ?? checkOptions(options, ['consistency', 'timeoutMs']));
    const [entry] = await this.#read([key], options);
    return entry ?? null;
  }

  async entries(range: Range = {}, options?: ReadOptions): Promise<Entry<V>[]> {
    check(checkOptions(options, ['consistency', 'timeoutMs']));
    return this.#read(keyRangeOf(range), options);
  }

  async #read(of: readonly string[] | KeyRange, options: ReadOptions | undefined): Promise<Entry<V>[]> {
    const consistency = options?.consistency ?? 'linearizable';
    if (!['linearizable', 'local'].includes(consistency))
      throw invalid('consistency: expected "linearizable" or "local"');
    const timeoutMs = this.#timeoutOf(options);
    const result = await this.deps.run().operations.call({ method: 'items', of, consistency }, timeoutMs);
    // A read changes nothing, so there is nothing that may have happened.
    if (result.outcome !== 'ok') throw this.deps.errorOf({ ...result, outcome: 'failed' });
    return result.items.map((item) => ({ ...item, value: this.#decode(item.key, item.value) }));
  }

  async put(key: string, value: V, options?: PutOptions): Promise<Written> {
    check(checkOptions(options, ['ephemeral', 'timeoutMs']));
    const { ephemeral = false, ...rest } = options ?? {};
    const { revision } = await this.transact({ then: [{ put: key, value, ephemeral }] }, rest);
    return { revision };
  }

  async delete(key: string, options?: CallOptions): Promise<Written> {
    const { revision } = await this.transact({ then: [{ delete: key }] }, options);
    return { revision };
  }

  async transact(transaction: Transaction<V>, options?: CallOptions): Promise<TransactionResult> {
    check(checkNames(transaction, ['if', 'then', 'else']) ?? checkOptions(options, ['timeoutMs']));
    const asked = instructionsOf(transaction, this.deps.codec, NODE_DEFAULTS.limits);
    const timeoutMs = this.#timeoutOf(options);
    const { operations } = this.deps.run();
    const command = encodeTransaction(
      needsOwner(asked) ? ownedBy(asked, await this.#owner(timeoutMs)) : asked,
    );
    const result = await operations.call({ method: 'transact', command, session: null }, timeoutMs);
    if (result.outcome === 'ok') return { applied: true, revision: result.index };
    if (result.code === 'assertion' && result.index !== undefined)
      return { applied: false, revision: result.index };
    throw this.deps.errorOf(result);
  }

  /** The session with which this tab's keys go. */
  async #owner(timeoutMs: number): Promise<number> {
    const opened = await this.deps.run().node.lease(timeoutMs);
    // Without it, the transaction was not even sent.
    if (opened.outcome !== 'ok') throw this.deps.errorOf({ ...opened, outcome: 'failed' });
    return opened.session;
  }

  watch(scope: Watched, options?: WatchOptions): AsyncIterableIterator<KeyChange<V>, undefined> {
    const names = ['signal', 'previous', 'onMissed'];
    check(checkNames(scope, ['key', 'prefix', 'from']) ?? checkOptions(options, names));
    const { key, prefix, from } = scope as Partial<Record<'key' | 'prefix', unknown>> & { from?: number };
    if (from !== undefined && !(Number.isSafeInteger(from) && from > 0))
      throw invalid(`from: expected a revision, received ${String(from)}`);
    const signal = options?.signal;
    if (typeof prefix !== 'string') check(checkKey(key, this.deps.keyBytes));
    else if (key !== undefined) throw invalid('watch: expected a key or a prefix, not both');
    this.deps.run();
    const end = (): void => watch.end(null);
    const keys = typeof prefix === 'string' ? { prefix } : { key: String(key) };
    const onEnd = (): void => {
      this.#watches.delete(watch);
      signal?.removeEventListener('abort', end);
    };
    const watch = new Watch({ ...keys, ...(from !== undefined && { from }) }, onEnd, options?.onMissed);
    this.#watches.add(watch);
    signal?.addEventListener('abort', end);
    if (signal?.aborted === true) end();
    else if (this.#watched !== null) this.#feed(watch, this.#watched);
    return decoded(watch, (key, text) => this.#decode(key, text), options?.previous === true);
  }

  /** The node of another run answers from now on. */
  follow(run: DataRun): void {
    if (run === this.#watched) return;
    if (this.#watched !== null) this.locks.onNewNode();
    this.#watched = run;
    for (const watch of this.#watches) this.#feed(watch, run);
  }

  /** The node has stopped, and does not start again by itself. */
  endWatches(error: ClusterError): void {
    for (const watch of this.#watches) watch.end(error);
  }

  close(): void {
    for (const watch of this.#watches) watch.end(null);
    this.locks.close();
  }

  #feed(watch: Watch, run: DataRun): void {
    watch.follow(this.deps.createChannel(), (scope, port, isResumed) => {
      // Without a node there is nothing to tell; the next run takes the watch over.
      run.node.watch(scope, transfer(port, [port]), isResumed).catch(nullIfGone);
    });
  }

  #timeoutOf(options: CallOptions | undefined): number {
    const timeoutMs = options?.timeoutMs ?? this.deps.requestTimeoutMs;
    if (typeof timeoutMs === 'number' && timeoutMs > 0 && timeoutMs <= MAX_TIMEOUT_MS) return timeoutMs;
    throw invalid(`timeoutMs: expected a number above 0, at most ${MAX_TIMEOUT_MS}`);
  }

  #decode(key: string, text: string): V {
    try {
      return this.deps.codec.decode(text);
    } catch (error) {
      const message = `The codec cannot decode the value of the key "${key}": ${messageOf(error)}`;
      throw new ClusterError('undecodable', 'failed', message, { cause: error });
    }
  }
}

function check(problem: string | null): void {
  if (problem !== null) throw invalid(problem);
}

function checkOptions(options: unknown, names: readonly string[]): string | null {
  return options === undefined ? null : checkNames(options, names);
}

/** A misspelt name must not pass for one that was left out. */
function checkNames(given: unknown, names: readonly string[]): string | null {
  if (typeof given !== 'object' || given === null) return `expected an object with ${names.join(', ')}`;
  const stranger = Object.keys(given).find((name) => !names.includes(name));
  return stranger === undefined ? null : `there is no "${stranger}", only ${names.join(', ')}`;
}

function decoded<V>(
  watch: Watch,
  decode: (key: string, text: string) => V,
  hasPrevious: boolean,
): AsyncIterableIterator<KeyChange<V>, undefined> {
  const toChange = ({ key, value, revision, previous }: TextChange): KeyChange<V> => {
    const valueOf = (text: string | null): V | null => (text === null ? null : decode(key, text));
    return { key, value: valueOf(value), revision, ...(hasPrevious && { previous: valueOf(previous) }) };
  };
  return {
    async next() {
      const { done, value } = await watch.next();
      if (done === true) return { done, value: undefined };
      try {
        return { done: false, value: toChange(value) };
      } catch (error) {
        await watch.return();
        throw error;
      }
    },
    async return() {
      await watch.return();
      return { done: true, value: undefined };
    },
    [Symbol.asyncIterator]() {
      return this;
    },
  };
}
