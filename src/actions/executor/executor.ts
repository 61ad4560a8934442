import {
  ClusterError,
  EXECUTOR_KEY,
  GUEST_RESPONSE_TOPIC,
  RESPONSE_TOPIC,
  sleep,
  type CallRequest,
  type Claim,
  type ExecutorResponse,
  type Instruction,
  type Write,
} from '../../cluster/addon.ts';
import { executorOf, isExecutor, itemsUnder, timeOf, type MemberContext } from '../common/context.ts';
import { isLasting, storedError } from '../common/errors.ts';
import { timeOfTimer, TIMERS_PREFIX } from '../common/stored-state.ts';
import { ActionBatch } from './batch.ts';
import { CallerQueue } from './caller-queue.ts';
import { dueTimers } from './timers.ts';

const MAX_COMMITS_IN_FLIGHT = 32;
/** The pause after a commit has failed for another reason than a conflict. */
const RETRY_MS = 250;
/** A caller that waits repeats its request each second. One that has been silent for this long is gone. */
const SILENT_MS = 5000;
/** The worker wakes the executor at least this often while there are timers. */
const MAX_ALARM_MS = 5000;

/**
 * Each batch builds on the ones before it, so no batch may start after one has gone wrong. `conflict`: another write has
 * changed what the batch with these instructions had read. `failed`: a read or a commit has failed.
 */
type Pipeline =
  | { readonly state: 'healthy' }
  | { readonly state: 'conflict'; readonly instructions: readonly Instruction[] }
  | { readonly state: 'failed' };

/**
 * Runs the actions of all tabs while this tab is the executor. A batch starts on the writes of earlier batches, without
 * waiting for their commits. Its conditions fail if those have not taken effect.
 *
 * Every tab queues the calls that it gets, because a caller may learn first that this tab is the executor.
 */
export class Executor {
  /** By opening. The queue that was served longest ago is first. */
  readonly #queues = new Map<string, CallerQueue>();
  readonly #commits = new Set<Promise<void>>();
  /** The newest write of each key in those commits. */
  readonly #inFlight = new Map<string, Write>();
  #pipeline: Pipeline = { state: 'healthy' };
  /** Held from a conflict until a commit succeeds, or nothing is left to do. Other writes of its keys wait meanwhile. */
  #claim: Claim | null = null;
  #isWorking = false;
  /** Something has changed since the last look for work. */
  #isWoken = false;

  constructor(private readonly context: MemberContext) {}

  onRequest(request: CallRequest, page: string): void {
    const { seam, cluster } = this.context;
    // Until this tab is sure of the time, all timers go first.
    const arrivedAt = seam.isSureOfTime() ? timeOf(this.context) : Infinity;
    const queue = this.#queues.get(request.opening) ?? new CallerQueue(request, page);
    queue.add(request, page, { heardAt: seam.clock.now(), arrivedAt });
    this.#queues.set(request.opening, queue);
    if (request.wantsResponse && cluster.status.hasQuorum) this.#respond(queue, page, {});
    this.#wake();
  }

  /** Call this after each message of the mirror, and each second. */
  review(): void {
    const now = this.context.seam.clock.now();
    for (const [opening, { heardAt }] of this.#queues)
      if (now - heardAt > SILENT_MS) this.#queues.delete(opening);
    if (isExecutor(this.context)) this.#setAlarm();
    this.#wake();
  }

  /** Drops the queued calls. Callers that still want theirs send them again. */
  forgetCalls(): void {
    this.#queues.clear();
  }

  /** The worker keeps the time, because a browser delays the timers of a hidden page. Its next message causes a `review`. */
  #setAlarm(): void {
    const timers = itemsUnder(this.context, TIMERS_PREFIX);
    if (timers.length === 0) return;
    const now = timeOf(this.context);
    let delayMs = MAX_ALARM_MS;
    for (const timer of timers) {
      const leftMs = timeOfTimer(timer) - now;
      if (leftMs > 0) delayMs = Math.min(delayMs, leftMs);
    }
    this.context.mirror.watch.ask(delayMs);
  }

  #wake(): void {
    this.#isWoken = true;
    if (!this.#isWorking) void this.#work();
  }

  async #work(): Promise<void> {
    this.#isWorking = true;
    while (this.#isWoken) {
      this.#isWoken = false;
      if (this.#pipeline.state !== 'healthy') await this.#recover();
      if (this.#canStartBatch) await this.#runBatch();
    }
    if (this.#commits.size === 0) this.#releaseClaim();
    this.#isWorking = false;
  }

  get #canStartBatch(): boolean {
    const { context } = this;
    return isExecutor(context) && context.seam.isSureOfTime() && this.#commits.size < MAX_COMMITS_IN_FLIGHT;
  }

  /** Only the first setback counts. The later ones follow from it. */
  #interrupt(setback: Pipeline): void {
    if (this.#pipeline.state === 'healthy') this.#pipeline = setback;
  }

  /** Waits until nothing is in flight. The receipts then show where to continue. */
  async #recover(): Promise<void> {
    const { seam } = this.context;
    await Promise.all(this.#commits);
    const pipeline = this.#pipeline;
    if (pipeline.state !== 'conflict') {
      await sleep(seam.clock, RETRY_MS);
    } else if (isExecutor(this.context)) {
      this.#claim ??= seam.takeClaim();
      await this.#claim.turn(pipeline.instructions);
    }
    for (const queue of this.#queues.values()) queue.rewind();
    this.#pipeline = { state: 'healthy' };
  }

  async #runBatch(): Promise<void> {
    const { context } = this;
    const isRunnable = ({ header, next }: CallerQueue): boolean =>
      header.version === context.options.version && next !== null;
    const queues = [...this.#queues.values()].filter(isRunnable);
    const hasDueTimer = dueTimers(context).some(({ key }) => !this.#inFlight.has(key));
    if (queues.length === 0 && !hasDueTimer) return;

    // The commit fails if another tab has taken over by then.
    const revision = context.mirror.items.get(EXECUTOR_KEY)?.revision ?? 0;
    const fence: Instruction = { op: 'ASSERT_REVISION', key: EXECUTOR_KEY, revision };
    const batch = new ActionBatch(context, this.#inFlight);
    try {
      await batch.runCalls(queues, executorOf(context)?.collected ?? 0);
      await batch.fireTimers(timeOf(context));
    } catch (error) {
      batch.isBroken = true;
      // A `ClusterError`: the node has not responded to a read. Anything else is a bug, which the page reports.
      if (!(error instanceof ClusterError))
        context.seam.clock.soon(() => {
          throw error;
        });
    }

    if (!batch.isBroken && batch.writes.size === 0) return;
    if (batch.isBroken) this.#interrupt({ state: 'failed' });
    else this.#commit(batch, fence);
    // Calls may be left.
    this.#isWoken = true;
  }

  #commit({ conditions, writes, served }: ActionBatch, fence: Instruction): void {
    const { seam } = this.context;
    const instructions = [fence, ...conditions, ...writes.values()];
    for (const [key, write] of writes) this.#inFlight.set(key, write);
    for (const queue of served.keys()) this.#moveToEnd(queue);

    const onResult = ({ applied }: { readonly applied: boolean }): void => {
      if (applied) this.#releaseClaim();
      else this.#interrupt({ state: 'conflict', instructions });
      for (const { page } of served.keys()) seam.pushCommitTo(page);
    };
    const onError = (error: unknown): void => {
      this.#interrupt({ state: 'failed' });
      if (!isLasting(error)) return;
      for (const [queue, last] of served)
        this.#respond(queue, queue.page, { last, error: storedError(error) });
    };
    const onEnd = (): void => {
      for (const [key, write] of writes) if (this.#inFlight.get(key) === write) this.#inFlight.delete(key);
      this.#commits.delete(commit);
      this.#wake();
    };
    // A commit must not wait for the executor's own claim.
    const place = this.#claim === null ? 'last' : 'first';
    const commit = seam.commit(instructions, place).then(onResult, onError).then(onEnd);
    this.#commits.add(commit);
  }

  #moveToEnd(queue: CallerQueue): void {
    const { opening } = queue.header;
    if (this.#queues.delete(opening)) this.#queues.set(opening, queue);
  }

  #respond({ header }: CallerQueue, page: string, response: Omit<ExecutorResponse, 'opening'>): void {
    const topic = header.grant === undefined ? RESPONSE_TOPIC : GUEST_RESPONSE_TOPIC;
    this.context.seam.send(page, topic, { ...response, opening: header.opening });
  }

  #releaseClaim(): void {
    this.#claim?.release();
    this.#claim = null;
  }
}
