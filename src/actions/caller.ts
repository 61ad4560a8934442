import type { Write } from '../cluster/extend.ts';
import { ClusterError, type ErrorCode } from '../cluster/index.ts';
import { executorOf, timeOf, valueOf, versionLead, type Context } from './context.ts';
import { failed, restoredError } from './errors.ts';
import { invocationOf } from './invoke.ts';
import { MAX_PENDING, RECEIPTS, type Invocation, type Receipt, type Request } from './protocol.ts';

const TIMEOUT_MS = 30_000;
/** Later calls are not sent while the arguments of the sent ones are this long. */
const WINDOW_CHARS = 128 * 1024;
/** A call may have blocked its executor's page by an endless loop. So it goes to no more than this many. */
const MAX_EXECUTORS = 4;

const OUTDATED = 'This page runs an older version of the app. Reload it.';

export interface Call {
  readonly run: Invocation;
  readonly at: number;
  /** The mirror's revision when the call was first sent. Absent: it was not sent. */
  since?: number;
  /** How many executors have got it. */
  executors: number;
  /** The writes that it will probably make, and the state of the views on which they were predicted. */
  prediction?: { readonly writes: readonly Write[]; readonly basis: number };
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: unknown) => void;
  readonly cancel: () => void;
}

interface CallerDeps {
  send(page: string, request: Request): void;
  /** Pending calls were added, or removed. Resolves once the views show that. */
  onChange(isAdded: boolean): Promise<void>;
}

/** This tab's calls. They are sent until their receipt is in the tab's own copy. */
export class Caller {
  /** In the order of their numbers, without gaps. */
  readonly pending = new Map<number, Call>();
  readonly #opening: string;
  #last = 0;
  /** The page that has got the calls up to `#sent`. */
  #executor: string | undefined;
  #sent = 0;
  #isSendPlanned = false;
  #hasProgressed = false;

  constructor(
    private readonly context: Context,
    private readonly deps: CallerDeps,
  ) {
    this.#opening = context.seam.createId();
  }

  run(name: string, args: readonly unknown[]): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const { context } = this;
      const { seam, options, cluster } = context;
      const run = invocationOf(context, name, args);
      if (seam.data.calls.stop !== null) throw seam.data.deps.errorOf(seam.data.calls.stop);
      if (versionLead(context) < 0) throw failed('outdated', OUTDATED);
      if (this.pending.size >= MAX_PENDING)
        throw failed('overloaded', `This tab has ${MAX_PENDING} pending actions.`);
      const number = (this.#last += 1);
      const cancel = seam.clock.after(options.timeoutMs ?? TIMEOUT_MS, () => {
        const { hasQuorum, message } = cluster.status;
        this.fail(
          hasQuorum ? 'timed-out' : 'no-leader',
          `The action got no answer in time. ${message ?? ''}`.trim(),
          number,
        );
      });
      this.pending.set(number, { run, at: timeOf(context), executors: 0, resolve, reject, cancel });
      void this.deps.onChange(true);
      if (this.#isSendPlanned) return;
      this.#isSendPlanned = true;
      seam.clock.soon(() => {
        this.#isSendPlanned = false;
        this.#send(false);
      });
    });
  }

  /** Ends the calls up to `last`. One that an executor has got may still take effect, unless this tab is outdated. */
  fail(code: ErrorCode, message: string, last = Infinity): void {
    this.#end(last, ({ since, reject }) =>
      reject(
        new ClusterError(code, since === undefined || code === 'outdated' ? 'failed' : 'unknown', message),
      ),
    );
  }

  /** The mirror has changed. */
  review(): void {
    const { context } = this;
    const item = context.mirror.items.get(RECEIPTS + this.#opening);
    const { last = 0, outcomes = {} } = (valueOf(item) ?? {}) as Partial<Receipt>;
    const hasEnded = this.#end(
      last,
      ({ resolve, reject }, number) => {
        const { value, error } = outcomes[number] ?? {};
        if (error) reject(restoredError(error));
        else resolve(value);
      },
      item?.revision,
    );
    this.#hasProgressed ||= hasEnded;
    if (versionLead(context) < 0) this.fail('outdated', OUTDATED);
    const { page, wasBlocked } = executorOf(context) ?? {};
    const isNew = page !== this.#executor;
    if (isNew) {
      const most = wasBlocked === true ? 1 : MAX_EXECUTORS;
      const suspects = [...this.pending].filter(([, { executors }]) => executors >= most);
      this.fail(
        'timed-out',
        'The tab that executed the action has stopped responding.',
        suspects.at(-1)?.[0] ?? 0,
      );
      for (const call of this.pending.values()) if (call.since !== undefined) call.executors += 1;
      this.#executor = page;
      this.#sent = 0;
    }
    if (this.pending.size > 0 && (isNew || hasEnded)) this.#send(false);
  }

  /** Asks the executor for a response. If no call has ended since the last time, a request may be lost. */
  ask(): void {
    if (!this.#hasProgressed) this.#sent = 0;
    this.#hasProgressed = false;
    this.#send(true);
  }

  #send(wantsResponse: boolean): void {
    const { cluster, mirror, options } = this.context;
    const calls: [number, Invocation][] = [];
    let chars = 0;
    if (this.#executor === undefined) return;
    for (const [number, call] of this.pending) {
      if (chars >= WINDOW_CHARS) break;
      chars += call.run[1].length;
      if (number <= this.#sent) continue;
      call.since ??= mirror.revision;
      call.executors ||= 1;
      calls.push([number, call.run]);
      this.#sent = number;
    }
    const [[first, { since = 0 }] = [this.#last + 1, {}]] = this.pending;
    const { version } = options;
    this.deps.send(this.#executor, {
      opening: this.#opening,
      caller: cluster.self.id,
      version,
      first,
      since,
      calls,
      wantsResponse,
    });
  }

  /** Settles the calls up to `last` once the views show their end. Returns whether there were any. */
  #end(last: number, settle: (call: Call, number: number) => void, revision = 0): boolean {
    const ended: [number, Call][] = [];
    for (const [number, call] of this.pending) {
      if (number > last) break;
      call.cancel();
      this.pending.delete(number);
      ended.push([number, call]);
    }
    if (ended.length === 0) return false;
    void Promise.all([this.deps.onChange(false), this.context.seam.data.untilShown([''], revision)]).then(
      () => {
        for (const [number, call] of ended) settle(call, number);
      },
    );
    return true;
  }
}
