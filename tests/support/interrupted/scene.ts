import type { Cluster } from '../../../src/library/index.ts';
import type { SimTab } from '../../../src/sim/platform/tab.ts';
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
  /** The link of the first room. */
  link = '';

  constructor(hasSecondTab: boolean) {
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
    const room = await tab.createCluster({ ...APP, from: backupWith('first') });
    this.rooms.set(tab, room);
    this.link = room.invitation;
    await room.ready();
  }

  async open(tab: SimTab, invitation = this.link): Promise<Cluster> {
    const room = await tab.openCluster({ ...APP, invitation });
    this.rooms.set(tab, room);
    return room;
  }

  async join(...tabs: SimTab[]): Promise<void> {
    for (const tab of tabs) await (await this.open(tab)).ready();
    await this.tabs.sleep(1000);
  }

  /** Writes a key in the first tab, and waits for the browser's disk. */
  async write(key: string): Promise<void> {
    await this.roomOf(this.tab).put(key, '1');
    this.owed.add(key);
    await this.tabs.sleep(500);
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
