import type { withActions } from '../../src/rooms/library/actions/index.ts';
import type { openGuest } from '../../src/rooms/library/guest.ts';
import type {
  createCluster,
  deleteAllClusters,
  deleteCluster,
  openCluster,
} from '../../src/rooms/library/index.ts';
import type { Mesh } from '../../src/tab/mesh/mesh.ts';
import type { AppKind, createRoomWorker } from '../../src/rooms/library/worker/app-node.ts';
import type { RoomWorkerPlatform } from '../../src/rooms/library/worker/platform/platform.ts';
import type { Catalog, GuestNetwork, guestNetworkOf, TestHook } from '../../src/rooms/library/platform.ts';
import { roomPrefix } from '../../src/shared/base/storage-keys.ts';
import { SimBrowser } from '../../src/rooms/simulated-browser/device/browser.ts';
import { SimTab } from '../../src/rooms/simulated-browser/tab.ts';
import { importRelease } from './release-import.ts';
import type { Version } from './releases.ts';
import type { SimTabs } from './sim-tabs.ts';

const ENTRY = `
  export * from './src/rooms/library/index.ts';
  export { openGuest } from './src/rooms/library/guest.ts';
  export { withActions } from './src/rooms/library/actions/index.ts';
  export { guestNetworkOf, Mesh } from './src/rooms/library/platform.ts';
  export { APP_NODE, createRoomWorker } from './src/rooms/library/worker/app-node.ts';`;

export interface ReleaseCode {
  readonly openCluster: typeof openCluster;
  readonly createCluster: typeof createCluster;
  readonly deleteCluster: typeof deleteCluster;
  readonly deleteAllClusters: typeof deleteAllClusters;
  readonly openGuest: typeof openGuest;
  readonly withActions: typeof withActions;
  readonly Mesh: typeof Mesh;
  readonly guestNetworkOf: typeof guestNetworkOf;
  readonly APP_NODE: AppKind;
  readonly createRoomWorker: typeof createRoomWorker;
}

/** Builds the page's and the worker's code of a release from the repository's history. */
export async function loadRelease(version: Version): Promise<ReleaseCode> {
  const entry = version < '2.0.0' ? ENTRY.replaceAll('src/rooms/', 'src/') : ENTRY;
  return (await importRelease(version, entry)) as ReleaseCode;
}

/** Its page, its mesh and its worker run an earlier release. */
export class ReleaseTab extends SimTab {
  constructor(
    private readonly code: ReleaseCode,
    private readonly tabs: SimTabs,
    browser = new SimBrowser(tabs.time, tabs.options.diskMs),
  ) {
    super(tabs, browser);
  }

  override get guestNetwork(): GuestNetwork {
    const { links, taps } = this.tabs;
    return taps.tapGuests(this.page, this.code.guestNetworkOf(links.webOf(this.page, this.browser)));
  }

  override openCluster(options: unknown): Promise<never> {
    return this.inPage(() => this.code.openCluster(options as never) as Promise<never>);
  }

  override openGuest(options: unknown): Promise<never> {
    return this.inPage(() => this.code.openGuest(options as never) as Promise<never>);
  }

  override createCluster(options: unknown): Promise<never> {
    return this.inPage(() => this.code.createCluster(options as never) as Promise<never>);
  }

  override deleteCluster(options: { readonly app: string; readonly invitation: string }): Promise<void> {
    return this.inPage(() => this.code.deleteCluster(options));
  }

  override deleteAllClusters(options: { readonly app: string }): Promise<void> {
    return this.inPage(() => this.code.deleteAllClusters(options));
  }

  /** Adds `erase`, with which the platforms up to 0.9.0 waited eight seconds for a room's nodes and then erased it. */
  override hook(): TestHook {
    const hook = super.hook();
    const { page, browser } = this;
    const platform = hook.simulated?.platform;
    const erase = async (clusterId: string): Promise<void> => {
      const isOwn = (name: string): boolean => name.startsWith(roomPrefix(clusterId));
      for (const end = page.now() + 8000; page.now() < end && browser.locks.query().held.some(isOwn);)
        await page.sleep(50);
      await platform?.eraseRoom(clusterId);
    };
    // Earlier releases do not update an entry's `checkedAt` when they open its room.
    const openCatalog = (app: string): Catalog => {
      const catalog = browser.openCatalog(page, app);
      const unchecked = (touch: (secret: string) => Promise<void>) => async (secret: string) => {
        await touch(secret);
        const entries = browser.catalogOf(app);
        browser.setCatalog(
          app,
          entries.map((each) => (each.secret === secret ? { ...each, checkedAt: 0 } : each)),
        );
      };
      return {
        ...catalog,
        remember: unchecked(catalog.remember.bind(catalog)),
        rememberKnown: unchecked(catalog.rememberKnown.bind(catalog)),
      };
    };
    Object.assign(platform ?? {}, { erase, openCatalog });
    return hook;
  }

  protected override createMesh(...parts: ConstructorParameters<typeof Mesh>): Mesh {
    return new this.code.Mesh(...parts);
  }

  protected override kindOf(): AppKind {
    return this.code.APP_NODE;
  }

  protected override serve(platform: RoomWorkerPlatform, kind: AppKind) {
    return this.code.createRoomWorker(platform, kind);
  }
}
