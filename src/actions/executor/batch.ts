import {
  RECEIPTS_PREFIX,
  type Instruction,
  type Invocation,
  type InvitationAt,
  type ItemView,
  type Layer,
  type Write,
} from '../../cluster/addon.ts';
import type { RunFacts } from '../common/action-scope.ts';
import { timeOf, type MemberContext } from '../common/context.ts';
import { invoke } from '../common/invoke.ts';
import {
  deletionOf,
  FAILURES_KEY,
  failuresIn,
  receiptIn,
  timerIn,
  TIMERS_PREFIX,
  writeOf,
  writeOfFailures,
  type CallOutcome,
  type FailedTimer,
} from '../common/stored-state.ts';
import type { CallerQueue, ArrivedCall } from './caller-queue.ts';
import { TimerTimes } from './timers.ts';

const DEFAULT_DEADLINE_MS = 2000;
/** A batch takes no further action beyond any of these. */
const MAX_ACTIONS = 256;
const MAX_MS = 20;
const MAX_CHARS = 64 * 1024;
const MAX_STORED_FAILURES = 20;

/** A caller whose calls this batch may run. */
interface BatchCaller {
  readonly queue: CallerQueue;
  readonly rights: CallerRights;
  /** The stored receipt, with the calls of this batch. */
  readonly receipt: { last: number; at: number; outcomes: Record<number, CallOutcome> };
}

type CallerRights =
  { readonly kind: 'member' } | { readonly kind: 'guest'; readonly invitationAt: InvitationAt };

/** Some actions that run one after the other, and commit as one transaction. */
export class ActionBatch {
  /** They hold if all that the batch has read is still true. That includes the receipts, and the grants of guests. */
  readonly conditions: Instruction[];
  /** The writes of the actions, and the receipts of their callers. They take effect together, so no call runs twice. */
  readonly writes: Map<string, Write>;
  /** The number of each queue's last call in this batch. */
  readonly served = new Map<CallerQueue, number>();
  /** A read has failed. An action may have caught that error, so no outcome of this batch counts. */
  isBroken = false;
  /** Reads see this batch's writes, then those in flight, and then the tab's copy. */
  readonly #layer: Layer;
  readonly #timers: TimerTimes;
  readonly #endsAt: number;
  #openReads = 0;
  #actions = 0;
  #chars = 0;

  /** `inFlight` has the writes of earlier batches whose commits have not ended. */
  constructor(
    private readonly context: MemberContext,
    inFlight: Map<string, Write>,
  ) {
    const { seam } = context;
    const reads = seam.readSet((of) => this.#track(seam.read(of, { consistency: 'local' })), inFlight);
    this.conditions = reads.conditions;
    this.#layer = seam.layer(reads);
    this.writes = this.#layer.writes;
    this.#endsAt = seam.clock.now() + MAX_MS;
    this.#timers = new TimerTimes(context);
    for (const write of inFlight.values()) {
      // If a timer's commit fails, nothing that came after it may succeed.
      if (write.key.startsWith(TIMERS_PREFIX))
        this.conditions.push({ op: 'ASSERT', key: write.key, val: write.val });
      this.#timers.noteWrite(write);
    }
  }

  /**
   * Runs one call of each queue in turn, after the timers that were due when it arrived. `deletedReceiptsUpTo` is the highest
   * revision of a receipt that was deleted.
   */
  async runCalls(queues: readonly CallerQueue[], deletedReceiptsUpTo: number): Promise<void> {
    const callers = await this.#readCallers(queues, deletedReceiptsUpTo);
    const waiting = [...callers];
    for (let caller = waiting.shift(); caller !== undefined; caller = waiting.shift()) {
      const call = caller.queue.next;
      if (call === null) continue;
      if (this.#timers.mayHaveDue(call.arrivedAt)) await this.fireTimers(call.arrivedAt);
      if (this.#isFull) break;
      const facts = this.#factsIfInvited(caller);
      if (facts === null) continue;
      const outcome = await this.#run(call.invocation, facts);
      this.#noteOutcome(caller, call, facts.now, outcome);
      waiting.push(caller);
    }
    for (const { queue, receipt } of callers)
      if (this.served.has(queue)) this.#write(writeOf(receiptKeyOf(queue), receipt));
  }

  /** Fires the timers up to a time, in order. A timer is deleted even if its action fails, so that it does not fire again. */
  async fireTimers(until: number): Promise<void> {
    while (!this.#isFull) {
      const key = this.#timers.firstDue(Math.min(until, timeOf(this.context)));
      if (key === null) return;
      // The mirror may be behind the copy, so the timer may have been moved or deleted.
      const item = await this.#layer.item(key);
      const timer = item === undefined ? null : timerIn(item);
      const now = timeOf(this.context);
      this.#timers.set(key, timer?.at ?? null);
      if (timer === null || timer.at > now) continue;

      this.#write(deletionOf(key));
      const id = key.slice(TIMERS_PREFIX.length);
      const { invocation, caller, invitation } = timer;
      const { error } = await this.#run(invocation, {
        caller,
        invitation,
        now,
        timer: id,
        isPrediction: false,
      });
      if (error !== undefined) await this.#storeFailure({ timer: id, action: invocation.action, error });
    }
  }

  get #isFull(): boolean {
    // The first action always runs, however long the reads before it took.
    const isLong = this.#actions > 0 && this.context.seam.clock.now() > this.#endsAt;
    return isLong || this.isBroken || this.#actions >= MAX_ACTIONS || this.#chars >= MAX_CHARS;
  }

  #track<T>(read: Promise<T>): Promise<T> {
    this.#openReads += 1;
    const onFailure = (): void => {
      this.isBroken = true;
    };
    void read.catch(onFailure).then(() => {
      this.#openReads -= 1;
    });
    return read;
  }

  /** Reads the receipt and the rights of each caller. It leaves out those whose receipt forbids a further call now. */
  async #readCallers(queues: readonly CallerQueue[], deletedReceiptsUpTo: number): Promise<BatchCaller[]> {
    const read = async (queue: CallerQueue): Promise<BatchCaller[]> => {
      const [item, rights] = await Promise.all([
        this.#layer.item(receiptKeyOf(queue)),
        this.#readRights(queue),
      ]);
      queue.continueAfter(receiptIn(item).last);
      const receipt = startingReceipt(queue, item, deletedReceiptsUpTo);
      return receipt === null ? [] : [{ queue, rights, receipt }];
    };
    return (await Promise.all(queues.map(read))).flat();
  }

  /** The read of a grant becomes a condition of the commit. So no call of a guest takes effect after its revocation. */
  async #readRights({ header }: CallerQueue): Promise<CallerRights> {
    if (header.grant === undefined) return { kind: 'member' };
    return { kind: 'guest', invitationAt: await this.context.seam.readGrant(header.grant, this.#layer) };
  }

  /** Null: the caller is a guest that is not invited any more. */
  #factsIfInvited({ queue, rights }: BatchCaller): RunFacts | null {
    const now = timeOf(this.context);
    const invitation = rights.kind === 'guest' ? rights.invitationAt(now) : null;
    if (rights.kind === 'guest' && invitation === null) return null;
    return { caller: queue.header.caller, invitation, now, timer: null, isPrediction: false };
  }

  #noteOutcome(
    { queue, receipt }: BatchCaller,
    { number }: ArrivedCall,
    at: number,
    outcome: CallOutcome,
  ): void {
    if (outcome.value !== undefined || outcome.error !== undefined) {
      receipt.outcomes[number] = outcome;
      this.#chars += JSON.stringify(outcome).length;
    }
    receipt.last = number;
    receipt.at = at;
    queue.continueAfter(number);
    this.served.set(queue, number);
  }

  async #storeFailure(failure: Omit<FailedTimer, 'number'>): Promise<void> {
    const earlier = failuresIn(await this.#layer.item(FAILURES_KEY));
    const number = (earlier.at(-1)?.number ?? 0) + 1;
    this.#write(writeOfFailures([...earlier, { number, ...failure }].slice(-MAX_STORED_FAILURES)));
  }

  async #run(invocation: Invocation, facts: RunFacts): Promise<CallOutcome> {
    const result = await invoke(this.context, invocation, facts, {
      source: this.#layer,
      limitMs: this.context.options.deadlineMs ?? DEFAULT_DEADLINE_MS,
      isReading: () => this.#openReads > 0,
    });
    this.#actions += 1;
    if (result.kind !== 'returned') return { error: result.error };
    for (const write of result.writes) this.#write(write);
    return { value: result.value };
  }

  #write(write: Write): void {
    this.#chars += write.key.length + (write.val?.length ?? 0);
    this.writes.set(write.key, write);
    this.#timers.noteWrite(write);
  }
}

function receiptKeyOf({ header }: CallerQueue): string {
  return RECEIPTS_PREFIX + header.opening;
}

/** The stored receipt, without the outcomes that the caller has taken. Null: no call of this queue may run now. */
function startingReceipt(
  { header }: CallerQueue,
  item: ItemView | undefined,
  deletedReceiptsUpTo: number,
): BatchCaller['receipt'] | null {
  // A deleted receipt may have shown that the call was executed.
  if (item === undefined && header.since < deletedReceiptsUpTo) return null;
  const { last, at, outcomes } = receiptIn(item);
  const needed = Object.entries(outcomes).filter(([number]) => Number(number) >= header.first);
  // A caller must take its results before it gets more.
  if (JSON.stringify(needed).length >= MAX_CHARS) return null;
  return { last, at, outcomes: Object.fromEntries(needed) };
}
