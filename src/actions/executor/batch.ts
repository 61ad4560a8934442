import {
  keysOfGrant,
  termsOf,
  type Instruction,
  type ItemView,
  type Layer,
  type Write,
} from '../../cluster/extend.ts';
import { itemsUnder, setting, timeOf, valueOf, type Context } from '../common/context.ts';
import { invoke, type Facts } from '../common/invoke.ts';
import {
  FAILURES_KEY,
  RECEIPTS,
  TIMERS,
  type Failure,
  type Invocation,
  type Outcome,
  type Receipt,
  type Request,
  type StoredTimer,
} from '../common/protocol.ts';

const DEADLINE_MS = 2000;
/** A batch takes no further action beyond any of these. */
const MAX_ACTIONS = 256;
const MAX_MS = 20;
const MAX_CHARS = 64 * 1024;
const KEPT_FAILURES = 20;

/** The calls of one opening, as the executor has them. */
export interface Queue extends Omit<Request, 'calls'> {
  readonly page: string;
  readonly heardAt: number;
  /** The calls by number, each with the cluster's time at which it arrived. */
  readonly calls: Map<number, readonly [run: Invocation, arrivedAt: number]>;
  /** The calls before this number are in a batch, or were executed. */
  next: number;
}

/** Some actions that run one after the other, and commit as one transaction. */
export class Batch {
  readonly conditions: Instruction[];
  readonly writes: Map<string, Write>;
  /** The number of each queue's last call in this batch. */
  readonly served = new Map<Queue, number>();
  /** A read has failed, so the outcomes do not count. */
  isBroken = false;
  readonly #layer: Layer;
  /** The time of each timer, with the writes so far. None is before `#earliest`. */
  readonly #timers = new Map<string, number>();
  #earliest = Infinity;
  readonly #endsAt: number;
  #reading = 0;
  #actions = 0;
  #chars = 0;

  constructor(
    private readonly context: Context,
    inFlight: Map<string, Write>,
  ) {
    const { seam } = context;
    const reads = seam.readSet((of) => {
      const reading = seam.data.items(of, { consistency: 'local' });
      this.#reading += 1;
      void reading.catch(() => (this.isBroken = true)).then(() => (this.#reading -= 1));
      return reading;
    }, inFlight);
    this.conditions = reads.conditions;
    this.#layer = seam.layer(reads);
    this.writes = this.#layer.writes;
    this.#endsAt = seam.clock.now() + MAX_MS;
    for (const item of itemsUnder(context, TIMERS)) this.#noteTimer(item.key, valueOf(item) as StoredTimer);
    for (const write of inFlight.values()) {
      // If a timer's commit fails, nothing that came after it may succeed.
      if (write.key.startsWith(TIMERS))
        this.conditions.push({ op: 'ASSERT', key: write.key, val: write.val });
      this.#noteWrite(write);
    }
  }

  get #isFull(): boolean {
    const isLong = this.#actions > 0 && this.context.seam.clock.now() > this.#endsAt;
    return isLong || this.isBroken || this.#actions >= MAX_ACTIONS || this.#chars >= MAX_CHARS;
  }

  /** Fires the timers up to a time, in order. A timer is deleted even if its action fails, so that it does not fire again. */
  async fire(until: number): Promise<void> {
    while (!this.#isFull) {
      let key = '';
      this.#earliest = Infinity;
      for (const [each, at] of this.#timers) {
        if (at >= this.#earliest) continue;
        key = each;
        this.#earliest = at;
      }
      if (this.#earliest > Math.min(until, timeOf(this.context))) return;
      const timer = valueOf(await this.#layer.item(key)) as StoredTimer | undefined;
      const now = timeOf(this.context);
      // The mirror may be behind the copy.
      this.#noteTimer(key, timer);
      if (timer === undefined || timer.at > now) continue;
      this.#write(setting(key, null));
      const id = key.slice(TIMERS.length);
      const { caller, invitation = null } = timer;
      const { error } = await this.#run(timer.run, { caller, invitation, now, timer: id });
      if (error === undefined) continue;
      const failures = (valueOf(await this.#layer.item(FAILURES_KEY)) ?? []) as Failure[];
      const failure: Failure = [(failures.at(-1)?.[0] ?? 0) + 1, id, timer.run[0], error];
      this.#write(setting(FAILURES_KEY, [...failures, failure].slice(-KEPT_FAILURES)));
    }
  }

  /** Runs one call of each queue in turn, after the timers that were due when it arrived. `collected` is that of the `ExecutorRecord`. */
  async serve(queues: readonly Queue[], collected: number): Promise<void> {
    const [stored, grants] = await Promise.all([
      Promise.all(queues.map(({ opening }) => this.#layer.item(RECEIPTS + opening))),
      Promise.all(queues.map((queue) => this.#readGrant(queue))),
    ]);
    const receipts = new Map<Queue, { -readonly [K in keyof Receipt]: Receipt[K] }>();
    for (const [at, queue] of queues.entries()) {
      const receipt = (valueOf(stored[at]) ?? { last: 0, at: 0, outcomes: {} }) as Receipt;
      const needed = Object.entries(receipt.outcomes).filter(([number]) => Number(number) >= queue.first);
      queue.next = Math.max(receipt.last + 1, queue.first);
      // A deleted receipt may have shown that the call was executed.
      const isInDoubt = stored[at] === undefined && queue.since < collected;
      // A caller must take its results before it gets more.
      if (!isInDoubt && JSON.stringify(needed).length < MAX_CHARS)
        receipts.set(queue, { ...receipt, outcomes: Object.fromEntries(needed) });
    }
    // The loop also visits the queues that it puts at the end.
    const turns = [...receipts];
    for (const [queue, receipt] of turns) {
      const number = Math.max(queue.next, queue.first);
      const call = queue.calls.get(number);
      if (call === undefined) continue;
      if (this.#earliest <= call[1]) await this.fire(call[1]);
      if (this.#isFull) break;
      const now = timeOf(this.context);
      const invitation = this.invitationOf(queue, grants[queues.indexOf(queue)] ?? [], now);
      if (invitation === undefined) continue;
      receipt.at = now;
      const outcome = await this.#run(call[0], { caller: queue.caller, invitation, now, timer: null });
      if (Object.keys(outcome).length > 0) {
        receipt.outcomes[number] = outcome;
        this.#chars += JSON.stringify(outcome).length;
      }
      receipt.last = number;
      queue.next = number + 1;
      this.served.set(queue, number);
      turns.push([queue, receipt]);
    }
    for (const queue of this.served.keys())
      this.#write(setting(RECEIPTS + queue.opening, receipts.get(queue)));
  }

  /** Null: the caller is a member. Undefined: it is a guest that is not invited any more. */
  invitationOf(
    { grant }: Queue,
    items: readonly (ItemView | undefined)[],
    now: number,
  ): Facts['invitation'] | undefined {
    if (grant === undefined) return null;
    const terms = termsOf(grant, (key) => items.find((item) => item?.key === key), now);
    return terms === null ? undefined : { id: terms.id, label: terms.label };
  }

  /** These reads become conditions of the commit. So no action of a guest takes effect after its revocation. */
  #readGrant({ grant }: Queue): Promise<(ItemView | undefined)[]> {
    return Promise.all((grant ? keysOfGrant(grant) : []).map((key) => this.#layer.item(key)));
  }

  async #run(invocation: Invocation, facts: Omit<Facts, 'isPrediction'>): Promise<Outcome> {
    const { context } = this;
    const { writes, value, error } = await invoke(
      context,
      invocation,
      { ...facts, isPrediction: false },
      {
        source: this.#layer,
        limitMs: context.options.deadlineMs ?? DEADLINE_MS,
        isWaiting: () => this.#reading > 0,
      },
    );
    this.#actions += 1;
    for (const write of writes) this.#write(write);
    return error ? { error } : value === undefined ? {} : { value };
  }

  #write(write: Write): void {
    this.#chars += write.key.length + (write.val?.length ?? 0);
    this.writes.set(write.key, write);
    this.#noteWrite(write);
  }

  #noteWrite({ key, val }: Write): void {
    if (key.startsWith(TIMERS)) this.#noteTimer(key, JSON.parse(val ?? 'null') as StoredTimer | null);
  }

  #noteTimer(key: string, timer?: StoredTimer | null): void {
    this.#timers.set(key, timer?.at ?? Infinity);
    this.#earliest = Math.min(this.#earliest, timer?.at ?? Infinity);
  }
}
