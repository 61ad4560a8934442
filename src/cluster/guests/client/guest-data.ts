import type { KeyRange } from '../../../core/kv/range.ts';
import type { WatchResponse } from '../../../node/contract/contract.ts';
import type { ItemView } from '../../../node/contract/item-view.ts';
import { closed, ClusterError } from '../../api/cluster-error.ts';
import { consistencyOf, timeoutOf } from '../../data/calls/call-options.ts';
import { ReadableData, type ReadDeps } from '../../data/reads/readable-data.ts';
import type { ReaderPort, Watch } from '../../data/reads/watch.ts';
import type { ReadOptions } from '../../api/types.ts';
import { MAX_WATCHES, type GuestRequest, type MemberMessage, type RequestOf } from '../protocol/messages.ts';
import { keyScopeOf, type Permit } from '../protocol/rights.ts';
import type { GuestStatus } from '../../api/guest-types.ts';

type Result = Extract<MemberMessage, { type: 'result' }>;
type Call = Omit<RequestOf<'read'>, 'id'> | Omit<RequestOf<'presence'>, 'id'>;

interface Pending {
  readonly call: Call;
  readonly resolve: (result: Result) => void;
  readonly reject: (error: ClusterError) => void;
}

export interface GuestLine {
  /** Does nothing while no member serves the guest. */
  send(request: GuestRequest): void;
  status(): GuestStatus;
}

/** A guest's reads and watches. They wait while no member serves it, and go to the next one if theirs is lost. */
export class GuestData<V> extends ReadableData<V> {
  failure: ClusterError | null = null;
  /** Null: no member has told the guest its rights yet. */
  permit: Permit | null = null;
  #lastId = 0;
  readonly #calls = new Map<number, Pending>();
  readonly #feeds = new Map<number, { readonly watch: Watch<unknown>; readonly port: ReaderPort }>();
  #history: string | null = null;

  constructor(
    deps: ReadDeps<V>,
    private readonly line: GuestLine,
  ) {
    super(deps);
  }

  async items(
    of: readonly string[] | KeyRange,
    options: ReadOptions | undefined,
  ): Promise<readonly ItemView[]> {
    const isLocal = consistencyOf(options) === 'local';
    const timeoutMs = timeoutOf(options, this.deps.config);
    const what = 'from' in of ? of : (of[0] ?? '');
    return (await this.call({ type: 'read', of: what, isLocal }, timeoutMs)).items;
  }

  /** The call is sent to each member that serves the guest, until one responds. */
  call(call: Call, timeoutMs: number | null): Promise<Result> {
    const { config, platform } = this.deps;
    const id = (this.#lastId += 1);
    const endWait = this.waits.begin('cluster');
    let cancel: (() => void) | undefined;
    return new Promise<Result>((resolve, reject) => {
      if (this.failure !== null) throw this.failure;
      if (this.#calls.size >= config.limits.pendingRequests)
        throw new ClusterError('overloaded', 'failed', `This guest has ${this.#calls.size} pending reads.`);
      if (timeoutMs !== null) cancel = platform.clock.after(timeoutMs, () => reject(this.#lateError()));
      const pending = { call, resolve, reject };
      this.#calls.set(id, pending);
      this.#send(id, pending);
    }).finally(() => {
      cancel?.();
      endWait();
      this.#calls.delete(id);
    });
  }

  /** Another member serves the guest from now on. */
  onWelcome(permit: Permit, history: string): void {
    this.permit = permit;
    for (const [id, pending] of this.#calls) this.#send(id, pending);
    if (history === (this.#history ?? history)) this.feedAll();
    else this.forgetRevisions();
    this.#history = history;
  }

  onMessage(message: Extract<MemberMessage, { id: number }>): void {
    const pending = this.#calls.get(message.id);
    const feed = this.#feeds.get(message.id);
    this.#calls.delete(message.id);
    if (message.type === 'result') {
      pending?.resolve(message);
    } else if (message.type === 'watch') {
      feed?.port.onmessage?.call(feed.port as MessagePort, { data: message.message } as MessageEvent);
    } else {
      const error = new ClusterError(message.code, 'failed', message.message);
      pending?.reject(error);
      feed?.watch.end(error);
    }
  }

  /** Null: the guest is closed, so its watches end without an error. */
  override end(error: ClusterError | null): void {
    this.failure = error ?? closed();
    for (const { reject } of this.#calls.values()) reject(this.failure);
    super.end(error);
  }

  protected feed(watch: Watch<unknown>): void {
    const id = (this.#lastId += 1);
    const port: ReaderPort = {
      onmessage: null,
      postMessage: (response: WatchResponse) => {
        if (this.#feeds.has(id)) this.line.send({ type: 'feed', id, response } as GuestRequest);
      },
      close: () => void this.#feeds.delete(id),
    };
    watch.follow({ port1: port, port2: null }, (scope) => {
      const { from, also } = scope;
      const isFull = this.#feeds.size >= MAX_WATCHES;
      const error =
        this.failure ??
        this.permit?.refusal(keyScopeOf(scope)) ??
        (isFull
          ? new ClusterError('overloaded', 'failed', `A guest can have ${MAX_WATCHES} watches and views.`)
          : null);
      if (error !== null) {
        watch.end(error);
        return;
      }
      this.#feeds.set(id, { watch, port });
      this.line.send({ type: 'watch', id, scope: keyScopeOf(scope), from, also: also && [...also] });
    });
  }

  #send(id: number, { call, reject }: Pending): void {
    const want =
      'name' in call
        ? { presence: call.name }
        : typeof call.of === 'string'
          ? { key: call.of }
          : { range: call.of };
    const refusal = this.permit?.refusal(want);
    if (refusal) reject(refusal);
    else this.line.send({ ...call, id });
  }

  #lateError(): ClusterError {
    const { hasQuorum, message } = this.line.status();
    return new ClusterError(
      hasQuorum ? 'timed-out' : 'no-leader',
      'failed',
      `The read got no answer in time. ${message ?? ''}`.trim(),
    );
  }
}
