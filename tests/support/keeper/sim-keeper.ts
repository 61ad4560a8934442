import { join } from 'node:path';
import { vi } from 'vitest';
import type { SimBrowser } from '../../../src/rooms/simulated-browser/device/browser.ts';
import { Thread } from '../../../src/sim/threads/thread.ts';
import type { SimTab } from '../../../src/rooms/simulated-browser/tab.ts';
import { Keeper } from '../../../src/rooms/keeper/commands/keeper.ts';
import { LinkFile } from '../../../src/rooms/keeper/commands/link-file.ts';
import { serve } from '../../../src/rooms/keeper/commands/serve.ts';
import { TaskJournal } from '../../../src/rooms/keeper/commands/task-journal.ts';
import { RoomBackups } from '../../../src/rooms/keeper/backups.ts';
import { ChromiumPage } from '../../../src/rooms/keeper/room-page.ts';
import type { SimTabs } from '../sim-tabs.ts';
import { MemoryFiles } from './memory-files.ts';
import { playwrightPageOf } from './sim-page.ts';

export const APP = { app: 'test', signaling: '/signaling' };
export const LINKS_FILE = join('home', 'links.txt');
export const BACKUPS = 'backups';
const TIMEOUT_MS = 30_000;

/**
 * One process of `tabraft keep`, with the real library in a simulated browser. The test must replace `node:fs/promises` with
 * `FS_PROMISES`, and undo the stubs of globals.
 */
export class SimKeeper {
  readonly keeper: Keeper;
  readonly process: Thread;
  /** The deploy that the site serves. A broken one throws before it opens its room. */
  deploy: 'first' | 'second' | 'broken' = 'first';
  /** Called before a page gets the site's deploy. */
  onLoad = (): void => undefined;
  readonly #pages: SimTab[] = [];
  /** Each origin has its own storage, as if it were another browser. */
  readonly #storages = new Map<string, SimBrowser>();
  readonly #loaded = new WeakMap<object, string>();

  /** The app opens its room `openings` times. Like a tab, each opening runs a replica of its own. */
  constructor(
    private readonly tabs: SimTabs,
    browser: SimBrowser,
    private readonly openings: number,
  ) {
    const clock = new Thread(tabs.time, browser);
    this.process = clock;
    this.#storages.set('https://app.test', browser);
    MemoryFiles.mounted.isDown = false;
    vi.stubGlobal('setTimeout', (task: () => void, delayMs: number) => clock.after(delayMs, task));
    vi.stubGlobal('clearTimeout', (cancel?: () => void) => cancel?.());
    this.keeper = new Keeper({
      file: new LinkFile(LINKS_FILE),
      limits: { origins: [], maxRooms: null },
      journal: new TaskJournal('profile'),
      backupsOf: (id) =>
        new RoomBackups({ folder: BACKUPS, everyMs: 3_600_000, count: 1 }, id, () => browser.dateMs),
      depsOf: (link) => ({
        link,
        clock,
        timeoutMs: TIMEOUT_MS,
        deployEveryMs: 30_000,
        deploys: {
          findNewCode: (page) => Promise.resolve(this.#loaded.get(page) === this.deploy ? [] : [this.deploy]),
        },
        diskSpace: () => 'enough',
        newPage: () => clock.sleep(1).then(() => this.#newPage(new URL(link.url).origin)),
      }),
      print: () => undefined,
    });
  }

  /** Resumes interrupted commands, and waits until each listed room has opened. */
  async serve(): Promise<void> {
    const { keeper } = this;
    void serve(keeper, this.process, () => undefined);
    await this.tabs.until(async () => {
      const rooms = await keeper.deps.file.rooms();
      const areOpen = rooms.every(({ id }) => keeper.roomOf(id)?.diagnosis?.node);
      return areOpen && (await keeper.deps.journal.rooms()).length === 0;
    });
    await this.tabs.sleep(1000);
  }

  /** What SIGTERM does. */
  async stop(): Promise<void> {
    await this.keeper.stop();
    await this.keeper.closeAll();
    this.process.kill();
  }

  /** A power failure. */
  crash(): void {
    this.process.kill();
    MemoryFiles.mounted.crash();
    for (const tab of this.#pages) tab.crash();
  }

  #newPage(origin: string): ChromiumPage {
    const tab = this.tabs.openTab(this.#storages.get(origin));
    this.#storages.set(origin, tab.browser);
    this.#pages.push(tab);
    const app = (invitation: string): void => {
      this.onLoad();
      this.#loaded.set(page, this.deploy);
      if (this.deploy === 'broken') return;
      // The agent reports a failure.
      for (let count = 0; count < this.openings; count += 1)
        tab.openCluster({ ...APP, invitation }).catch(() => undefined);
    };
    const page = new ChromiumPage(
      playwrightPageOf(tab, this.process, origin, app),
      TIMEOUT_MS,
      () => undefined,
    );
    return page;
  }
}
