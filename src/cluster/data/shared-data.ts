import type { NodeConfig } from '../../config/node-config.ts';
import { messageOf } from '../../core/error-text.ts';
import type { Instruction } from '../../core/kv/instruction.ts';
import type { KeyRange } from '../../core/kv/range.ts';
import type { WatchScope } from '../../node/contract.ts';
import type { ItemView } from '../../node/item-view.ts';
import type { Failure, WriteResult } from '../../runtime/results.ts';
import { ClusterError, invalid } from '../cluster-error.ts';
import type { Codec } from './codec.ts';
import { instructionsOf, instructionsOfChange } from './instructions.ts';
import { keyRangeOf } from './key-range.ts';
import { ClusterLocks } from './locks.ts';
import { WORKER_GRACE_MS, type OperationCalls } from '../supervisor/operation-calls.ts';
import { checkKey } from '../../runtime/text-checks.ts';
import type {
  CallOptions,
  Change,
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
  WatchBatch,
} from '../types.ts';
import { validate, type Schemas, type Writable } from './schemas.ts';
import { Watch, type Unpack } from './watch.ts';
import { checkNames } from '../../config/option-names.ts';
import type { StoredChange } from '../../core/kv/history.ts';
import type { Log } from '../logger.ts';
import type { Platform } from '../platform.ts';
import { consistencyOf, timeoutOf } from './call-options.ts';
import type { Topics } from '../topics.ts';
import { DataCalls, type Place } from './data-calls.ts';
import { asBatches, asChanges, reportingGaps } from './watch-formats.ts';

/** A node that has responded to a write has applied it. A view lags behind only if that node has ended or hung since. */
const SHOWN_WITHIN_MS = 5000;

export interface DataDeps<V> {
  readonly codec: Codec<V>;
  readonly schemas?: Schemas;
  readonly log?: Log;
  readonly config: NodeConfig;
  /** Absent: the page has no connections of its own. */
  readonly topics?: Topics;
  readonly platform: Pick<Platform, 'clock' | 'createChannel'>;
  readonly errorOf: (failure: Failure) => ClusterError;
}

/** The keys and locks of a cluster, as this tab's node serves them. They outlive its restarts. */
export class SharedData<V> implements Shared<V> {
  readonly calls: DataCalls;
  readonly locks: ClusterLocks;
  /** Each is given the keys or prefixes of a write. It returns what the write must wait for, so that a view shows it. */
  readonly views = new Set<
    (keys: readonly string[], revision: number, withinMs: number) => Promise<void> | null
  >();
  readonly #watches = new Set<Watch<unknown>>();

  constructor(readonly deps: DataDeps<V>) {
    const {
      platform: { clock },
      config,
      errorOf,
    } = deps;
    this.calls = new DataCalls(clock, config, deps.topics);
    this.locks = new ClusterLocks({
      clock,
      calls: this.calls,
      timeoutMs: config.timing.requestTimeoutMs,
      errorOf,
    });
  }

  async get(key: string, options?: ReadOptions): Promise<Entry<V> | null> {
    check(
      checkKey(key, this.deps.config.limits.keyBytes) ?? checkOptions(options, ['consistency', 'timeoutMs']),
    );
    const [entry] = await this.#read([key], options);
    return entry ?? null;
  }

  async entries(range: Range = {}, options?: ReadOptions): Promise<Entry<V>[]> {
    check(checkOptions(options, ['consistency', 'timeoutMs']));
    return this.#read(keyRangeOf(range), options);
  }

  /** Reads several keys at one revision, without decoding them. */
  async items(
    of: readonly string[] | KeyRange,
    options: ReadOptions | undefined,
    place: Place = options?.consistency === 'local' ? 'first' : 'last',
  ): Promise<readonly ItemView[]> {
    const call = { method: 'items', of, consistency: consistencyOf(options) } as const;
    const result = await this.calls.call(call, timeoutOf(options, this.deps.config), place);
    // A read changes nothing, so there is nothing that may have happened.
    if (result.outcome !== 'ok') throw this.deps.errorOf({ ...result, outcome: 'failed' });
    return result.items;
  }

  async #read(of: readonly string[] | KeyRange, options: ReadOptions | undefined): Promise<Entry<V>[]> {
    return (await this.items(of, options)).map((item) => ({
      ...item,
      value: this.decode(item.key, item.value),
    }));
  }

  async put(key: string, value: Writable<V>, options?: PutOptions): Promise<Written> {
    check(checkOptions(options, ['ephemeral', 'timeoutMs']));
    const { codec, config, schemas } = this.deps;
    const change = { put: key, value: value as V, ephemeral: options?.ephemeral };
    const instructions = instructionsOfChange(change as Change<V>, codec, config.limits, schemas);
    const timeoutMs = timeoutOf(options, config);
    const deadline = this.deps.platform.clock.now() + timeoutMs;
    const result = await this.calls.write(instructions, timeoutMs);
    if (this.views.size > 0) await this.#untilShown(instructions, result, deadline);
    if (result.outcome === 'ok') return { revision: result.index };
    throw this.deps.errorOf(result);
  }

  async delete(key: string | { readonly prefix: string }, options?: CallOptions): Promise<Written> {
    const isKey = typeof key !== 'object' || (key as unknown) === null;
    if (!isKey) check(checkNames(key, ['prefix']));
    const change = isKey ? { delete: key as string } : { deletePrefix: key.prefix };
    const { revision } = await this.transact({ then: [change] }, options);
    return { revision };
  }

  async transact(transaction: Transaction<Writable<V>>, options?: CallOptions): Promise<TransactionResult> {
    check(checkNames(transaction, ['if', 'then', 'else']) ?? checkOptions(options, ['timeoutMs']));
    const { codec, config, schemas } = this.deps;
    const instructions = instructionsOf(transaction as Transaction<V>, codec, config.limits, schemas);
    return this.commit(instructions, timeoutOf(options, config));
  }

  /** Like `transact`, for instructions that are known to be valid. */
  async commit(
    instructions: readonly Instruction[],
    timeoutMs: number,
    place?: Place,
  ): Promise<TransactionResult> {
    const deadline = this.deps.platform.clock.now() + timeoutMs;
    const result = await this.calls.write(instructions, timeoutMs, null, place);
    if (this.views.size > 0) await this.#untilShown(instructions, result, deadline);
    if (result.outcome === 'ok') return { applied: true, revision: result.index };
    if (result.code === 'assertion' && result.index !== undefined)
      return { applied: false, revision: result.index };
    throw this.deps.errorOf(result);
  }

  async #untilShown(
    instructions: readonly Instruction[],
    { index }: WriteResult,
    deadline: number,
  ): Promise<void> {
    if (index === undefined) return;
    const leftMs = Math.max(0, deadline + WORKER_GRACE_MS - this.deps.platform.clock.now());
    await this.untilShown(
      instructions.map(({ key }) => key),
      index,
      Math.min(leftMs, SHOWN_WITHIN_MS),
    );
  }

  /** Resolves once the views of these keys or prefixes have reached the revision, or after `withinMs`. */
  async untilShown(keys: readonly string[], revision: number, withinMs = SHOWN_WITHIN_MS): Promise<void> {
    await Promise.all([...this.views].flatMap((untilShown) => untilShown(keys, revision, withinMs) ?? []));
  }

  watch(
    scope: Watched,
    options: WatchOptions & { readonly batch: true },
  ): AsyncIterableIterator<WatchBatch<V>>;
  watch(scope: Watched, options?: WatchOptions): AsyncIterableIterator<KeyChange<V>>;
  watch(
    watched: Watched,
    options: WatchOptions & { readonly batch?: boolean } = {},
  ): AsyncIterableIterator<unknown> {
    const scope = this.scopeOf(watched);
    check(checkNames(options, ['signal', 'previous', 'onMissed', 'batch']));
    if (this.calls.stop !== null) throw this.deps.errorOf(this.calls.stop);
    const { signal, onMissed, batch = false } = options;
    const decode = ({ key, value, revision, previous }: StoredChange): KeyChange<V> => {
      const valueOf = (text: string | null): V | null => (text === null ? null : this.decode(key, text));
      return {
        key,
        value: valueOf(value),
        revision,
        ...(options.previous === true && { previous: valueOf(previous) }),
      };
    };
    const unpack = reportingGaps<unknown>(
      scope,
      onMissed,
      batch ? asBatches(decode) : asChanges(scope, decode),
    );
    return this.open(scope, unpack, signal);
  }

  /** Starts a watch whose reader gets what `unpack` makes of the node's messages. */
  open<T>(scope: WatchScope, unpack: Unpack<T>, signal?: AbortSignal): Watch<T> {
    const end = (): void => watch.end(null);
    const watch = new Watch(scope, unpack, () => {
      this.#watches.delete(watch);
      signal?.removeEventListener('abort', end);
    });
    signal?.addEventListener('abort', end);
    this.#watches.add(watch);
    if (signal?.aborted === true) end();
    else this.#feed(watch);
    return watch;
  }

  /** `node` serves the calls from now on. Null: none runs, and calls wait for the next one unless there is a `stop`. */
  setNode(node: OperationCalls | null, stop: Failure | null): void {
    const former = this.calls.node;
    if (former !== null && former !== node) {
      this.calls.setNode(null, stop);
      for (const watch of this.#watches) this.#feed(watch);
      this.locks.onNodeEnd();
      // A listener of a lock's signal may have closed the cluster.
      if (node === null) return;
    }
    if (node !== null) node.onEvent = (event) => this.locks.onEvent(event);
    this.calls.setNode(node, stop);
  }

  /** No node runs, and the next one is of another cluster. Its log may differ from what the watches have seen. */
  forgetRevisions(): void {
    for (const watch of this.#watches) {
      watch.forgetRevision();
      this.#feed(watch);
    }
  }

  /** Ends all watches and lock requests. Null: the tab leaves the cluster, so watches end without an error. */
  end(error: ClusterError | null): void {
    for (const watch of this.#watches) watch.end(error);
    this.locks.end(error ?? new DOMException('This cluster was closed.', 'AbortError'));
  }

  scopeOf(watched: Watched): WatchScope {
    check(checkNames(watched, ['key', 'prefix', 'from']));
    const { key, prefix, from } = watched as Partial<Record<'key' | 'prefix', unknown>> & { from?: number };
    if (from !== undefined && !(Number.isSafeInteger(from) && from > 0))
      throw invalid(`from: expected a revision, received ${String(from)}`);
    if (typeof prefix !== 'string') check(checkKey(key, this.deps.config.limits.keyBytes));
    else if (key !== undefined) throw invalid('expected a key or a prefix, not both');
    return {
      ...(typeof prefix === 'string' ? { prefix } : { key: String(key) }),
      ...(from !== undefined && { from }),
    };
  }

  #feed(watch: Watch<unknown>): void {
    watch.follow(this.deps.platform.createChannel(), (scope, port, isResumed) => {
      this.calls.post({ type: 'watch', scope, port, isResumed });
    });
  }

  decode(key: string, text: string): V {
    try {
      const { codec, schemas } = this.deps;
      return schemas === undefined ? codec.decode(text) : validate(schemas, key, codec.decode(text));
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
