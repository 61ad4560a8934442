import type { Cluster } from '../../../src/rooms/library/index.ts';
import type { SimTab } from '../../../src/rooms/simulated-browser/tab.ts';
import { SimTabs } from '../sim-tabs.ts';
import { StorageSteps } from './storage-steps.ts';

export const APP = { app: 'test', signaling: '/signaling' };

/** A backup with one key. Its snapshot does not fit a nearly full disk. */
export function backupWith(key: string): Blob {
  const lines = [
    { format: 'tabraft-backup', version: 1, app: APP.app, revision: 1 },
    { key, value: 'x'.repeat(10_000) },
    { end: true, keys: 1 },
  ];
  return new Blob(lines.map((line) => `${JSON.stringify(line)}\n`));
}

/** What a tab's user knows about its room. It outlives the page. */
interface Visit {
  /** The link with which the tab was opened. The app passes it again after a reload. */
  readonly link: string;
  /** The link of the room that the tab was in when its last call resolved. */
  promised: string;
  /** Whether the tab has been ready. */
  hasJoined: boolean;
  /** Whether the tab's last call has neither resolved nor rejected. */
  isUnsettled: boolean;
}

/** The browser whose storage is interrupted, and the other browsers of its room. */
export class Scene {
  readonly tabs: SimTabs;
  /** The tab that performs the operation. */
  readonly tab: SimTab;
  readonly browser: SimTab['browser'];
  readonly steps: StorageSteps;
  /** `tab`, and the browser's second tab if there is one. */
  readonly ownTabs: readonly SimTab[];
  readonly host: SimTab;
  readonly other: SimTab;
  /** The room that each tab has open. */
  readonly rooms = new Map<SimTab, Cluster>();
  /** The keys of the acknowledged writes that the browser has had. */
  readonly owed = new Set<string>();
  readonly visits = new Map<SimTab, Visit>();
  /** The links of all rooms that a tab has been in. */
  readonly links = new Set<string>();
  /** The keys that the browser had in each room before the operation, by the room's link. */
  readonly #hadBefore = new Map<string, readonly string[]>();
  /** The link of the first room. */
  link = '';
  /** The sign-out that has interrupted the operation, if any. */
  signingOut: Promise<void> | null = null;

  /** If `onlyReads` is true, the browser finds the room's data there, and adds nothing to it before the operation. */
  constructor(
    hasSecondTab: boolean,
    readonly onlyReads = false,
  ) {
    this.tabs = new SimTabs({});
    this.tab = this.tabs.openTab();
    this.browser = this.tab.browser;
    this.steps = new StorageSteps(this.browser);
    this.host = this.tabs.openTab();
    this.other = this.tabs.openTab();
    this.ownTabs = hasSecondTab ? [this.tab, this.tabs.openTab(this.browser)] : [this.tab];
  }

  get ownRooms(): Cluster[] {
    return this.ownTabs.flatMap((tab) => this.rooms.get(tab) ?? []);
  }

  roomOf(tab: SimTab): Cluster {
    const room = this.rooms.get(tab);
    if (room === undefined) throw new Error('The tab has no room open.');
    return room;
  }

  /** The tab creates the first room, and is its only voter. */
  async create(tab: SimTab): Promise<void> {
    const room = await this.restore(tab, 'first');
    this.link = room.invitation;
    await room.ready();
  }

  /** The tab creates a room from a backup that has this key. */
  async restore(tab: SimTab, key: string): Promise<Cluster> {
    const room = await tab.createCluster({ ...APP, from: backupWith(key) });
    return this.#enter(tab, room, room.invitation);
  }

  async open(tab: SimTab, invitation = this.link): Promise<Cluster> {
    const visit = this.visits.get(tab);
    if (visit !== undefined) visit.isUnsettled = true;
    return this.#enter(tab, await tab.openCluster({ ...APP, invitation }), invitation);
  }

  /** Reloads the tab with its link. */
  async reload(tab: SimTab): Promise<void> {
    this.close(tab);
    await this.open(tab, this.visits.get(tab)?.link);
  }

  /** Records what a call of the first tab promises. A call that settles after its page has ended promises nothing. */
  async track(call: Promise<unknown>): Promise<void> {
    const { page } = this.tab;
    const before = this.visits.get(this.tab);
    if (before !== undefined) before.isUnsettled = true;
    try {
      await call;
      const visit = this.visits.get(this.tab);
      if (visit !== undefined && page.isAlive) visit.promised = this.roomOf(this.tab).invitation;
    } finally {
      if (before !== undefined && page.isAlive) before.isUnsettled = false;
    }
  }

  #enter(tab: SimTab, room: Cluster, link: string): Cluster {
    const visit = { link, promised: room.invitation, hasJoined: false, isUnsettled: false };
    const observe = (): void => {
      visit.hasJoined ||= room.status.phase === 'ready';
      this.links.add(room.invitation);
    };
    room.addEventListener('change', observe);
    observe();
    this.visits.set(tab, visit);
    this.rooms.set(tab, room);
    return room;
  }

  /** The keys that a local read in `room` must return: those that the browser had there, or behind the tab's link. */
  keysDue(tab: SimTab, room: Cluster): string[] {
    const visit = this.visits.get(tab);
    const links = [room.invitation, ...(visit === undefined || visit.isUnsettled ? [] : [visit.link])];
    const had = new Set(links.flatMap((link) => this.#hadBefore.get(link) ?? []));
    return [...had].filter((key) => this.owed.has(key));
  }

  /** The user has asked to delete this room, so opening its link again need not show any data. */
  giveUp(link: string): void {
    this.#hadBefore.delete(link);
  }

  async join(...tabs: SimTab[]): Promise<void> {
    for (const tab of tabs) await (await this.open(tab)).ready();
    await this.tabs.sleep(1000);
  }

  /** Writes a key in the first tab, and then reads. */
  async write(key: string): Promise<void> {
    await this.roomOf(this.tab).put(key, '1');
    await this.read();
  }

  /** Waits for the browser's disk, and records the keys that the first tab shows. */
  async read(): Promise<void> {
    const room = this.roomOf(this.tab);
    await this.tabs.sleep(500);
    const keys = (await room.entries({}, { consistency: 'local' })).map(({ key }) => key);
    this.#hadBefore.set(room.invitation, keys);
    for (const each of keys) this.owed.add(each);
  }

  close(...tabs: SimTab[]): void {
    for (const tab of tabs) tab.sayGoodbye();
    this.crash(...tabs);
  }

  crash(...tabs: SimTab[]): void {
    for (const tab of tabs) {
      tab.crash();
      this.rooms.delete(tab);
    }
  }

  async listedLinks(): Promise<string[]> {
    return (await this.tab.listClusters({ app: APP.app })).map(({ invitation }) => invitation);
  }
}
