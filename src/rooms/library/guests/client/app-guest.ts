import type { DeviceClock, Moment } from '../../../../shared/base/clock.ts';
import { ClusterError } from '../../../../tab/api/cluster-error.ts';
import type { Guest, GuestStatus } from '../../api/guest-types.ts';
import type * as Data from '../../../../tab/api/types.ts';
import type * as T from '../../api/types.ts';
import { createLiveView } from '../../data/views/live.ts';
import { eraseViews } from '../../data/views/view-store.ts';
import { eraseViewsLater } from '../../data/views/closed-views.ts';
import type { ReadDeps } from '../../../../tab/data/reads/readable-data.ts';
import { createCommonSeam, TAB_PARTS, type TabParts } from '../../seam/common-seam.ts';
import { remedyFor, remedyForHosts, type Remedy, type RemedyPlatform } from '../../status/remedy.ts';
import { INSPECTION, kindOfCodec, type Inspection } from '../../seam/inspection.ts';
import { SEAM, type GuestSeam } from '../../seam/seam.ts';
import { nextChange } from '../../status/next-change.ts';
import type { RoomPlatform } from '../../common/room-platform.ts';
import { Channels } from '../../topics/channels.ts';
import { SharedClock } from '../../topics/shared-clock.ts';
import type { CacheStore } from '../cache/cache-store.ts';
import { GuestCache } from '../cache/guest-cache.ts';
import type { MemberSearch } from '../network/network.ts';
import { tabOf, type Grant } from '../protocol/grants.ts';
import {
  GUEST_PROTOCOL,
  PROBLEMS_TOPIC,
  PROGRESS_TOPIC,
  ROUND_TRIP_TOPIC,
  SIGHTING_TOPIC,
  type DataMessage,
  type EarlyRequest,
  type RoomProblem,
  type Sighting,
  type TopicDelivery,
  type Welcome,
} from '../protocol/messages.ts';
import type { MessageStream } from '../protocol/message-stream.ts';
import { Permit } from '../protocol/rights.ts';
import { Dialer } from './dialer.ts';
import { GuestData } from './guest-data.ts';
import type { GuestRevisions } from './guest-revisions.ts';
import { GuestPresence } from './guest-presence.ts';
import { PROBLEMS, statusOf, type GuestEnding } from './guest-status.ts';
import { GuestTopics, MEMBER } from './guest-topics.ts';
import type { LastSighting } from './last-sighting.ts';

export interface GuestSetup<V> extends ReadDeps<V> {
  readonly platform: RemedyPlatform &
    Pick<RoomPlatform, 'limits' | 'createSecret' | 'onPageEvent' | 'onDeletion'>;
  readonly app: string;
  readonly grant: Grant;
  /** The credentials. The invitation id is derived from the link's `token`, and the guest id from `secret`. */
  readonly token: string;
  readonly secret: string;
  readonly cache?: boolean;
  readonly cacheStore: CacheStore;
  readonly revisions: GuestRevisions;
  readonly lastSighting: LastSighting;
  /** The notices with which a tab announces that this guest has signed out. */
  readonly signOutNotices: readonly string[];
  /** Signs the browser out of the app's guest rooms. */
  forgetIdentities(): Promise<void>;
  /** Removes this guest's secret from IndexedDB, and this tab's saved guest link. */
  forgetOwn(): void;
  search(onChange: () => void): MemberSearch;
}

/** Implements the public `Guest` interface over a message stream to a member. */
export class AppGuest<V> extends EventTarget implements Guest<V> {
  readonly self: Guest['self'];
  readonly [SEAM]: GuestSeam;
  readonly [TAB_PARTS]: TabParts<GuestData<V>>;
  /** Defined only if the browser supports `Symbol.asyncDispose`. */
  declare [Symbol.asyncDispose]: () => Promise<void>;
  #status: GuestStatus;
  /** The invitation's terms as of the last `welcome` message, or null until the first. */
  #terms: T.InvitationTerms | null = null;
  #ending: GuestEnding | null = null;
  /** The problems of the room that has most recently served this guest. */
  #problems: readonly RoomProblem[] = [];
  /** Advice on how the user can update the guest's outdated actions, or null if they are not outdated. */
  #outdated: Remedy | null = null;
  /** The latest `welcome` message, or null until a member first admits the guest. */
  #lastWelcome: Welcome | null = null;
  /** This tab's id, from `tabOf`. */
  readonly #tab: string;
  readonly #clock: DeviceClock;
  readonly #data: GuestData<V>;
  readonly #cache: GuestCache | null;
  readonly #dialer: Dialer;
  readonly #topics: GuestTopics;
  readonly #sharedClock: SharedClock;
  readonly #channels: Channels;
  readonly #presences = new Map<string, GuestPresence<V>>();
  readonly #welcomeListeners = new Set<(isOtherOrigin: boolean, dialledOn: Moment) => void>();
  readonly #setup: GuestSetup<V>;
  readonly #stopListening: () => void;
  /** Stops listening for sign-outs. A revoked guest listens until it is closed, because it still shows its entries. */
  readonly #stopAwaitingSignOut: () => void;

  constructor(setup: GuestSetup<V>) {
    super();
    const { platform, grant, token, secret, lastSighting } = setup;
    const { clock } = platform;
    const tab = platform.createSecret();
    this.self = Object.freeze({ id: grant.guest, isKeeper: false, isGuest: true });
    this.#tab = tabOf(grant, tab);
    this.#clock = clock;
    this.#setup = setup;
    this.#cache = setup.cache === true ? new GuestCache(setup.cacheStore, clock) : null;
    this.#data = new GuestData(setup, {
      send: (request) => {
        this.#dialer.stream?.send(request);
        if (request.type !== 'feed') this.#dialer.onCall();
      },
      status: () => this.#status,
      roundTripMs: () => this.#roundTripMs(),
    });
    this.#data.seenRevisions = () => setup.revisions;
    this.#data.waits.onChange = () => clock.soon(() => this.#onChange());
    this.#dialer = new Dialer({
      clock,
      hello: () => ({
        type: 'hello',
        version: GUEST_PROTOCOL,
        token,
        secret,
        tab,
        sighting: lastSighting.token,
      }),
      random: () => fractionOf(platform.createSecret()),
      search: (onChange) => setup.search(onChange),
      earlyRequests: () => this.#data.earlyRequests(),
      onWelcome: (welcome, early, dialledOn) => this.#onWelcome(welcome, early, dialledOn),
      onMessage: (message) => this.#onMessage(message),
      onProgress: () => this.#data.progress.onAdvanced(),
      onLockedOut: (how) => {
        // Erase the cache even without the `cache` option, because an earlier page may have filled it.
        setup.cacheStore.erase();
        this.#end(how);
      },
      onChange: () => this.#onChange(),
    });
    const topics = new GuestTopics(
      this.#tab,
      () => this.#dialer.stream,
      () => this.#dialer.onCall(),
    );
    this.#topics = topics;
    topics.on(PROBLEMS_TOPIC, (problems: RoomProblem[]) => {
      this.#problems = problems;
      this.#onChange();
    });
    topics.on(SIGHTING_TOPIC, (sighting: Sighting) => lastSighting.save(sighting));
    topics.on(PROGRESS_TOPIC, () => this.#data.progress.onAdvanced());
    topics.on(ROUND_TRIP_TOPIC, (tripMs: number) => this.#dialer.onClusterTrip(tripMs));
    this.#sharedClock = new SharedClock({
      clock,
      topics,
      reference: () => (topics.page === null ? null : MEMBER),
      hasQuorum: () => topics.page !== null,
      store: () => undefined,
    });
    this.#channels = new Channels(clock, topics, grant.guest, (channel) => this.#checkChannel(channel));
    this[TAB_PARTS] = { data: this.#data, topics, sharedClock: this.#sharedClock };
    this[SEAM] = this.#createSeam(setup);
    this.#stopListening = platform.onPageEvent((event) => {
      this.#cache?.flush();
      if (event === 'departing') this.#dialer.hangUp();
    });
    this.#stopAwaitingSignOut = platform.onDeletion((id) => {
      if (setup.signOutNotices.includes(id)) this.#signOut();
    });
    if (typeof Symbol.asyncDispose === 'symbol') this[Symbol.asyncDispose] = () => this.close();
    this.#status = this.#buildStatus();
  }

  get [INSPECTION](): Inspection<MessageStream> {
    return { codec: kindOfCodec(this.#setup.codec), streams: this.#dialer.streams };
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

  async get(key: string, options?: Data.ReadOptions): Promise<Data.Entry<V> | null> {
    return this.#data.get(key, options);
  }

  async entries(range?: Data.Range, options?: Data.ReadOptions): Promise<Data.Entry<V>[]> {
    return this.#data.entries(range, options);
  }

  watch(
    scope: Data.Watched,
    options: Data.WatchOptions & { readonly batch: true },
  ): AsyncIterableIterator<Data.WatchBatch<V>>;
  watch(scope: Data.Watched, options?: Data.WatchOptions): AsyncIterableIterator<Data.KeyChange<V>>;
  watch(scope: Data.Watched, options?: Data.WatchOptions): AsyncIterableIterator<unknown> {
    return this.#data.watch(scope, options);
  }

  live(options: Data.LiveOptions & { readonly predict: true }): Data.PredictingView<V>;
  live(options: Data.LiveOptions): Data.LiveView<V>;
  live(options: Data.LiveOptions): Data.LiveView<V> {
    return createLiveView(this.#data, options, this.#cache);
  }

  presence(name: string): Data.Presence<V> {
    const forget = (): void => void this.#presences.delete(name);
    const presence = this.#presences.get(name) ?? new GuestPresence(this.#data, name, this.#tab, forget);
    this.#presences.set(name, presence);
    return presence.hold();
  }

  channel<M>(name: string): Data.Channel<M> {
    return this.#channels.open(name);
  }

  now(): number {
    return this.#sharedClock.now();
  }

  async close(): Promise<void> {
    const { openWrites } = this.#data;
    if (!openWrites.isIdle) await openWrites.drain(this.#data.startTimeout({}));
    const { platform, signOutNotices } = this.#setup;
    if (this.#status.phase !== 'closed') eraseViewsLater(platform, this.#data, signOutNotices);
    this.#closeNow();
  }

  #closeNow(): void {
    this.#stopAwaitingSignOut();
    if (this.#status.phase !== 'closed') this.#end('closed');
  }

  forget(): Promise<void> {
    const forgetting = this.#setup.forgetIdentities();
    this.#signOut();
    return forgetting;
  }

  /**
   * Erases the guest's link and cache, and then closes it. Closing comes last because it fires `change`, whose
   * listeners may reload the page or open another guest. Only the calling tab changes `localStorage`, because this one may
   * not see the next guest's secret yet.
   */
  #signOut(): void {
    this.#setup.forgetOwn();
    this.#setup.cacheStore.erase();
    this.#closeNow();
    eraseViews(this.#data);
  }

  #createSeam({ platform, app }: GuestSetup<V>): GuestSeam {
    return {
      ...createCommonSeam(this[TAB_PARTS], platform),
      kind: 'guest',
      opening: this.#tab,
      cache: this.#cache,
      invitation: () => (this.#terms === null ? null : { id: this.#terms.id, label: this.#terms.label }),
      refusal: (want) => this.#data.permit?.refusal(want) ?? null,
      lacksExecutor: () => this.#dialer.stream !== null && this.#problems.includes('older-tabs'),
      remedyForMembers: () => remedyForHosts(this.#problems.includes('needs-deploy')).text,
      noteVersion: (highest, isOutdated) => {
        const remedy = remedyFor(platform, `actions/${app}`, { highest, isOutdated });
        // Defer the `change` event, so that the app's listeners cannot reenter the add-on that is calling this method.
        if (remedy !== this.#outdated) this.#clock.soon(() => this.#onChange());
        this.#outdated = remedy;
        return remedy?.text ?? null;
      },
      onWelcome: (listener) => void this.#welcomeListeners.add(listener),
    };
  }

  /**
   * Returns the longer of two round trips: guest to member, and member to cluster. Until a clock synchronization has
   * measured the first, the duration of the admission is used instead.
   */
  #roundTripMs(): number {
    const { admissionMs = 0, clusterTripMs = 0 } = this.#dialer.serving ?? {};
    return Math.max(this.#sharedClock.roundTripMs ?? admissionMs, clusterTripMs);
  }

  /** Throws if the guest is revoked, or knows that it may not use the channel. */
  #checkChannel(channel: string): void {
    const { failure, permit } = this.#data;
    if (failure?.code === 'forbidden') throw failure;
    const refusal = permit?.refusal({ channel }) ?? null;
    if (refusal !== null) throw refusal;
  }

  #onMessage(message: DataMessage | TopicDelivery): void {
    if (message.type === 'topic') this.#topics.receive(message);
    else this.#data.onMessage(message);
  }

  /** Switches to the member that sent `welcome`. Resolves once that member has written the guest's presence entries. */
  #onWelcome(welcome: Welcome, early: readonly EarlyRequest[], dialledOn: Moment): Promise<unknown> {
    const { terms, history, origin, time, problems, sighting } = welcome;
    const last = this.#lastWelcome ?? welcome;
    // Detect a move to or from a restored cluster.
    const isOtherOrigin = history !== last.history && origin !== last.origin;
    this.#lastWelcome = welcome;
    this.#setup.lastSighting.save(sighting);
    this.#problems = problems;
    this.#adoptTerms(terms, time);
    // `time` is behind by the message's latency. The response to `ask` corrects that.
    if (!this.#sharedClock.isSet) this.#sharedClock.set(time - this.#clock.deviceNow());
    this.#sharedClock.ask();
    this.#setup.revisions.onWelcome(history, origin);
    this.#data.onWelcome(new Permit(terms, this.#tab), history, early);
    const writes = [...this.#presences.values()].map((presence) => presence.writeAgain());
    for (const listener of this.#welcomeListeners) listener(isOtherOrigin, dialledOn);
    this.#onChange();
    return Promise.allSettled(writes);
  }

  #adoptTerms(terms: T.InvitationTerms, time: number): void {
    const { cacheStore } = this.#setup;
    const differs = (known: unknown): boolean => JSON.stringify(known) !== JSON.stringify(terms);
    if (differs(this.#terms)) this.#terms = terms;
    if (this.#cache !== null) this.#cache.onWelcome(terms, time);
    // An earlier page with the `cache` option may have stored entries that the guest may no longer read.
    else if (differs(cacheStore.read()?.terms ?? terms)) cacheStore.erase();
  }

  /** Shuts the guest down. This can run twice, because a revoked guest may be closed later. */
  #end(ending: GuestEnding): void {
    const isFirst = this.#ending === null;
    this.#ending = ending;
    if (isFirst) this.#dialer.close();
    this.#cache?.flush();
    this.#stopListening();
    this.#sharedClock.close();
    this.#data.end(
      ending === 'closed' ? null : new ClusterError('forbidden', 'failed', PROBLEMS[ending].message),
    );
    this.#onChange();
  }

  #buildStatus(): GuestStatus {
    const { platform, app } = this.#setup;
    return statusOf({
      dialer: this.#dialer,
      now: this.#clock.now(),
      ending: this.#ending,
      isSlow: this.#data.waits.awaited !== null,
      problems: this.#problems,
      outdated: this.#outdated,
      // A refusal does not include the member's protocol version, so assume the next version.
      remedyForProtocol: () =>
        remedyFor(platform, `protocol/${app}`, { highest: GUEST_PROTOCOL + 1, isOutdated: true }),
      invitation: this.#terms ?? this.#cache?.terms ?? null,
    });
  }

  #onChange(): void {
    const status = this.#buildStatus();
    if (JSON.stringify(status) === JSON.stringify(this.#status)) return;
    this.#status = status;
    this.dispatchEvent(Object.assign(new Event('change'), { status }));
  }
}

/** Hashes a random id to a number in [0, 1). Unlike `Math.random()`, this is reproducible from a simulator's seed. */
function fractionOf(id: string): number {
  const MODULUS = 1_000_003;
  let hash = 0;
  for (const char of id) hash = (hash * 67 + char.charCodeAt(0)) % MODULUS;
  return hash / MODULUS;
}
