import {
  withOthersAway,
  withoutRedirect,
  type Catalog,
  type CatalogEntry,
  type HintStorage,
} from '../../library/platform.ts';
import { SimAppStores } from './app-stores.ts';
import { SiteStorage } from './site-storage.ts';
import type { Device, Thread } from '../../../sim/threads/thread.ts';
import { Uplink } from './uplink.ts';
import type { DurationRange, VirtualTime } from '../../../sim/threads/virtual-time.ts';
import type { SimBroadcast } from './broadcast.ts';
import { WebLocks } from './web-locks.ts';
import { MAX_UNSAVED_MS, SimWebStorage } from './web-storage.ts';

export function hintStorage(items: Map<string, string>): HintStorage {
  return {
    getItem: (key) => items.get(key) ?? null,
    setItem: (key, value) => void items.set(key, value),
    removeItem: (key) => void items.delete(key),
  };
}

interface WindowListener {
  readonly page: Thread;
  readonly event: 'online' | 'pagehide';
  readonly listener: () => void;
}

/** All that a browser has stored at one moment. */
export interface SimProfile {
  readonly disks: ReturnType<SiteStorage['backUp']>;
  readonly rollbacks: SiteStorage['rollbacks'];
  readonly records: ReadonlyMap<string, unknown>;
  readonly localStorage: ReadonlyMap<string, string>;
  readonly selfIds: ReadonlyMap<string, string>;
  readonly appRecords: SimAppStores['records'];
  readonly catalogs: ReadonlyMap<string | null, CatalogEntry[]>;
}

/** One browser on a device of its own. */
export class SimBrowser implements Device {
  readonly storage: SiteStorage;
  /** The line to the internet. Devices that are given the same one form a site, such as an office. */
  uplink: Uplink;
  /** The line from the internet, which queues data in the same way. */
  readonly downlink: Uplink;
  readonly locks = new WebLocks();
  readonly appStores = new SimAppStores();
  readonly localStorage: SimWebStorage;
  /** The browser's own id in each cluster, keyed by cluster id. */
  readonly selfIds = new Map<string, string>();
  /** The open `BroadcastChannel`s, by their names. */
  readonly broadcasts = new Map<string, Set<SimBroadcast>>();
  /** The browsers that this one cannot connect to, even through the relay, although the signaling server lists them. */
  readonly blocked = new Set<SimBrowser>();
  /** Each message between this browser and another one takes this much longer. */
  extraDelayMs = 0;
  /** A service worker controls the site's pages. The scenario decides which version a page gets. */
  hasServiceWorker = false;
  /** An additional delay for each message, per link of this browser. */
  readonly linkDelaysMs = new Map<SimBrowser | 'server', number>();
  /** Messages between this browser and another one are kept until this virtual time, and then all arrive. */
  stalledUntil = 0;
  /** ICE takes this much longer to find a path for this browser. */
  iceDelayMs = 0;
  /** The device's date at virtual time zero. Changing it sets the clock. */
  epochMs: number;
  /** Each page's listener for deletions of clusters. */
  readonly deletionListeners = new Map<(clusterId: string) => void, Thread>();
  /** The clusters that each app knows. The most recent one is first. */
  readonly #catalogs = new Map<string | null, CatalogEntry[]>();
  readonly #listeners = new Set<WindowListener>();
  readonly #sessionStorages: SimWebStorage[] = [];
  #isOffline = false;
  #sleptMs = 0;
  #sleep: { readonly since: number; readonly tasks: (() => void)[] } | null = null;

  constructor(
    private readonly time: VirtualTime,
    diskMs: DurationRange,
  ) {
    this.storage = new SiteStorage(time, diskMs);
    this.localStorage = new SimWebStorage(time);
    this.uplink = new Uplink(time);
    this.downlink = new Uplink(time);
    this.epochMs = 1e12 + time.draw([0, 3_600_000]);
  }

  get awakeMs(): number {
    return (this.#sleep?.since ?? this.time.now) - this.#sleptMs;
  }

  get dateMs(): number {
    return this.epochMs + this.time.now;
  }

  get isAsleep(): boolean {
    return this.#sleep !== null;
  }

  /** Whether the browser is cut off from all other browsers and the server. */
  get isOffline(): boolean {
    return this.#isOffline;
  }

  set isOffline(isOffline: boolean) {
    const isBack = this.#isOffline && !isOffline;
    this.#isOffline = isOffline;
    for (const { page, event, listener } of this.#listeners)
      if (isBack && event === 'online') page.after(0, listener);
  }

  /** Whether the two devices reach each other without the uplink. A device is in its own site. */
  sharesSiteWith(other: SimBrowser): boolean {
    return other.uplink === this.uplink;
  }

  listen(page: Thread, event: WindowListener['event'], listener: () => void): () => void {
    const added = { page, event, listener };
    const remove = (): void => void this.#listeners.delete(added);
    this.#listeners.add(added);
    page.onEnd(remove);
    return remove;
  }

  /** How many listeners a page has on the window, and for deletions. */
  listenersOf(page: Thread): number {
    const pages = [...Array.from(this.#listeners, (each) => each.page), ...this.deletionListeners.values()];
    return pages.filter((each) => each === page).length;
  }

  /** Dispatches `pagehide` to a page. Call it within that page's last task. */
  hide(hidden: Thread): void {
    for (const { page, event, listener } of this.#listeners)
      if (page === hidden && event === 'pagehide') listener();
  }

  whenAwake(task: () => void): void {
    if (this.#sleep === null) task();
    else this.#sleep.tasks.push(task);
  }

  sleep(): void {
    this.#sleep ??= { since: this.time.now, tasks: [] };
  }

  wake(): void {
    if (this.#sleep === null) return;
    this.#sleptMs += this.time.now - this.#sleep.since;
    for (const task of this.#sleep.tasks) this.time.after(0, () => this.whenAwake(task));
    this.#sleep = null;
  }

  createSessionStorage(): SimWebStorage {
    const storage = new SimWebStorage(this.time);
    this.#sessionStorages.push(storage);
    return storage;
  }

  /**
   * Call this after ending all pages, to simulate a killed browser. Its Web Storage, including that of restored tabs,
   * returns to the state of `lostMs` ago.
   */
  onKilled(lostMs = this.time.draw([0, this.time.draw([0, 1]) === 0 ? 5000 : MAX_UNSAVED_MS])): void {
    for (const storage of [this.localStorage, ...this.#sessionStorages]) storage.revert(lostMs);
  }

  /** Writes Web Storage to the disk, as a browser does from time to time, and when it quits normally. */
  saveWebStorage(): void {
    for (const storage of [this.localStorage, ...this.#sessionStorages]) storage.save();
  }

  clearSiteData(): void {
    this.storage.clear();
    this.localStorage.clear();
    this.localStorage.save();
    this.selfIds.clear();
    this.appStores.records = new Map();
    this.#catalogs.clear();
  }

  backUp(): SimProfile {
    return {
      disks: this.storage.backUp(),
      rollbacks: this.storage.rollbacks,
      records: new Map(this.storage.records),
      localStorage: new Map(this.localStorage),
      selfIds: new Map(this.selfIds),
      appRecords: new Map(this.appStores.records),
      catalogs: new Map(this.#catalogs),
    };
  }

  /**
   * Replaces the stored data with a profile, which may come from another browser. This browser must have no open tabs.
   */
  restore({ disks, rollbacks, records, localStorage, selfIds, appRecords, catalogs }: SimProfile): void {
    this.clearSiteData();
    this.storage.restore(disks);
    this.storage.rollbacks = rollbacks;
    this.storage.records = new Map(records);
    for (const [key, value] of localStorage) this.localStorage.set(key, value);
    this.localStorage.save();
    for (const [clusterId, id] of selfIds) this.selfIds.set(clusterId, id);
    this.appStores.records = new Map(appRecords);
    for (const [app, entries] of catalogs) this.#catalogs.set(app, entries);
  }

  claimSelfId(clusterId: string, id: string): string {
    const claimed = this.selfIds.get(clusterId) ?? id;
    this.selfIds.set(clusterId, claimed);
    return claimed;
  }

  setCatalog(app: string, entries: CatalogEntry[]): void {
    this.#catalogs.set(app, entries);
  }

  catalogOf(app: string | null): CatalogEntry[] {
    return this.#catalogs.get(app) ?? [];
  }

  openCatalog(page: Thread, app: string | null): Catalog {
    const known = (): CatalogEntry[] => this.catalogOf(app);
    const find = (wanted: string): CatalogEntry | undefined =>
      known().find(({ secret }) => secret === wanted);
    const without = (unwanted: string): CatalogEntry[] => known().filter(({ secret }) => secret !== unwanted);
    const touch = (secret: string, more: Partial<CatalogEntry> = {}): void => {
      this.#catalogs.set(app, [
        { ...find(secret), secret, openedAt: this.dateMs, checkedAt: this.dateMs, ...more },
        ...without(secret),
      ]);
    };
    const remember = async (secret: string): Promise<void> => {
      await page.sleep(1);
      touch(secret);
    };
    return {
      list: () => Promise.resolve(known()),
      remember,
      redirect: async (secret, successor, examined = []) => {
        await page.sleep(2);
        touch(secret, { successor, isWhole: true, examined });
        touch(successor);
      },
      undoRedirect: async (secret) => {
        await page.sleep(1);
        const undone = known().map((each) => (each.secret === secret ? withoutRedirect(each) : each));
        this.#catalogs.set(app, undone);
      },
      setOthersAway: (secret, areAway, index) => {
        const update = (each: CatalogEntry): CatalogEntry =>
          (each.secret === secret ? withOthersAway(each, areAway, index) : null) ?? each;
        if (page.isAlive) this.#catalogs.set(app, known().map(update));
        return Promise.resolve();
      },
      update: async (secret, change) => {
        await page.sleep(2);
        const changed = change(find(secret));
        if (changed === undefined) return;
        const others = known().map((each) => (each.secret === secret ? changed : each));
        this.#catalogs.set(app, others.includes(changed) ? others : [changed, ...others]);
      },
      forget: async (secret) => {
        await page.sleep(1);
        this.#catalogs.set(app, without(secret));
      },
      rememberKnown: async (secret) => {
        if (find(secret) === undefined) return;
        await page.sleep(1);
        if (find(secret) !== undefined) touch(secret);
      },
      withMostRecent: async (open) => {
        const release = await this.locks.acquire(page, `catalog/${app}`, null);
        return open(known().find(({ successor }) => successor === undefined)?.secret ?? null).finally(
          release,
        );
      },
    };
  }
}
