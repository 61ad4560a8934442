import { roomPrefix, STORAGE_KEYS } from '../../../src/shared/base/storage-keys.ts';
import type { CatalogEntry } from '../../../src/rooms/library/platform.ts';
import { assert } from '../../../src/core/common/assert.ts';
import { isDeepEqual } from '../../../src/sim/disk/deep-equal.ts';
import type { SimBrowser, SimProfile } from '../../../src/rooms/simulated-browser/device/browser.ts';
import { TabNetwork } from '../../../src/rooms/simulated-browser/network.ts';

/** No run has this seed, so the room's ids differ from all ids of a run. */
const SEED = 0;

/** The data that a browser stores for a closed room. */
interface StoredRoom extends Pick<SimProfile, 'disks' | 'rollbacks' | 'localStorage'> {
  readonly clusterId: string;
  readonly selfId: string;
  readonly catalogEntry: CatalogEntry;
}

/** Keyed by app, and shared by all runs in a process. */
const storedRooms = new Map<string, StoredRoom>();

/** Gives each browser a closed room of the same app, and checks that the workload leaves it untouched. */
export class SecondRoom {
  readonly #browsers = new Set<SimBrowser>();

  private constructor(
    private readonly app: string,
    private readonly stored: StoredRoom,
  ) {}

  static async create(app: string): Promise<SecondRoom> {
    const stored = storedRooms.get(app) ?? (await createStoredRoom(app));
    storedRooms.set(app, stored);
    return new SecondRoom(app, stored);
  }

  /** Whether this invitation, secret or storage key belongs to the second room. */
  owns(text: string): boolean {
    return text.includes(this.stored.clusterId) || text.includes(this.stored.catalogEntry.secret);
  }

  /** Adds the room to a browser that is new, or was cleared or restored. */
  addTo(browser: SimBrowser): void {
    const { storage } = browser;
    if (storage.secondRoom !== null) return;
    const { clusterId, disks, rollbacks, localStorage, selfId, catalogEntry } = this.stored;
    this.#browsers.add(browser);
    storage.addSecondRoom(clusterId, disks);
    storage.rollbacks = [...storage.rollbacks.filter(({ id }) => !this.owns(id)), ...rollbacks];
    for (const [key, value] of localStorage) browser.localStorage.set(key, value);
    // The room was stored long ago, so no crash can undo that.
    browser.localStorage.save();
    browser.selfIds.set(clusterId, selfId);
    const others = browser.catalogOf(this.app).filter(({ secret }) => !this.owns(secret));
    browser.setCatalog(this.app, [...others, catalogEntry]);
  }

  /** The parts of the room that differ in any browser. */
  changedParts(): string[] {
    const browsers = [...this.#browsers].filter(({ storage }) => storage.secondRoom !== null);
    return [...new Set(browsers.flatMap((browser) => this.#changedIn(browser)))];
  }

  #changedIn(browser: SimBrowser): string[] {
    const { stored } = this;
    const { storage, localStorage, selfIds } = browser;
    const isOwn = (text: string): boolean => this.owns(text);
    const parts = {
      replicas: [storage.backUp(isOwn), stored.disks],
      rollbacks: [storage.rollbacks.filter(({ clusters }) => clusters.some(isOwn)), stored.rollbacks],
      'localStorage records': [new Map([...localStorage].filter(([key]) => isOwn(key))), stored.localStorage],
      'self id': [selfIds.get(stored.clusterId), stored.selfId],
      'catalog entry': [browser.catalogOf(this.app).find(({ secret }) => isOwn(secret)), stored.catalogEntry],
    };
    return Object.entries(parts).flatMap(([part, [now, before]]) => (isDeepEqual(now, before) ? [] : part));
  }
}

/** Creates the room through the public API. It has a network of its own, so that it takes no random numbers from a run. */
async function createStoredRoom(app: string): Promise<StoredRoom> {
  const network = new TabNetwork({ seed: SEED });
  const { time } = network;
  const tab = network.openTab();
  const cluster = await time.run(tab.openCluster({ app, signaling: '/signaling' }));
  const { revision } = await time.run(cluster.put('second room', 'untouched'));
  const backup = await time.run(cluster.export());
  await time.run(cluster.close());
  tab.close();

  const { disks, selfIds, localStorage } = tab.browser.backUp();
  const [identity] = selfIds;
  const [catalogEntry] = tab.browser.catalogOf(app);
  const [member] = tab.browser.storage.members;
  assert(identity !== undefined && catalogEntry !== undefined && member !== undefined, 'the room is stored');
  const [clusterId, selfId] = identity;
  // The room also gets the records that only forks and crashes write.
  const declared = Object.values(STORAGE_KEYS)
    .filter(({ store }) => store === 'localStorage')
    .map(({ key }) => [key(clusterId, member as never), 'untouched'] as const);
  const records = [...declared, ...localStorage].filter(([key]) => key.startsWith(roomPrefix(clusterId)));
  const fingerprint = { digest: clusterId, lastWrite: revision, leaders: [], bases: [] };
  const rollback = { id: clusterId, savedAt: 0, clusters: [clusterId], fingerprint, backup };
  return { clusterId, selfId, catalogEntry, disks, rollbacks: [rollback], localStorage: new Map(records) };
}
