import { assert, expect } from 'vitest';
import { messageOf } from '../../../src/core/common/error-text.ts';
import type { SimBrowser, SimProfile } from '../../../src/rooms/simulated-browser/device/browser.ts';
import { runTask } from '../../../src/rooms/keeper/commands/room-tasks.ts';
import { roomIdOf } from '../../../src/rooms/keeper/links.ts';
import { interruptEveryStep, type Attempt, type Interruptions } from '../interrupt.ts';
import { StorageSteps } from '../interrupted/storage-steps.ts';
import type { OpenTab, SimTabs } from '../sim-tabs.ts';
import { MemoryFiles } from './memory-files.ts';
import { APP, BACKUPS, SimKeeper } from './sim-keeper.ts';
import {
  createWorld,
  KEYS,
  OLD_BACKUP,
  openIn,
  OTHER_KEY,
  SETUPS,
  simulate,
  type Setup,
  type World,
} from './world.ts';

export const COMMANDS = ['backup-now', 'shutdown', 'restore', 'release'] as const;
type Command = (typeof COMMANDS)[number];

type Fault =
  | 'a crash'
  | 'a full disk'
  | 'a full backup folder'
  | 'a reverted profile'
  | 'the members leaving'
  | 'the majority returning';

interface Outcome {
  readonly kind: 'ok' | 'failed' | 'unknown';
  readonly message: string;
}

function faultsOf(command: Command, setup: Setup): Fault[] {
  const always: Fault[] = ['a crash', 'a full disk', 'a full backup folder'];
  if (setup === 'without its majority') return [...always, 'the majority returning'];
  return [...always, command === 'release' ? 'the members leaving' : 'a reverted profile'];
}

/**
 * Interrupts each step of a keeper's command, in its files and in its browser, and then restarts the keeper. The outcome must
 * be truthful, each acknowledged write must be reachable, and the profile's other room must be untouched.
 */
export async function interruptCommand(
  command: Command,
  setup: Setup,
  faults = faultsOf(command, setup),
): Promise<Interruptions> {
  const world = await createWorld(setup);
  return interruptEveryStep(faults, (attempt) =>
    simulate(2, (tabs) => new CommandRun(tabs, world, command, setup, attempt).run()),
  );
}

class CommandRun {
  readonly #files: MemoryFiles;
  readonly #browser: SimBrowser;
  readonly #steps: StorageSteps;
  readonly #roomId: string;
  readonly #leaving: Promise<unknown>[] = [];
  readonly #closedPeers: SimBrowser[];
  readonly #peers: Promise<OpenTab>[] = [];
  #onStep: ((name: string) => void) | null = null;

  constructor(
    private readonly tabs: SimTabs,
    private readonly world: World,
    private readonly command: Command,
    private readonly setup: Setup,
    private readonly attempt: Attempt<Fault>,
  ) {
    this.#roomId = roomIdOf(world.invitation.slice('#c='.length));
    this.#browser = this.#browserWith(world.profile);
    this.#closedPeers = world.peers.map((profile) => this.#browserWith(profile));
    this.#files = new MemoryFiles(world.files);
    MemoryFiles.mounted = this.#files;
    this.#files.onStep = (name) => this.#onStep?.(name);
    this.#steps = new StorageSteps(this.#browser);
    this.#steps.onStep = ({ name, kind }): undefined => {
      // The other members may leave or return while a replica is being opened.
      if (kind === 'change' || name === 'open a replica') this.#onStep?.(name);
    };
  }

  async run(): Promise<void> {
    const { command, world } = this;
    const outcome = await this.#runCommand();
    if (this.attempt.fault === null && this.setup !== 'without its majority')
      expect(outcome.kind, outcome.message).toBe('ok');
    if (command === 'backup-now' && outcome.kind === 'ok' && !outcome.message.includes('could not confirm'))
      expect(this.#backedUp(), 'the reported backup is incomplete').toEqual(KEYS);

    const next = await this.#restart();
    const listed = (await next.keeper.deps.file.rooms()).map(({ secret }) => `#c=${secret}`);
    const isRetired = !listed.includes(world.invitation);
    if (outcome.kind !== 'unknown')
      expect(isRetired, `the outcome is wrong: ${outcome.message}`).toBe(
        outcome.kind === 'ok' && ['restore', 'release'].includes(command),
      );
    if (world.otherInvitation !== null)
      expect(await this.#read(world.otherInvitation), 'the other room has changed').toEqual([OTHER_KEY]);

    // Reverting a profile deletes the writes that no backup has.
    if (this.attempt.fault === 'a reverted profile') await next.stop();
    else if (isRetired && command === 'restore') await this.#checkRestored(listed[0]);
    else await this.#checkRoom(isRetired);
    expect(this.#backedUp(), 'a backup was lost').toContain(KEYS[1]);
  }

  async #runCommand(): Promise<Outcome> {
    const { command, setup, tabs } = this;
    const process = new SimKeeper(tabs, this.#browser, SETUPS[setup].openings);
    if (command === 'release' && setup !== 'without its majority') await this.#openPeers();
    if (SETUPS[setup].isRunning || command === 'shutdown') await process.serve();
    const outcome = await new Promise<Outcome>((resolve) => {
      this.#onStep = (name) => this.#inject(this.attempt.step(name), process);
      process.process.onEnd(() => resolve({ kind: 'unknown', message: '' }));
      const done =
        command === 'shutdown'
          ? process.keeper.stop().then(() => ({ message: '' }))
          : runTask(process.keeper, { kind: command, room: this.#roomId, file: OLD_BACKUP, site: null });
      done.then(
        ({ message }) => resolve({ kind: 'ok', message }),
        (error: unknown) => {
          const message = messageOf(error);
          resolve({ kind: message.includes('is unfinished') ? 'unknown' : 'failed', message });
        },
      );
    });
    this.#onStep = null;
    // The outcome must survive a power failure.
    process.crash();
    return outcome;
  }

  #inject(fault: Fault | null, process: SimKeeper): void {
    switch (fault) {
      case 'a crash':
      case 'a reverted profile':
        process.crash();
        return;
      case 'a full disk':
        this.#browser.storage.quotaBytes = 0;
        this.#files.fullFolder = '';
        return;
      case 'a full backup folder':
        this.#files.fullFolder = BACKUPS;
        return;
      case 'the majority returning':
        return void this.#openPeers();
      case 'the members leaving':
        return void this.#leaving.push(...this.#peers.splice(0).map((peer) => this.#leave(peer)));
      case null:
    }
  }

  async #leave(peer: Promise<OpenTab>): Promise<void> {
    const { tab, cluster } = await peer;
    await cluster.leave().catch((error: unknown) => expect(error).toMatchObject({ code: 'not-handed-over' }));
    this.#closedPeers.push(tab.browser);
  }

  async #restart(): Promise<SimKeeper> {
    await Promise.all([...this.#leaving, this.tabs.sleep(100)]);
    this.#files.fullFolder = null;
    this.#browser.storage.quotaBytes = Infinity;
    if (this.attempt.fault === 'a reverted profile') this.#steps.restore(this.world.olderProfile);
    const next = new SimKeeper(this.tabs, this.#browser, SETUPS[this.setup].openings);
    await next.serve();
    return next;
  }

  /** The room works once its members are back, and a released one works without the keeper. */
  async #checkRoom(isReleased: boolean): Promise<void> {
    expect(
      (await this.#storedRooms()).includes(this.world.invitation),
      'the profile does not match the links',
    ).toBe(!isReleased);
    const [peer] = await this.#openPeers();
    assert(peer);
    expect(await keysIn(peer), 'the room was lost').toEqual(KEYS);
  }

  async #checkRestored(invitation: string | undefined): Promise<void> {
    assert(invitation !== undefined);
    expect(await this.#read(invitation), 'the restored room is wrong').toEqual([KEYS[0]]);
    if (this.#backedUp().length === KEYS.length) return;
    expect(await this.#storedRooms(), 'the old replica was lost').toContain(this.world.invitation);
    await this.#openPeers();
    expect(await this.#read(this.world.invitation), 'the old replica was lost').toEqual(KEYS);
  }

  #backedUp(): string[] {
    const backups = [...this.#files.texts].filter(
      ([path]) => path.startsWith(BACKUPS) && path.endsWith('.jsonl'),
    );
    return KEYS.filter((key) => backups.some(([, text]) => text.includes(`"key":"${key}"`)));
  }

  async #storedRooms(): Promise<string[]> {
    return (await this.tabs.openTab(this.#browser).listClusters(APP)).map(({ invitation }) => invitation);
  }

  async #read(invitation: string): Promise<string[] | string> {
    return keysIn(await openIn(this.tabs, this.#browser, invitation));
  }

  #openPeers(): Promise<OpenTab[]> {
    for (const browser of this.#closedPeers.splice(0))
      this.#peers.push(openIn(this.tabs, browser, this.world.invitation));
    return Promise.all(this.#peers);
  }

  #browserWith(profile: SimProfile): SimBrowser {
    const { browser } = this.tabs.openTab();
    browser.restore(profile);
    browser.epochMs = this.world.dateMs;
    return browser;
  }
}

/** The result of a linearizable read, or its error. */
function keysIn({ cluster }: OpenTab): Promise<string[] | string> {
  return cluster.entries({}, { timeoutMs: 30_000 }).then((all) => all.map(({ key }) => key), messageOf);
}
