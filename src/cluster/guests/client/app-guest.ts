import { createCallerSeam, SEAM, type CallerSeam } from '../../seam/caller-seam.ts';
import { Channels, type Message } from '../../topics/channels.ts';
import { ClusterError } from '../../api/cluster-error.ts';
import { createLiveView } from '../../data/reads/live.ts';
import type { ReadDeps } from '../../data/reads/readable-data.ts';
import { nextChange } from '../../status/next-change.ts';
import type { Platform } from '../../supervisor/platform.ts';
import { SharedClock } from '../../topics/shared-clock.ts';
import type { PeerTopics } from '../../topics/topics.ts';
import type * as T from '../../api/types.ts';
import { tabOf, type Grant } from '../protocol/grants.ts';
import type { MemberSearch } from '../network/network.ts';
import { GUEST_PROTOCOL, type MemberMessage } from '../protocol/messages.ts';
import { Permit } from '../protocol/rights.ts';
import type { Guest, GuestStatus } from '../../api/guest-types.ts';
import { Dialer } from './dialer.ts';
import { GuestData } from './guest-data.ts';
import { GuestPresence } from './guest-presence.ts';
import { phaseOf, REVOKED } from './guest-status.ts';
import { DuplicateFilter } from './duplicate-filter.ts';

export interface GuestSetup<V> extends ReadDeps<V> {
  readonly platform: Pick<Platform, 'clock' | 'createSecret' | 'onPageEvent'>;
  readonly grant: Grant;
  /** The invitation's id is the digest of `token`, and the guest's id that of `secret`. */
  readonly token: string;
  readonly secret: string;
  search(onChange: () => void): MemberSearch;
}

/** The name by which a guest's topics know its only peer. */
const MEMBER = 'member';
/** A guest whose line is this far behind drops what may be lost, or is sent again anyway. */
const MAX_QUEUED_CHARS = 256 * 1024;

/** `Guest` on top of a line to a member. */
export class AppGuest<V> extends EventTarget implements Guest<V> {
  readonly self: { readonly id: string };
  readonly [SEAM]: CallerSeam<V>;
  /** Defined only where the browser has the symbol. */
  declare [Symbol.asyncDispose]: () => Promise<void>;
  #status: GuestStatus;
  #terms: T.InvitationTerms | null = null;
  readonly #tab: string;
  readonly #data: GuestData<V>;
  readonly #dialer: Dialer;
  readonly #clock: SharedClock;
  readonly #channels: Channels;
  readonly #heard = new DuplicateFilter();
  readonly #presences = new Map<string, GuestPresence<V>>();
  readonly #topicListeners = new Map<string, (body: never, page: string) => void>();
  readonly #stopListening: () => void;

  constructor(setup: GuestSetup<V>) {
    super();
    const { platform, grant, token, secret } = setup;
    const { clock } = platform;
    const tab = platform.createSecret();
    this.self = Object.freeze({ id: grant.guest });
    this.#tab = tabOf(grant, tab);
    const data = (this.#data = new GuestData(setup, {
      send: (request) => this.#dialer.line?.send(request),
      status: () => this.#status,
    }));
    this.#dialer = new Dialer({
      clock,
      hello: { type: 'hello', version: GUEST_PROTOCOL, token, secret, tab },
      random: () => fractionOf(platform.createSecret()),
      search: (onChange) => setup.search(onChange),
      onWelcome: (welcome) => this.#onWelcome(welcome),
      onMessage: (message) => this.#onMessage(message),
      onRevoked: () => this.#end(new ClusterError('forbidden', 'failed', REVOKED)),
      onChange: () => this.#onChange(),
    });
    data.waits.onChange = () => clock.soon(() => this.#onChange());
    const topics = this.#createTopics();
    this.#clock = new SharedClock({
      clock,
      topics,
      reference: () => topics.page && MEMBER,
      store: () => undefined,
    });
    this.#channels = new Channels(clock, topics, grant.guest, (channel) => {
      const refusal = data.failure?.code === 'forbidden' ? data.failure : data.permit?.refusal({ channel });
      if (refusal) throw refusal;
    });
    const guest = {
      opening: this.#tab,
      invitation: () => this.#terms && { id: this.#terms.id, label: this.#terms.label },
      refusal: (want: Parameters<Permit['refusal']>[0]) => data.permit?.refusal(want) ?? null,
    };
    this[SEAM] = createCallerSeam(
      { data, topics, listeners: new Set(), sharedClock: this.#clock, guest },
      platform,
    );
    this.#stopListening = platform.onPageEvent((event) => {
      if (event === 'departing') this.#dialer.hangUp();
    });
    if (typeof Symbol.asyncDispose === 'symbol') this[Symbol.asyncDispose] = () => this.close();
    this.#status = this.#buildStatus();
  }

  get status(): GuestStatus {
    return this.#status;
  }

  async ready({ signal }: { readonly signal?: AbortSignal } = {}): Promise<void> {
    for (;;) {
      signal?.throwIfAborted();
      if (this.#data.failure !== null) throw this.#data.failure;
      if (this.#status.phase === 'ready') return;
      await nextChange(this, signal);
    }
  }

  async get(key: string, options?: T.ReadOptions): Promise<T.Entry<V> | null> {
    return this.#data.get(key, options);
  }

  async entries(range?: T.Range, options?: T.ReadOptions): Promise<T.Entry<V>[]> {
    return this.#data.entries(range, options);
  }

  watch(
    scope: T.Watched,
    options: T.WatchOptions & { readonly batch: true },
  ): AsyncIterableIterator<T.WatchBatch<V>>;
  watch(scope: T.Watched, options?: T.WatchOptions): AsyncIterableIterator<T.KeyChange<V>>;
  watch(scope: T.Watched, options?: T.WatchOptions): AsyncIterableIterator<unknown> {
    return this.#data.watch(scope, options);
  }

  live(scope: T.LiveScope): T.LiveView<V> {
    return createLiveView(this.#data, scope);
  }

  presence(name: string): T.Presence<V> {
    const forget = (): void => void this.#presences.delete(name);
    const presence = this.#presences.get(name) ?? new GuestPresence(this.#data, name, this.#tab, forget);
    this.#presences.set(name, presence);
    return presence.hold();
  }

  channel<M>(name: string): T.Channel<M> {
    return this.#channels.open(name);
  }

  now(): number {
    return this.#clock.now();
  }

  close(): Promise<void> {
    if (this.#status.phase !== 'closed') this.#end(null);
    return Promise.resolve();
  }

  #createTopics(): PeerTopics {
    const dialer = this.#dialer;
    const tab = this.#tab;
    const broadcast = (type: string, body: unknown): void => {
      if (dialer.line !== null && dialer.line.queuedChars < MAX_QUEUED_CHARS)
        dialer.line.send({ type, body });
    };
    const send = (_page: string, topic: string, body: unknown): void => broadcast(topic, body);
    return {
      get page() {
        return dialer.line && tab;
      },
      get peers() {
        return dialer.line ? [MEMBER] : [];
      },
      on: (topic, listener) => void this.#topicListeners.set(topic, listener),
      send,
      deliver: send,
      broadcast,
    };
  }

  #onMessage(message: MemberMessage): void {
    if (
      message.type === 'topic' &&
      message.topic === 'channel' &&
      !this.#heard.isNew(message.body as Message)
    )
      return;
    if (message.type === 'topic') this.#topicListeners.get(message.topic)?.(message.body as never, MEMBER);
    else if ('id' in message) this.#data.onMessage(message);
  }

  async #onWelcome({ terms, history, time }: Extract<MemberMessage, { type: 'welcome' }>): Promise<void> {
    const seam = this[SEAM];
    this.#terms ??= terms;
    // This is late by the message's way. The response to `ask` corrects it.
    if (!this.#clock.isSet) this.#clock.set(time - seam.clock.deviceNow());
    this.#clock.ask();
    this.#data.onWelcome(new Permit(terms, this.#tab), history);
    const writes = [...this.#presences.values()].map((presence) => presence.writeAgain());
    for (const listener of seam.listeners) listener();
    this.#onChange();
    await Promise.allSettled(writes);
  }

  /** Null: the guest is closed. */
  #end(error: ClusterError | null): void {
    if (this.#data.failure === null) this.#dialer.close();
    this.#stopListening();
    this.#clock.close();
    this.#data.end(error);
    this.#onChange();
  }

  #buildStatus(): GuestStatus {
    const { failure } = this.#data;
    const { line, search } = this.#dialer;
    const { phase, message } =
      failure === null
        ? phaseOf(this.#dialer, this[SEAM].clock.now(), this.#data.waits.awaited)
        : failure.code === 'closed'
          ? ({ phase: 'closed', message: null } as const)
          : ({ phase: 'revoked', message: REVOKED } as const);
    const signaling = failure === null ? search.signaling : 'none';
    return {
      phase,
      message,
      hasQuorum: phase === 'ready',
      signaling,
      path: line?.wire.path ?? null,
      invitation: this.#terms,
    };
  }

  #onChange(): void {
    const status = this.#buildStatus();
    if (JSON.stringify(status) === JSON.stringify(this.#status)) return;
    this.#status = status;
    this.dispatchEvent(Object.assign(new Event('change'), { status }));
  }
}

/** A number from 0 to 1. It comes from the platform's ids, so the simulator's seed determines it. */
function fractionOf(id: string): number {
  const PRIME = 1_000_003;
  return Array.from(id).reduce((sum, char) => (sum * 67 + char.charCodeAt(0)) % PRIME, 0) / PRIME;
}
