import { vi } from 'vitest';
import type { SimBrowser, SimProfile } from '../../../src/rooms/simulated-browser/device/browser.ts';
import { patch } from '../../sim/scenarios/tabs/patch.ts';
import { SimTabs, votersIn, type OpenTab } from '../sim-tabs.ts';
import { MemoryFiles } from './memory-files.ts';
import { APP, LINKS_FILE, SimKeeper } from './sim-keeper.ts';
import { withoutAgent } from './sim-page.ts';

/** `isRunning`: the command goes to a running keeper. `peers` has a letter for each other member, as in `SimTabs.gather`. */
export const SETUPS = {
  alone: { peers: 'a', openings: 1, hasOtherRoom: false, isRunning: false },
  'with a second tab and room': { peers: 'a', openings: 2, hasOtherRoom: true, isRunning: true },
  'without its majority': { peers: 'KL', openings: 1, hasOtherRoom: false, isRunning: false },
} as const;
export type Setup = keyof typeof SETUPS;

/** The room's keys. The first is in `OLD_BACKUP`, the second in a shutdown backup, and the third only in replicas. */
export const KEYS = ['1-old', '2-backed-up', '3-latest'] as const;
export const OLD_BACKUP = 'old.jsonl';
export const OTHER_KEY = 'other-room';

/** What all machines have stored before a command. Each attempt starts from this. */
export interface World {
  readonly invitation: string;
  readonly otherInvitation: string | null;
  readonly files: ReadonlyMap<string, string>;
  readonly profile: SimProfile;
  /** An image of the keeper's profile that has only the first key. */
  readonly olderProfile: SimProfile;
  readonly peers: readonly SimProfile[];
  readonly dateMs: number;
}

/** Runs `body` in virtual time, which stands still while a blob is read. */
export async function simulate<T>(seed: number, body: (tabs: SimTabs) => Promise<T>): Promise<T> {
  const tabs = new SimTabs({ seed });
  const undo = patch(Blob.prototype, 'arrayBuffer', (real) => () => tabs.time.holdFor(real()))();
  try {
    return await tabs.time.run(body(tabs), 900_000);
  } finally {
    undo();
    vi.unstubAllGlobals();
  }
}

export async function openIn(tabs: SimTabs, browser: SimBrowser, invitation: string): Promise<OpenTab> {
  const tab = tabs.openTab(browser);
  return { tab, cluster: await withoutAgent(() => tab.openCluster({ ...APP, invitation })) };
}

export function createWorld(setup: Setup): Promise<World> {
  const { peers: letters, openings, hasOtherRoom } = SETUPS[setup];
  return simulate(1, async (tabs) => {
    const peers = await tabs.gather(letters);
    const [{ cluster: room }] = peers;
    const other = hasOtherRoom ? await tabs.openTab().createCluster(APP) : null;
    await other?.put(OTHER_KEY, '');
    await room.put(KEYS[0], '');
    const backup = await tabs.time.holdFor((await room.export({ invitations: true })).text());
    const links = [room, other ?? []].flat().map(({ invitation }) => `https://app.test/${invitation}\n`);
    MemoryFiles.mounted = new MemoryFiles(
      new Map([
        [LINKS_FILE, links.join('')],
        [OLD_BACKUP, backup],
      ]),
    );
    const { browser } = tabs.openTab();
    const start = async (): Promise<SimKeeper> => {
      const process = new SimKeeper(tabs, browser, openings);
      await process.serve();
      await tabs.until(() => votersIn(peers[0]) !== 'A' && room.status.phase === 'ready');
      await tabs.sleep(5000);
      return process;
    };

    const first = await start();
    const olderProfile = browser.backUp();
    // Restarts also raise the revision, and must not catch up with this backup.
    for (let count = 0; count < 50; count += 1) await room.put(KEYS[1], String(count));
    await first.stop();
    const second = await start();
    // One of three keepers can miss a write, so that its local backup is stale.
    if (setup === 'without its majority') second.crash();
    await room.put(KEYS[2], '');
    second.crash();
    return {
      invitation: room.invitation,
      otherInvitation: other?.invitation ?? null,
      files: MemoryFiles.mounted.texts,
      profile: browser.backUp(),
      olderProfile,
      peers: peers.map(({ tab }) => tab.browser.backUp()),
      dateMs: browser.dateMs,
    };
  });
}
