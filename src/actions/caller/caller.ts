import { ClusterError, MAX_GUEST_CALLS, type Write } from '../../cluster/extend.ts';
import type { ErrorCode } from '../../cluster/index.ts';
import { executorOf, timeOf, valueOf, versionLead, type CallerContext } from '../common/context.ts';
import { failed, restoredError } from '../common/errors.ts';
import { invocationOf } from '../common/invoke.ts';
import {
  MAX_PENDING,
  RECEIPTS,
  REQUEST,
  VERSION_KEY,
  type Invocation,
  type Receipt,
  type Request,
} from '../common/protocol.ts';
import { RecentRevision } from './recent-revision.ts';

const TIMEOUT_MS = 30_000;
/** Later calls are not sent while the arguments of the sent ones are this long. */
const WINDOW_CHARS = 128 * 1024;
/** A call may have blocked its executor's page by an endless loop. So it goes to no more than this many. */
const MAX_EXECUTORS = 4;

const OUTDATED = 'This page runs an older version of the app. Reload it.';
const IN_DOUBT =
  'This tab was away for so long that the cluster has forgotten whether the action was executed.';
const OLDER_MEMBERS = 'The members run an older version of the app. One of them has to reload it.';

export interface Call {
  /** It does not change once the call is sent. */
  number: number;
  readonly run: Invocation;
  readonly at: number;
  /** A recent revision when the call was first sent. Absent: it was not sent. */
  since?: number;
  /** How many executors have got it. */
  executors: number;
  /** The writes that it will probably make, and the state of the views on which they were predicted. */
  prediction?: { readonly writes: readonly Write[]; readonly basis: number };
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: unknown) => void;
  readonly cancel: () => void;
}

/** This tab's calls. They are sent until their receipt is in the tab's own copy. */
export class Caller {
  /** In the order of their numbers, without gaps. */
  readonly pending = new Map<number, Call>();
  readonly recentRevision: RecentRevision;
  readonly #opening: string;
  #last = 0;
  /** The page that has got the calls up to `#sent`. */
  #executor: string | undefined;
  #sent = 0;
  #isSendPlanned = false;
  #hasProgressed = false;

  constructor(
    private readonly context: CallerContext,
    /** Pending calls were added, or removed. Resolves once the views show that. */
    private readonly onChange: (isAdded: boolean) => Promise<void>,
  ) {
    this.#opening = context.seam.guest?.opening ?? context.seam.createId();
    this.recentRevision = new RecentRevision(context, () => this.pending.size > 0 && this.#send(false));
  }

  run(name: string, args: readonly unknown[]): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const { context } = this;
      const { seam, options, cluster } = context;
      const run = invocationOf(context, name, args);
      const refusal = seam.data.failure ?? this.#refusalOf(name);
      const most = seam.guest ? MAX_GUEST_CALLS : MAX_PENDING;
      if (refusal !== null) throw refusal;
      if (versionLead(context) < 0) throw failed('outdated', OUTDATED);
      if (this.pending.size >= most) throw failed('overloaded', `This tab has ${most} pending actions.`);
      const cancel = seam.clock.after(options.timeoutMs ?? TIMEOUT_MS, () => {
        const { hasQuorum, message } = cluster.status;
        this.fail(
          hasQuorum ? 'timed-out' : 'no-leader',
          `The action got no answer in time. ${message ?? ''}`.trim(),
          call.number,
        );
      });
      const call: Call = {
        number: (this.#last += 1),
        run,
        at: timeOf(context),
        executors: 0,
        resolve,
        reject,
        cancel,
      };
      this.pending.set(call.number, call);
      this.recentRevision.renew();
      void this.onChange(true);
      if (this.#isSendPlanned) return;
      this.#isSendPlanned = true;
      seam.clock.soon(() => {
        this.#isSendPlanned = false;
        this.#send(false);
      });
    }).finally(this.context.seam.data.waits.begin('executor'));
  }

  /** A member with a later version becomes the executor. A guest cannot. */
  #refusalOf(action: string): ClusterError | null {
    const { context } = this;
    const { guest } = context.seam;
    const isNewer = context.mirror.items.has(VERSION_KEY) && versionLead(context) > 0;
    return guest && (guest.refusal({ action }) ?? (isNewer ? failed('older-tabs', OLDER_MEMBERS) : null));
  }

  /** A guest may call before it knows its rights. Nothing was sent then, so the remaining calls can get new numbers. */
  #dropRefused(): void {
    const calls = [...this.pending.values()];
    this.#last -= calls.length;
    this.pending.clear();
    for (const call of calls) {
      const refusal = this.#refusalOf(call.run[0]);
      if (refusal === null) {
        this.pending.set((call.number = this.#last += 1), call);
      } else {
        call.cancel();
        call.reject(refusal);
      }
    }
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
    if (this.#executor === undefined) this.#dropRefused();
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
    const { page, wasBlocked, collected = 0 } = executorOf(context) ?? {};
    if (item === undefined) this.#failInDoubt(collected);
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

  /** A deleted receipt may have shown that these calls were executed. So no executor runs them, or responds. */
  #failInDoubt(collected: number): void {
    const inDoubt = [...this.pending.values()].filter(({ since = Infinity }) => since < collected);
    this.fail('session-expired', IN_DOUBT, inDoubt.at(-1)?.number ?? 0);
  }

  /** Asks the executor for a response. If no call has ended since the last time, a request may be lost. */
  ask(): void {
    if (!this.#hasProgressed) this.#sent = 0;
    this.#hasProgressed = false;
    this.#send(true);
  }

  /** The way to the executor has changed, so requests may be lost. */
  resend(): void {
    this.#sent = 0;
    if (this.pending.size > 0) this.#send(false);
  }

  #send(wantsResponse: boolean): void {
    const { cluster, options, seam } = this.context;
    const revision = this.recentRevision.value;
    const calls: [number, Invocation][] = [];
    let chars = 0;
    if (this.#executor === undefined || seam.topics.page === null) return;
    for (const [number, call] of this.pending) {
      if (chars >= WINDOW_CHARS) break;
      chars += call.run[1].length;
      if (number <= this.#sent) continue;
      const since = call.since ?? revision;
      if (since === null) break;
      call.since = since;
      call.executors ||= 1;
      calls.push([number, call.run]);
      this.#sent = number;
    }
    const [[first, { since = 0 }] = [this.#last + 1, {}]] = this.pending;
    const { version } = options;
    seam.topics.deliver(this.#executor, REQUEST, {
      opening: this.#opening,
      caller: cluster.self.id,
      version,
      first,
      since,
      calls,
      wantsResponse,
    } satisfies Request);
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
    void Promise.all([this.onChange(false), this.context.seam.data.untilShown([''], revision)]).then(() => {
      for (const [number, call] of ended) settle(call, number);
    });
    return true;
  }
}
