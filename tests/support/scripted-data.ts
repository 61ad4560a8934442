import type { Instruction } from '../../src/core/kv/instruction.ts';
import { isWithin, type KeyRange } from '../../src/core/kv/range.ts';
import type { WatchMessage, WatchResponse, WatchScope } from '../../src/node/contract/contract.ts';
import { inRangeOrder, type ItemView } from '../../src/node/contract/item-view.ts';
import type { Timeout } from '../../src/shared/base/deadline.ts';
import { NODE_DEFAULTS } from '../../src/shared/config/node-config.ts';
import { ClusterError, type ErrorCode } from '../../src/tab/api/cluster-error.ts';
import { TEXT, type Codec } from '../../src/tab/api/codec.ts';
import type { TransactionResult } from '../../src/tab/api/types.ts';
import type { OwnReadOptions } from '../../src/tab/data/calls/call-options.ts';
import type { QueuePlace, WriteOptions } from '../../src/tab/data/calls/data-calls.ts';
import type { ReaderPort, Watch } from '../../src/tab/data/reads/watch.ts';
import { SharedData, type DataDeps } from '../../src/tab/data/writes/shared-data.ts';
import type { OperationCalls } from '../../src/tab/supervisor/operation-calls.ts';
import { ManualClock } from './manual-clock.ts';

/** Only timers wait for the test. Microtasks and tasks run as they do in a page. */
class PageClock extends ManualClock {
  override soon(callback: () => void): void {
    queueMicrotask(callback);
  }

  deviceNow(): number {
    return this.now();
  }

  inNextTask(callback: () => void): void {
    setImmediate(callback);
  }
}

/** The node's end of a watch. */
interface Feed {
  readonly scope: WatchScope;
  readonly responses: WatchResponse[];
  readonly port: ReaderPort;
}

interface Read extends OwnReadOptions {
  readonly of: readonly string[] | KeyRange;
  readonly place: QueuePlace | undefined;
}

interface Commit extends WriteOptions {
  readonly instructions: readonly Instruction[];
  readonly timeout: Timeout;
  readonly place: QueuePlace | undefined;
}

/** A page's data calls, for which the test plays the node: it sees each request, and can delay or fail it. */
export class ScriptedData<V = string> extends SharedData<V> {
  readonly clock: ManualClock;
  readonly reads: Read[] = [];
  readonly commits: Commit[] = [];
  readonly feeds: Feed[] = [];
  /** The committed items. */
  readonly stored = new Map<string, ItemView>();
  /** What local reads see. */
  replica: ReadonlyMap<string, ItemView> = this.stored;
  revision = 0;
  /** Called before each request is served. The request waits for the result, and fails with it. */
  beforeRead: (read: Read) => unknown = () => undefined;
  beforeCommit: (commit: Commit) => unknown = () => undefined;

  constructor(deps: Partial<DataDeps<V>> = {}) {
    const clock = new PageClock();
    super({
      codec: TEXT as Codec<unknown> as Codec<V>,
      config: NODE_DEFAULTS,
      platform: { clock, createChannel: () => new MessageChannel() },
      errorOf: ({ code, outcome, reason }) => new ClusterError(code as ErrorCode, outcome, reason),
      log: () => undefined,
      ...deps,
    });
    this.clock = clock;
    this.restartNode();
  }

  restartNode(): void {
    // No request reaches the node, so only its identity matters.
    this.calls.setNode(Object.create(null) as OperationCalls, null);
  }

  /** Commits another tab's write. */
  write(key: string, value: string | null, owner?: number): void {
    this.revision += 1;
    this.#set(key, value, owner);
  }

  /** Makes the replica miss all later writes. */
  freezeReplica(): void {
    this.replica = new Map(this.stored);
  }

  /** Lets all code run that needs no time, then moves the clock, and lets the code run again. */
  async pass(ms = 0): Promise<void> {
    for (const step of [0, 0, 0, ms, 0, 0, 0]) {
      this.clock.advance(step);
      await new Promise((resolve) => setImmediate(resolve));
    }
  }

  /** Sends a message to the newest watch, and waits until it has been handled. */
  send(message: WatchMessage): Promise<void> {
    const receive = this.feeds.at(-1)?.port.onmessage as ((event: { data: WatchMessage }) => void) | null;
    receive?.({ data: message });
    return this.pass();
  }

  override async items(
    of: readonly string[] | KeyRange,
    options: OwnReadOptions | undefined,
    place?: QueuePlace,
  ): Promise<readonly ItemView[]> {
    const read = { ...options, of, place };
    this.reads.push(read);
    await this.beforeRead(read);
    const source = options?.consistency === 'local' ? this.replica : this.stored;
    const items = [...source.values()].map(({ owner, ...item }) =>
      owner !== undefined && options?.withOwners === true ? { ...item, owner } : item,
    );
    if (!('from' in of)) return items.filter(({ key }) => of.includes(key));
    return inRangeOrder(
      items.filter(({ key }) => isWithin(of, key)),
      of,
    );
  }

  override async commit(
    instructions: readonly Instruction[],
    timeout: Timeout,
    place?: QueuePlace,
    options?: WriteOptions,
  ): Promise<TransactionResult> {
    const commit = { ...options, instructions, timeout, place };
    this.commits.push(commit);
    await this.beforeCommit(commit);
    this.revision += 1;
    const applied = instructions.every((each) => this.#passes(each));
    for (const each of applied ? instructions : []) {
      if (each.op === 'SET') this.#set(each.key, each.val);
      if (each.op === 'OWN') this.#set(each.key, each.val, each.owner);
    }
    return { applied, revision: this.revision };
  }

  protected override feed(watch: Watch<unknown>): void {
    const responses: WatchResponse[] = [];
    const port: ReaderPort = {
      onmessage: null,
      close: () => undefined,
      postMessage: (response) => void responses.push(response),
    };
    watch.follow({ port1: port, port2: null }, (scope) => this.feeds.push({ scope, responses, port }));
  }

  #passes(instruction: Instruction): boolean {
    if (instruction.op === 'ASSERT_REVISION')
      return (this.stored.get(instruction.key)?.revision ?? 0) === instruction.revision;
    if (instruction.op !== 'ASSERT_RANGE') return true;
    const items = [...this.stored.values()].filter(({ key }) => isWithin(instruction, key));
    return (
      items.length === instruction.count && items.every(({ revision }) => revision <= instruction.revision)
    );
  }

  #set(key: string, value: string | null, owner?: number): void {
    if (value === null) this.stored.delete(key);
    else
      this.stored.set(key, { ...itemOf(key, this.revision, value), ...(owner !== undefined && { owner }) });
  }
}

/** A key that was created at `revision`. */
export function itemOf(key: string, revision = 1, value = `${key}${revision}`): ItemView {
  return { key, value, revision, createdRevision: revision, version: 1 };
}

/** Records how a promise has settled, so that a test can check that it is still pending. */
export function observe<T>(promise: Promise<T>): { state: string; value?: T; reason?: unknown } {
  const outcome = { state: 'pending' };
  promise.then(
    (value) => Object.assign(outcome, { state: 'resolved', value }),
    (reason: unknown) => Object.assign(outcome, { state: 'rejected', reason }),
  );
  return outcome;
}
