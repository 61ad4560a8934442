import { afterTimeout, type Timeout } from '../../../../shared/base/deadline.ts';
import type { KeyRange } from '../../../../core/kv/range.ts';
import type { WatchResponse, WatchScope } from '../../../../node/contract/contract.ts';
import type { ItemView } from '../../../../node/contract/item-view.ts';
import { keyScopeOf } from '../../../../node/contract/key-scope.ts';
import { isWhole, type WindowScope } from '../../../../node/contract/windows.ts';
import { closed, ClusterError } from '../../../../tab/api/cluster-error.ts';
import type { ReadOptions } from '../../../../tab/api/types.ts';
import type { GuestStatus } from '../../api/guest-types.ts';
import { consistencyOf } from '../../../../tab/data/calls/call-options.ts';
import { ReadableData, type ReadDeps } from '../../../../tab/data/reads/readable-data.ts';
import type { ReaderPort, Watch } from '../../../../tab/data/reads/watch.ts';
import {
  MAX_EARLY_CHARS,
  MAX_EARLY_REQUESTS,
  MAX_WATCHES,
  type DataMessage,
  type EarlyRequest,
  type FeedRequest,
  type GuestRequest,
  type PresenceRequest,
  type ReadRequest,
  type ResultResponse,
  type WatchRequest,
} from '../protocol/messages.ts';
import type { Permit, Want } from '../protocol/rights.ts';

/**
 * The time allowed for replacing a member that has vanished. The guest detects the silence within 7 s, and may then dial
 * other tabs of the same device before it reaches a live member.
 */
const FAILOVER_MS = 10_000;

/** A request that expects a single response, before its id is assigned. */
type SingleRequest = Omit<ReadRequest, 'id'> | Omit<PresenceRequest, 'id'>;

interface PendingRequest {
  readonly request: SingleRequest;
  readonly resolve: (result: ResultResponse) => void;
  readonly reject: (error: ClusterError) => void;
}

interface FedWatch {
  readonly watch: Watch<unknown>;
  /** Emulates the `MessagePort` through which a watch normally talks to a node. */
  readonly port: ReaderPort;
  readonly request: WatchRequest;
  /** True once a message has passed through the port, after which `request` no longer reflects the watch's state. */
  hasMovedOn: boolean;
}

export interface MemberConnection {
  /** Sends a request to the serving member. Does nothing if there is none. */
  send(request: GuestRequest): void;
  status(): GuestStatus;
  /** Returns the longer of two round trips: guest to member, and member to cluster. */
  roundTripMs(): number;
}

/**
 * A guest's reads and watches. They wait until a member serves the guest, and are resent if that member is replaced.
 */
export class GuestData<V> extends ReadableData<V> {
  failure: ClusterError | null = null;
  /** The guest's permissions, or null until a member first admits the guest. */
  permit: Permit | null = null;
  /** The id counter for requests and watches. A restarted watch gets a new id, so its old messages are ignored. */
  #lastId = 0;
  readonly #pending = new Map<number, PendingRequest>();
  readonly #fed = new Map<number, FedWatch>();
  /**
   * The id of the cluster history to which the watches' revisions belong (`Welcome.history`), or null before admission.
   */
  #history: string | null = null;

  constructor(
    deps: ReadDeps<V>,
    private readonly connection: MemberConnection,
  ) {
    super(deps);
  }

  /**
   * The default timeout of a read. It allows extra time to switch members, unless the status already shows an outage.
   */
  get readTimeoutMs(): number {
    const { phase } = this.connection.status();
    return this.defaultTimeoutMs + (phase === 'ready' || phase === 'joining' ? FAILOVER_MS : 0);
  }

  protected get callRoundTripMs(): number {
    return this.connection.roundTripMs();
  }

  /** Reads a range or a single key. Guests never read several keys at once, so only a list's first key is used. */
  async items(
    of: readonly string[] | KeyRange,
    options: ReadOptions | undefined,
  ): Promise<readonly ItemView[]> {
    const isLocal = consistencyOf(options) === 'local';
    const timeout = this.startTimeout(options, this.readTimeoutMs);
    const keyOrRange = 'from' in of ? of : (of[0] ?? '');
    const { items } = await this.request({ type: 'read', of: keyOrRange, isLocal }, timeout);
    return items;
  }

  /** Sends a request, and resends it to each new serving member until one responds. A null `timeout` waits forever. */
  request(request: SingleRequest, timeout: Timeout | null): Promise<ResultResponse> {
    const { config, platform } = this.deps;
    const id = this.#nextId();
    const endWait = this.waits.begin('cluster');
    const endTransferWait = timeout === null ? null : this.progress.beginWait(timeout);
    let cancelTimeout: (() => void) | undefined;
    return new Promise<ResultResponse>((resolve, reject) => {
      if (this.failure !== null) throw this.failure;
      if (this.#pending.size >= config.limits.pendingRequests)
        throw new ClusterError('overloaded', 'failed', `This guest has ${this.#pending.size} pending reads.`);
      if (timeout !== null)
        cancelTimeout = afterTimeout(platform.clock, timeout, () => reject(this.#timeoutError()));
      const pending = { request, resolve, reject };
      this.#pending.set(id, pending);
      this.#send(id, pending);
    }).finally(() => {
      cancelTimeout?.();
      endTransferWait?.();
      endWait();
      this.#pending.delete(id);
    });
  }

  /**
   * Returns the watch and read requests to send to a member before its `welcome` arrives. Call this only while no
   * member serves the guest.
   */
  earlyRequests(): EarlyRequest[] {
    this.#feedAgain(({ hasMovedOn }) => hasMovedOn);
    const watches = [...this.#fed.values()].map(({ request }) => request);
    const reads = [...this.#pending].flatMap(([id, { request }]) =>
      request.type === 'read' ? { ...request, id } : [],
    );
    return [...watches, ...reads]
      .filter((request) => JSON.stringify(request).length <= MAX_EARLY_CHARS)
      .slice(0, MAX_EARLY_REQUESTS);
  }

  /**
   * Switches to a new serving member, and sends it the pending requests and watches. `early` lists the requests that
   * were sent before the `welcome`, which are repeated only if they are outdated.
   */
  onWelcome(permit: Permit, history: string, early: readonly EarlyRequest[]): void {
    const former = this.permit ?? permit;
    this.permit = permit;
    const sent = new Set(early.map(({ id }) => id));
    for (const { type, id } of early)
      if (type === 'watch' && !this.#fed.has(id)) this.connection.send(feedRequestOf(id, 'end'));
    for (const [id, pending] of this.#pending) if (!sent.has(id)) this.#send(id, pending);
    // A watch that was sent before the `welcome` can continue only if it is unchanged and all its additional scopes are
    // allowed. One forbidden scope makes the member reject the whole watch.
    const isServed = ({ request: { id, also = [] }, hasMovedOn }: FedWatch): boolean =>
      sent.has(id) && !hasMovedOn && also.every((scope) => permit.allows(scope));
    const isStartedAnew = this.#history !== null && this.#history !== history;
    if (isStartedAnew) this.forgetRevisions();
    else this.#feedAgain((fed) => !isServed(fed));
    // A resumed watch gets only changes, which do not include the keys that the guest has gained or lost.
    for (const { watch, request } of [...this.#fed.values()]) {
      const scopes = [request.scope, ...(request.also ?? [])];
      if (scopes.some((scope) => permit.filtersDifferently(scope, former))) this.restart(watch);
    }
    this.#history = history;
    this.checkResumedWatches();
  }

  onMessage(message: DataMessage): void {
    const pending = this.#pending.get(message.id);
    const fed = this.#fed.get(message.id);
    this.#pending.delete(message.id);
    if (fed !== undefined) fed.hasMovedOn = true;
    switch (message.type) {
      case 'result':
        this.seenRevisions()?.note(message.items.reduce((last, { revision }) => Math.max(last, revision), 0));
        pending?.resolve(message);
        return;
      case 'watch':
        // This also covers the revisions of views and actions.
        this.seenRevisions()?.note(message.message.revision);
        fed?.port.onmessage?.call(fed.port as MessagePort, { data: message.message } as MessageEvent);
        return;
      case 'failed': {
        const error = new ClusterError(message.code, 'failed', message.message);
        pending?.reject(error);
        fed?.watch.end(error);
      }
    }
  }

  /** Ends all requests and watches. A null `error` means that the guest was closed, so watches end normally. */
  override end(error: ClusterError | null): void {
    this.failure = error ?? closed();
    for (const { reject } of this.#pending.values()) reject(this.failure);
    super.end(error);
  }

  protected feed(watch: Watch<unknown>): void {
    const id = this.#nextId();
    const port: ReaderPort = {
      onmessage: null,
      postMessage: (response: WatchResponse) => {
        const fed = this.#fed.get(id);
        if (fed === undefined) return;
        fed.hasMovedOn = true;
        this.connection.send(feedRequestOf(id, response));
      },
      close: () => void this.#fed.delete(id),
    };
    watch.follow({ port1: port, port2: null }, (scope) => {
      const error = this.#whyNotWatch(scope);
      if (error !== null) {
        watch.end(error);
        return;
      }
      // Drop forbidden scopes, because this member may grant fewer permissions than the previous one.
      const also = scope.also?.filter((each) => this.permit?.allows(each) ?? true);
      const request: WatchRequest = {
        type: 'watch',
        id,
        scope: keyScopeOf(scope),
        from: scope.from,
        mark: scope.mark,
        ...(scope.standing !== undefined && { acceptsStale: true }),
        also: also?.map(keyScopeOf),
        ...(scope.window !== undefined && { window: scope.window }),
        ...windowsOf(also ?? []),
      };
      this.#fed.set(id, { watch, port, request, hasMovedOn: false });
      this.connection.send(request);
    });
  }

  #feedAgain(matches: (fed: FedWatch) => boolean): void {
    for (const { watch } of [...this.#fed.values()].filter(matches)) this.feed(watch);
  }

  #whyNotWatch(scope: WatchScope): ClusterError | null {
    if (this.failure !== null) return this.failure;
    const refusal = this.permit?.refusal(keyScopeOf(scope)) ?? null;
    if (refusal !== null) return refusal;
    if (this.#fed.size < MAX_WATCHES) return null;
    const message = `A guest can have ${MAX_WATCHES} watches and views. Its actions use one of them.`;
    return new ClusterError('overloaded', 'failed', message);
  }

  #nextId(): number {
    this.#lastId += 1;
    return this.#lastId;
  }

  #send(id: number, { request, reject }: PendingRequest): void {
    const refusal = this.permit?.refusal(wantOf(request)) ?? null;
    if (refusal === null) this.connection.send({ ...request, id });
    else reject(refusal);
  }

  #timeoutError(): ClusterError {
    const { hasQuorum, message } = this.connection.status();
    const text = `The read timed out. ${message ?? ''}`.trim();
    return new ClusterError(hasQuorum ? 'timed-out' : 'no-leader', 'failed', text);
  }
}

function feedRequestOf(id: number, response: WatchResponse): FeedRequest {
  if (typeof response === 'object' && 'reach' in response)
    return { type: 'feed', id, response: 'now', reach: response.reach };
  if (typeof response === 'object')
    return { type: 'feed', id, response: response.map(keyScopeOf), ...windowsOf(response) };
  // The cast is safe: a `WatchResponse` can also be a delay, but a guest's watches never send one.
  return { type: 'feed', id, response } as FeedRequest;
}

function windowsOf(scopes: readonly WindowScope[]): Pick<FeedRequest, 'windows'> {
  return scopes.every(isWhole) ? {} : { windows: scopes.map((scope) => scope.window ?? null) };
}

function wantOf(request: SingleRequest): Want {
  if (request.type === 'presence') return { presence: request.name };
  return typeof request.of === 'string' ? { key: request.of } : { range: request.of };
}
