import type { WatchMessage, WatchScope } from '../../../../../node/contract/contract.ts';
import type { KeyScope } from '../../../../../node/contract/key-scope.ts';
import { scopeAfter } from '../../../../../node/contract/resumed-scope.ts';
import type { Watch } from '../../../../../tab/data/reads/watch.ts';
import { RECEIPTS_PREFIX } from '../../../seam/action-protocol.ts';
import {
  MAX_WATCHES,
  type FeedRequest,
  type ScopeWindows,
  type WatchRequest,
} from '../../protocol/messages.ts';
import { withWindow, withWindows } from './granted-windows.ts';
import { REQUEST_COST, type SessionContext } from './session-context.ts';

/** For how many ticks the node buffers as much for a guest that does not ask for more as it would for a member. */
const BUFFER_TICKS = 5;

/**
 * The guest's progress in reading a watch.
 *
 * - `waiting`: the guest has asked for the next message.
 * - `holding`: the guest has not asked for another message since the last one. `ticks` counts the time since then.
 */
type ReaderState = { readonly state: 'waiting' } | { readonly state: 'holding'; ticks: number };

interface GuestWatch {
  readonly id: number;
  /** The watch's scope. Its `from` follows the last revision sent to the guest. */
  scope: WatchScope;
  /** The underlying watch on the node. Null while it is queued to start. */
  source: Watch<WatchMessage> | null;
  reader: ReaderState;
}

/** Serves one guest's watches and views. Each watch sends its next message only when the guest asks for it. */
export class WatchHandler<V> {
  readonly #watches = new Map<number, GuestWatch>();
  /**
   * The node watches that were cancelled while a message was pending. Each is kept until that message arrives, so that
   * its size can be counted against the guest's rate limit.
   */
  readonly #ending = new Set<Watch<WatchMessage>>();

  constructor(private readonly session: SessionContext<V>) {}

  open(request: WatchRequest, isConfirmed: boolean): void {
    const { id, scope, from, mark, acceptsStale, also, window, windows } = request;
    const { session } = this;
    session.charge(REQUEST_COST.watch);
    if (this.#watches.has(id) || this.#watches.size >= MAX_WATCHES)
      throw new Error('The guest has too many watches.');
    if (also !== undefined && [...this.#watches.values()].some((watch) => watch.scope.also !== undefined))
      throw new Error('Only one watch of a guest may have further scopes.');
    if (!session.authorize(id, [scope, ...(also ?? [])])) return;
    const watch: GuestWatch = {
      id,
      scope: {
        ...withWindow(session.permit, scope, window),
        ...(from === undefined ? acceptsStale === true && { standing: 'unconfirmed' } : { from, mark }),
        ...(also !== undefined && { also: withWindows(session, also, windows) }),
      },
      source: null,
      reader: { state: 'waiting' },
    };
    this.#watches.set(id, watch);
    this.#start(watch, isConfirmed);
  }

  feed({ id, response, windows, reach = Infinity }: FeedRequest): void {
    if (typeof response !== 'string') this.session.charge(REQUEST_COST.watch);
    const watch = this.#watches.get(id);
    if (watch === undefined) return;
    if (response === 'more') this.#sendMore(watch);
    else if (response === 'now') this.#advance(watch, reach);
    else if (response === 'end') this.#end(watch);
    else this.#replaceExtraScopes(watch, response, windows);
  }

  /**
   * Limits the memory that the node spends on watches that the guest is not reading. The request is repeated, because
   * a restarted node does not know of it.
   */
  tick(): void {
    for (const watch of this.#watches.values()) {
      const { reader } = watch;
      if (reader.state === 'waiting') continue;
      reader.ticks += 1;
      if (reader.ticks % BUFFER_TICKS === 0) watch.source?.trim();
    }
  }

  close(): void {
    for (const watch of this.#watches.values()) this.#end(watch);
    for (const source of this.#ending) void source.return();
  }

  #sendMore(watch: GuestWatch): void {
    if (watch.source === null || watch.reader.state === 'waiting')
      throw new Error('The guest has asked for more already.');
    watch.reader = { state: 'waiting' };
    this.#sendNext(watch, watch.source).catch(() => this.session.end());
  }

  /** Makes the node send a message, unless the watch has reached the revision. */
  #advance(watch: GuestWatch, revision: number): void {
    if (revision < (watch.scope.from ?? 0)) return;
    this.session.charge(REQUEST_COST.keyRead);
    watch.source?.reach(revision);
  }

  /**
   * If the message contains the guest's receipt, advances all its watches to that revision. An action resolves only
   * once all views have reached it, so this saves a round trip.
   */
  #advanceAllToReceiptIn(message: WatchMessage): void {
    if (message.type !== 'changes') return;
    const receiptKey = RECEIPTS_PREFIX + this.session.tab;
    const receipt = message.changes.findLast(({ key }) => key === receiptKey);
    if (receipt === undefined) return;
    for (const watch of this.#watches.values()) this.#advance(watch, receipt.revision);
  }

  /**
   * Replaces a watch's additional scopes. Ends the watch instead if it started without `also`, or a scope is forbidden.
   */
  #replaceExtraScopes(watch: GuestWatch, scopes: readonly KeyScope[], windows?: ScopeWindows): void {
    if (watch.scope.also === undefined || !this.session.authorize(watch.id, scopes)) {
      this.#end(watch);
      return;
    }
    const also = withWindows(this.session, scopes, windows);
    watch.scope = { ...watch.scope, also };
    watch.source?.watchAlso(also);
  }

  #end(watch: GuestWatch): void {
    const { source } = watch;
    this.#watches.delete(watch.id);
    if (source === null || watch.reader.state === 'holding') {
      void source?.return();
      return;
    }
    this.#ending.add(source);
    source.ask();
  }

  #isOpen(watch: GuestWatch): boolean {
    return this.#watches.get(watch.id) === watch;
  }

  /** Starts the watch in the task queue, because its first message may contain a full state. */
  #start(watch: GuestWatch, isConfirmed: boolean): void {
    const { session } = this;
    session.enqueue(async () => {
      if (!this.#isOpen(watch)) return;
      const scope = { ...watch.scope, filter: session.permit.readable, ...(isConfirmed && { isConfirmed }) };
      const source = session.member.data.open(scope, function* (message) {
        yield message;
      });
      watch.source = source;
      // Request a message immediately. A resumed watch would otherwise occupy its task slot until a key changes.
      if (watch.scope.from !== undefined) source.ask();
      await this.#sendNext(watch, source);
    });
  }

  async #sendNext(watch: GuestWatch, source: Watch<WatchMessage>): Promise<void> {
    const { session } = this;
    await session.drained();
    const { value: message } = await source.next();
    if (this.#ending.delete(source)) {
      void source.return();
      session.charge(JSON.stringify(message ?? '').length * REQUEST_COST.droppedChar);
    }
    if (message === undefined || !this.#isOpen(watch)) return;
    watch.scope = scopeAfter(watch.scope, message);
    watch.reader = { state: 'holding', ticks: 0 };
    this.#advanceAllToReceiptIn(message);
    await session.send({ type: 'watch', id: watch.id, message: this.#withoutForbiddenKeys(message) });
  }

  /** The node already filters forbidden keys. Check again, so that a bug in one check leaks nothing. */
  #withoutForbiddenKeys(message: WatchMessage): WatchMessage {
    const isAllowed = ({ key }: { readonly key: string }): boolean => this.session.permit.allows({ key });
    const filtered: WatchMessage =
      message.type === 'state'
        ? { ...message, items: message.items.filter(isAllowed) }
        : { ...message, changes: message.changes.filter(isAllowed) };
    const { also, windows } = message;
    return {
      ...filtered,
      ...(also !== undefined && { also: { ...also, items: also.items.filter(isAllowed) } }),
      ...(windows !== undefined && { windows: { ...windows, items: windows.items.filter(isAllowed) } }),
    };
  }
}
