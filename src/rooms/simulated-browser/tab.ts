import { expose } from 'comlink';
import { roomPrefix, STORAGE_KEYS, type BrowserKey } from '../../shared/base/storage-keys.ts';
import {
  deriveKeys,
  roomIdOf,
  guestNetworkOf,
  Mesh,
  PAGE_LIMITS,
  RELOAD,
  TEST_HOOK,
  type AppSetup,
  type GuestNetwork,
  type NodeWorker,
  type PageEvent,
  type PageLimits,
  type RoomPlatform,
  type TestHook,
  type WorkerFailure,
} from '../library/platform.ts';
import { openGuest, type Guest, type GuestOptions } from '../library/guest.ts';
import {
  createCluster,
  deleteAllClusters,
  deleteCluster,
  listClusters,
  openCluster,
  type Cluster,
  type ClusterOptions,
  type CreateOptions,
  type KnownCluster,
  type NoSchemas,
  type Schemas,
} from '../library/index.ts';
import type { NodeConfig } from '../../shared/config/node-config.ts';
import type { NodeApi } from '../../node/contract/contract.ts';
import type { RoomWorkerPlatform } from '../library/worker/platform/platform.ts';
import { WORKER_LIMITS, type WorkerLimits } from '../../node/platform/worker-limits.ts';
import type { Replica } from '../../node/replica/replica.ts';
import { APP_NODE, type AppKind, createRoomWorker } from '../library/worker/app-node.ts';
import { BroadcastNetwork } from '../../node/transport/broadcast.ts';
import type { SimBrowser } from './device/browser.ts';
import type { SimWebStorage } from './device/web-storage.ts';
import { createChannel } from '../../sim/threads/port.ts';
import type { Taps } from './taps.ts';
import { Thread } from '../../sim/threads/thread.ts';
import type { DurationRange, VirtualTime } from '../../sim/threads/virtual-time.ts';
import { createCipher } from './web/cipher.ts';
import type { SimLinks } from './web/links.ts';

export interface SimTabOptions {
  readonly config: NodeConfig;
  /** The delay of each message between page and worker. */
  readonly portMs: DurationRange;
  /** How long a page takes to see another page's change to `localStorage`. Defaults to 0. */
  readonly storageLagMs?: number;
  /** Overrides for the platform limits that a real browser uses. */
  readonly limits?: Partial<PageLimits & WorkerLimits>;
  /** Called for each node that starts. */
  readonly onReplica?: (replica: Replica, worker: Thread, clusterId: string, browser: SimBrowser) => void;
}

/** The state shared by all tabs of a run. */
interface TabWorld {
  readonly time: VirtualTime;
  readonly links: SimLinks;
  readonly taps: Taps;
  readonly options: SimTabOptions;
}

/** Selects the messages to stall. A tab's ports are numbered in creation order. */
type IsStalled = (port: number, message: unknown) => boolean;

interface SimWorker {
  readonly thread: Thread;
  /** The worker's replica, or null while its node is starting. */
  replica: Replica | null;
  /** Ends the worker with an uncaught error, which the page receives. */
  crash(): void;
}

const BASE_URL = 'https://app.test/';
const WORKER_LOAD_MS: DurationRange = [5, 150];
const ITEMS_IN_A_TASK = 32;

/** A browser tab. Its page and its workers run the production code of the library. */
export class SimTab {
  /** The current page. Each reload replaces it. */
  page: Thread;
  portMs: DurationRange;
  /** The messages that the library has written to the console. */
  readonly notices: string[] = [];
  /** True if no new worker can start, as when a deploy has removed its script. Reset when the page ends. */
  isWorkerGone = false;
  /** The limits that this tab's pages read. A change takes effect at once. */
  readonly pageLimits: Record<keyof PageLimits, number>;
  protected readonly time: VirtualTime;
  #worker: SimWorker | null = null;
  readonly #workers = new Set<SimWorker>();
  #ports = 0;
  #stall: { readonly untilMs: number; readonly isStalled: IsStalled } | null = null;
  readonly sessionStorage: SimWebStorage;
  readonly #listeners = new Set<(event: PageEvent) => void>();
  readonly #usedKeys = new Set<string>();

  constructor(
    private readonly world: TabWorld,
    readonly browser: SimBrowser,
  ) {
    this.time = world.time;
    this.page = new Thread(world.time, browser);
    this.sessionStorage = browser.createSessionStorage();
    browser.localStorage.lagMs = world.options.storageLagMs ?? 0;
    this.portMs = world.options.portMs;
    this.pageLimits = { ...PAGE_LIMITS, ...world.options.limits };
  }

  /** The worker that last claimed a member for this tab itself, not as a stand-in. */
  get worker(): SimWorker | null {
    return this.#worker;
  }

  /** All running workers, including stand-ins. */
  get workers(): SimWorker[] {
    return [...this.#workers];
  }

  /** How many listeners the page has added to its browser. */
  get listeners(): number {
    return this.#listeners.size + this.browser.listenersOf(this.page);
  }

  /** The guests' network, as the current page sees it. */
  get guestNetwork(): GuestNetwork {
    const { links, taps } = this.world;
    return taps.tapGuests(this.page, guestNetworkOf(links.webOf(this.page, this.browser)));
  }

  openCluster<V = string, S extends Schemas = NoSchemas>(
    options: ClusterOptions<V, S>,
  ): Promise<Cluster<V, S>> {
    return this.inPage(() => openCluster(options as never) as Promise<never>);
  }

  openGuest<V = string, S extends Schemas = NoSchemas>(options: GuestOptions<V, S>): Promise<Guest<V, S>> {
    return this.inPage(() => openGuest(options as never) as Promise<never>);
  }

  createCluster<V = string>(options: CreateOptions<V>): Promise<Cluster<V>> {
    return this.inPage(() => createCluster(options as never) as Promise<never>);
  }

  listClusters(options: { readonly app: string }): Promise<KnownCluster[]> {
    return this.inPage(() => listClusters(options));
  }

  deleteCluster(options: Parameters<typeof deleteCluster>[0]): Promise<void> {
    return this.inPage(() => deleteCluster(options));
  }

  deleteAllClusters(options: Parameters<typeof deleteAllClusters>[0]): Promise<void> {
    return this.inPage(() => deleteAllClusters(options));
  }

  /** The library's entry functions use this tab until `call` returns. */
  inPage<T>(call: () => T): T {
    const former: unknown = Reflect.get(globalThis, TEST_HOOK);
    Reflect.set(globalThis, TEST_HOOK, this.hook());
    try {
      return call();
    } finally {
      Reflect.set(globalThis, TEST_HOOK, former);
    }
  }

  /** Directs the library to the current page of this tab. */
  hook(): TestHook {
    return {
      simulated: { platform: this.#platform(this.page), baseUrl: BASE_URL, guestNetwork: this.guestNetwork },
      adjust: (setup, options) => this.adjust(setup, options as ClusterOptions),
    };
  }

  protected adjust<V>(setup: AppSetup<V>, { voters, storage }: ClusterOptions): AppSetup<V> {
    const config = { ...this.world.options.config, ...(storage && { storage: { kind: storage } }) };
    const voting = {
      quorum: setup.config.voting.quorum,
      voters: voters ?? config.servers.length,
    };
    return {
      ...setup,
      config: { ...config, voting },
      onNotice: ({ text }) => this.notices.push(text),
    };
  }

  /** The kind of node that a new worker runs. */
  protected kindOf(_worker: Thread): AppKind {
    return APP_NODE;
  }

  protected createMesh(...parts: ConstructorParameters<typeof Mesh>): Mesh {
    return new Mesh(...parts);
  }

  /** The calls that a new worker offers to its page. */
  protected serve(platform: RoomWorkerPlatform, kind: AppKind, _worker: Thread): Pick<NodeApi, 'claim'> {
    return createRoomWorker(platform, kind);
  }

  dispatch(event: PageEvent): void {
    this.page.run(() => {
      for (const listener of this.#listeners) listener(event);
    });
  }

  /** Ends the page and its workers without notice. */
  close(): void {
    this.page.kill();
    this.isWorkerGone = false;
    this.#listeners.clear();
    this.#usedKeys.clear();
  }

  /** The user closes the tab, so its page gets `pagehide` first. */
  closeWithGoodbye(): void {
    this.sayGoodbye();
    this.crash();
  }

  /** Dispatches `pagehide` to the page. */
  sayGoodbye(): void {
    const { page } = this;
    this.dispatch('departing');
    page.run(() => this.browser.hide(page));
  }

  /** The browser freezes the page after telling it. Returns the function that resumes it. */
  freeze(): () => void {
    const { page } = this;
    if (this.browser.isAsleep || page.isFrozen) return () => undefined;
    this.dispatch('departing');
    page.freeze();
    return () => {
      page.thaw();
      if (page === this.page) this.dispatch('resumed');
    };
  }

  /** iOS hides the page, and stops it and its worker after `afterMs`, without an event. Returns the function that shows it again. */
  suspend(afterMs: number): () => void {
    const { page } = this;
    if (this.browser.isAsleep || page.isFrozen) return () => undefined;
    let threads: Thread[] = [];
    this.dispatch('suspending');
    const cancel = page.after(afterMs, () => {
      threads = this.#worker === null ? [page] : [page, this.#worker.thread];
      for (const thread of threads) thread.freeze();
    });
    return () => {
      cancel();
      for (const thread of threads) thread.thaw();
      if (page === this.page) this.dispatch('visible');
    };
  }

  /** Ends the page without a goodbye, and gives the tab a new page that has no cluster open. */
  crash(): void {
    this.close();
    this.world.links.unload(this.page);
    this.page = new Thread(this.time, this.browser);
  }

  /** Called for each message between this tab's page and a worker. */
  protected portDelay(_sender: Thread): number {
    return this.time.draw(this.portMs);
  }

  /** Delays the selected messages between the page and its workers until `forMs` has passed. */
  stallPorts(forMs: number, isStalled: IsStalled): void {
    this.#stall = { untilMs: this.time.now + forMs, isStalled };
  }

  #createChannel(first: Thread, second: Thread): MessageChannel {
    const port = (this.#ports += 1);
    return createChannel(first, second, (sender, message) => {
      const stalledMs =
        this.#stall?.isStalled(port, message) === true ? this.#stall.untilMs - this.time.now : 0;
      return Math.max(0, stalledMs) + this.portDelay(sender);
    });
  }

  #platform(page: Thread): RoomPlatform {
    const { time, browser } = this;
    const { links, taps } = this.world;
    const web = links.webOf(page, browser);
    const localStorage = browser.localStorage.of(page);
    return {
      clock: page,
      limits: this.pageLimits,
      createChannel: () => this.#createChannel(page, page),
      startWorker: () => this.#startWorker(page),
      openSocket: (url) => web.openSocket(url),
      withLock: (...request) => web.withLock(...request),
      heldLocks: () => Promise.resolve(browser.locks.query().held),
      holdLock: (name) => Promise.resolve(browser.locks.share(page, name)),
      openMesh: (options, host, handlers) =>
        taps.tapMesh(page, handlers, (tapped) => this.createMesh(web, options, host, tapped)),
      createSecret: () => time.createId(),
      deriveKeys: (secret, app) => deriveKeys(secret, app, web.crypto),
      roomIdOf: (secret) => roomIdOf(secret, web.crypto),
      claimSelfId: (clusterId, id) => Promise.resolve(browser.claimSelfId(clusterId, id)),
      openCatalog: (app) => browser.openCatalog(page, app),
      rollbacks: browser.storage.rollbackStoreOf(page),
      records: browser.storage.recordStoreOf(page),
      tabStorage: this.sessionStorage.of(page),
      browserStorage: localStorage,
      storedKeys: () => localStorage.keys() as BrowserKey[],
      openAppStore: (app) => browser.appStores.open(page, app),
      tryToStore: (key, value) => {
        localStorage.setItem(key, value);
        return localStorage.getItem(key) === value;
      },
      canShareHints: () => {
        const key = STORAGE_KEYS.probe.key();
        browser.localStorage.set(key, '');
        return browser.localStorage.delete(key);
      },
      usedKeys: this.#usedKeys,
      hasServiceWorker: () => browser.hasServiceWorker,
      announceDeletion: (clusterId) => {
        for (const [listener, thread] of browser.deletionListeners)
          thread.after(1, () => listener(clusterId));
      },
      onDeletion: (listener) => {
        browser.deletionListeners.set(listener, page);
        return () => browser.deletionListeners.delete(listener);
      },
      hasReplica: (clusterId) => Promise.resolve(browser.storage.hasReplica(clusterId)),
      listReplicas: (clusterId) => Promise.resolve(browser.storage.replicasOf(clusterId)),
      eraseRoom: (clusterId) => this.#eraseRoom(page, clusterId),
      onPageEvent: (listener) => {
        this.#listeners.add(listener);
        return () => this.#listeners.delete(listener);
      },
    };
  }

  #eraseRoom(page: Thread, clusterId: string): Promise<void> {
    const { browser } = this;
    browser.storage.erase(clusterId);
    browser.selfIds.delete(clusterId);
    for (const hints of [browser.localStorage.of(page), this.sessionStorage.of(page)])
      for (const key of hints.keys()) if (key.startsWith(roomPrefix(clusterId))) hints.removeItem(key);
    return Promise.resolve();
  }

  #startWorker(page: Thread): NodeWorker {
    const thread = new Thread(this.time, this.browser);
    this.world.taps.onTransition('start', page);
    const terminate = (): void => thread.kill();
    let onFailure: (failure: WorkerFailure) => void = () => undefined;
    const worker: SimWorker = {
      thread,
      replica: null,
      crash: () => {
        if (!thread.isAlive) return;
        terminate();
        page.after(this.portDelay(thread), () =>
          onFailure({ reason: 'it has crashed.', advice: { code: 'follow-message', text: '' } }),
        );
      },
    };
    this.#workers.add(worker);
    thread.onEnd(() => this.#workers.delete(worker));
    const { onReplica } = this.world.options;
    const platform = this.#workerPlatform(thread);
    const kind = this.kindOf(thread);
    const start: AppKind['start'] = async (parts) => {
      const node = await kind.start(parts);
      worker.replica = node.core;
      onReplica?.(node.core, thread, parts.clusterId, this.browser);
      return node;
    };
    const { port1, port2 } = this.#createChannel(page, thread);
    thread.after(this.time.draw(WORKER_LOAD_MS), () => {
      if (this.isWorkerGone) {
        page.after(0, () => onFailure({ reason: 'it could not be loaded.', advice: RELOAD }));
        return;
      }
      const api = this.serve(platform, { ...kind, start }, thread);
      const claim: typeof api.claim = (options) => {
        if (options.isStandIn !== true) this.#worker = worker;
        return api.claim(options);
      };
      expose({ ...api, claim }, port2);
    });
    const endpoint = Object.assign(port1, { terminate });
    page.onEnd(() => endpoint.terminate());
    // Unlike in a browser, an ended page's promise callbacks still run, so terminate any worker that they start.
    if (!page.isAlive) terminate();
    return {
      worker: endpoint,
      failure: new Promise((resolve) => (onFailure = resolve)),
    };
  }

  #workerPlatform(thread: Thread): RoomWorkerPlatform {
    const { time, browser } = this;
    return {
      ...browser.storage.platformOf(thread),
      rollbacks: browser.storage.rollbackStoreOf(thread),
      sha256: (data) => createCipher(thread).subtle.digest('SHA-256', data),
      clock: thread,
      limits: { ...WORKER_LIMITS, ...this.world.options.limits },
      randomSeed: () => time.draw([0, 2 ** 32 - 1]),
      createId: () => time.createId(),
      acquireLock: (name, timeoutMs) => browser.locks.acquire(thread, name, timeoutMs),
      queryLocks: () => thread.sleep(1).then(() => browser.locks.query()),
      openLocalLinks: (name) => new BroadcastNetwork(this.world.links.openBroadcast(thread, browser, name)),
      inShortTasks: async (items, work) => {
        for (const [at, item] of [...items].entries()) {
          if (at % ITEMS_IN_A_TASK === 0) await thread.sleep(1);
          work(item);
        }
      },
    };
  }
}
