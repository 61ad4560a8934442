import {
  ClusterError,
  sleep,
  type Claim,
  type Instruction,
  type ItemView,
  type Write,
} from '../../cluster/extend.ts';
import type { TransactionResult } from '../../cluster/index.ts';
import { Batch, type Queue } from './batch.ts';
import { executorOf, isExecutor, itemsUnder, timeOf, valueOf, type Context } from '../common/context.ts';
import { isLasting, storedError } from '../common/errors.ts';
import {
  EXECUTOR_KEY,
  MAX_PENDING,
  TIMERS,
  type Request,
  type Response,
  type StoredTimer,
} from '../common/protocol.ts';

const MAX_COMMITS = 32;
/** The pause after a commit has failed for another reason than a conflict. */
const RETRY_MS = 250;
/** A caller that waits repeats its request each second. One that has been silent for this long is gone. */
const SILENT_MS = 5000;
/** The worker wakes the executor at least this often while there are timers. */
const MAX_ALARM_MS = 5000;

const timeOfTimer = (item: ItemView): number => (valueOf(item) as StoredTimer).at;

/** The timers that should have fired. */
export function dueTimers(context: Context): ItemView[] {
  const now = timeOf(context);
  return itemsUnder(context, TIMERS).filter((item) => timeOfTimer(item) <= now);
}

/**
 * Runs the actions of all tabs while this tab is the executor. A batch starts on the writes of earlier batches, without
 * waiting for their commits. Its conditions fail if those have not taken effect.
 *
 * Every tab queues the calls that it gets, because a caller may learn first that this tab is the executor.
 */
export class Executor {
  /** The queue that was served longest ago is first. */
  readonly #queues = new Map<string, Queue>();
  readonly #commits = new Set<Promise<void>>();
  readonly #inFlight = new Map<string, Write>();
  /** The first commit that has conflicted. Empty: one has failed otherwise. Null: all is well. */
  #lost: readonly Instruction[] | null = null;
  #claim: Claim | null = null;
  #isRunning = false;
  #isWoken = false;

  constructor(
    private readonly context: Context,
    private readonly respond: (queue: Queue, response: Omit<Response, 'opening'>) => void,
  ) {}

  onRequest({ calls, ...request }: Request, page: string): void {
    const { seam, cluster } = this.context;
    // Until this tab knows the time, all timers go first.
    const now = timeOf(this.context) || Infinity;
    const queue: Queue = this.#queues.get(request.opening) ?? {
      ...request,
      page,
      heardAt: 0,
      calls: new Map(),
      next: 0,
    };
    if (request.first >= queue.first) Object.assign(queue, request, { page, heardAt: seam.clock.now() });
    for (const number of queue.calls.keys()) if (number < queue.first) queue.calls.delete(number);
    for (const [number, run] of calls)
      if (number < queue.first + MAX_PENDING && !queue.calls.has(number)) queue.calls.set(number, [run, now]);
    this.#queues.set(request.opening, queue);
    if (request.wantsResponse && cluster.status.hasQuorum) this.respond({ ...queue, page }, {});
    this.wake();
  }

  /** Call this after each message of the mirror, and each second. */
  review(): void {
    const { context } = this;
    const { seam, mirror } = context;
    for (const [opening, { heardAt }] of this.#queues)
      if (seam.clock.now() - heardAt > SILENT_MS) this.#queues.delete(opening);
    if (isExecutor(context)) {
      const now = timeOf(context);
      const waits = itemsUnder(context, TIMERS).map((item) => timeOfTimer(item) - now);
      if (waits.length > 0)
        mirror.watch.ask(waits.reduce((least, ms) => (ms > 0 && ms < least ? ms : least), MAX_ALARM_MS));
    }
    this.wake();
  }

  wake(): void {
    this.#isWoken = true;
    if (this.#isRunning) return;
    this.#isRunning = true;
    void this.#run();
  }

  async #run(): Promise<void> {
    while (this.#isWoken) {
      this.#isWoken = false;
      if (this.#lost !== null) await this.#recover();
      if (isExecutor(this.context) && timeOf(this.context) > 0 && this.#commits.size < MAX_COMMITS)
        await this.#runBatch();
    }
    if (this.#commits.size === 0) this.#releaseClaim();
    this.#isRunning = false;
  }

  /** The later batches have built on a commit that has failed. The receipts show where to continue. */
  async #recover(): Promise<void> {
    const { clock, data } = this.context.seam;
    await Promise.all(this.#commits);
    const lost = this.#lost ?? [];
    if (lost.length === 0) await sleep(clock, RETRY_MS);
    else if (isExecutor(this.context)) await (this.#claim ??= data.calls.claims.take()).turn(lost);
    for (const queue of this.#queues.values()) queue.next = 0;
    this.#lost = null;
  }

  async #runBatch(): Promise<void> {
    const { context } = this;
    const revision = context.mirror.items.get(EXECUTOR_KEY)?.revision ?? 0;
    const collected = executorOf(context)?.collected ?? 0;
    const timers = dueTimers(context).filter(({ key }) => !this.#inFlight.has(key));
    const queues = [...this.#queues.values()].filter(
      ({ calls, next, first, version }) =>
        version === context.options.version && calls.has(Math.max(next, first)),
    );
    if (timers.length + queues.length === 0) return;
    const batch = new Batch(context, this.#inFlight);
    try {
      await batch.serve(queues, collected);
      await batch.fire(timeOf(context));
    } catch (error) {
      batch.isBroken = true;
      // A `ClusterError`: the node has not responded to a read. Anything else is a bug, which the page reports.
      if (!(error instanceof ClusterError))
        context.seam.clock.soon(() => {
          throw error;
        });
    }
    if (batch.isBroken) this.#lost ??= [];
    else if (batch.writes.size > 0)
      this.#commit(batch, { op: 'ASSERT_REVISION', key: EXECUTOR_KEY, revision });
    this.#isWoken ||= batch.isBroken || batch.writes.size > 0;
  }

  #commit({ conditions, writes, served }: Batch, fence: Instruction): void {
    const instructions = [fence, ...conditions, ...writes.values()];
    for (const [key, write] of writes) this.#inFlight.set(key, write);
    for (const queue of served.keys())
      if (this.#queues.delete(queue.opening)) this.#queues.set(queue.opening, queue);
    const onResult = ({ applied }: TransactionResult): void => {
      if (applied) this.#releaseClaim();
      else this.#lost ??= instructions;
      for (const { page } of served.keys()) this.context.seam.supply(page);
    };
    const onError = (error: unknown): void => {
      this.#lost ??= [];
      if (isLasting(error))
        for (const [queue, last] of served) this.respond(queue, { last, error: storedError(error) });
    };
    const { data } = this.context.seam;
    const commit = data
      .commit(instructions, data.ownTimeoutMs, this.#claim === null ? 'last' : 'first')
      .then(onResult, onError)
      .then(() => {
        for (const [key, write] of writes) if (this.#inFlight.get(key) === write) this.#inFlight.delete(key);
        this.#commits.delete(commit);
        this.wake();
      });
    this.#commits.add(commit);
  }

  #releaseClaim(): void {
    this.#claim?.release();
    this.#claim = null;
  }
}
