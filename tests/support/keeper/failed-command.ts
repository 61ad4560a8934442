import { expect } from 'vitest';
import { messageOf } from '../../../src/core/common/error-text.ts';
import type { SimBrowser, SimProfile } from '../../../src/rooms/simulated-browser/device/browser.ts';
import { answer } from '../../../src/rooms/keeper/commands/serve.ts';
import type { RoomTask } from '../../../src/rooms/keeper/commands/room-tasks.ts';
import { roomIdOf } from '../../../src/rooms/keeper/links.ts';
import { writePrivateFile } from '../../../src/rooms/keeper/private-file.ts';
import { interruptEveryStep, type Attempt, type Interruptions } from '../interrupt.ts';
import { StorageSteps } from '../interrupted/storage-steps.ts';
import { votersIn, type OpenTab, type SimTabs } from '../sim-tabs.ts';
import { MemoryFiles } from './memory-files.ts';
import { BACKUPS, LINKS_FILE, SimKeeper } from './sim-keeper.ts';
import { createWorld, KEYS, OLD_BACKUP, openIn, SETUPS, simulate, type Setup, type World } from './world.ts';

/** Everything that an operator can do to a running keeper. `relink` and `move` edit the path and the origin of its link. */
export const OPERATIONS = [
  'add',
  'backup-now',
  'restore',
  'release',
  'forget',
  'deploy',
  'relink',
  'move',
] as const;
type Operation = (typeof OPERATIONS)[number];

const FAULTS = ['a broken deploy', 'a full disk', 'a full backup folder', 'the members closing'] as const;
type Fault = (typeof FAULTS)[number];

/** Long enough for the keeper to find a change, and for a trial of it to time out. */
const TRIAL_MS = 90_000;
const NEW_LINK = 'https://app.test/#c=thirdthirdthirdthird_A';

/**
 * Injects a fault at each step of an operation on a running keeper. The keeper is not restarted, and the site stays
 * broken. A member that could write before must still be able to write, unless the operator has ended its room.
 * `isWanted` selects the steps by name.
 */
export async function failOperation(
  operation: Operation,
  setup: Setup,
  faults: readonly Fault[] = FAULTS,
  isWanted = (_step: string): boolean => true,
): Promise<Interruptions> {
  const world = await createWorld(setup);
  return interruptEveryStep(faults, ({ fault, step }) => {
    const attempt = { fault, step: (name: string) => (isWanted(name) ? step(name) : null) };
    return simulate(2, (tabs) => new OperationRun(tabs, world, setup, attempt).run(operation));
  });
}

class OperationRun {
  readonly #files: MemoryFiles;
  readonly #browser: SimBrowser;
  readonly #process: SimKeeper;
  readonly #roomId: string;
  #members: OpenTab[] = [];
  #onStep: ((name: string) => void) | null = null;

  constructor(
    private readonly tabs: SimTabs,
    private readonly world: World,
    setup: Setup,
    private readonly attempt: Attempt<Fault>,
  ) {
    this.#roomId = roomIdOf(world.invitation.slice('#c='.length));
    this.#browser = this.#browserWith(world.profile);
    this.#files = new MemoryFiles(world.files);
    MemoryFiles.mounted = this.#files;
    this.#files.onStep = (name) => this.#onStep?.(name);
    new StorageSteps(this.#browser).onStep = ({ name, kind }): undefined => {
      if (kind === 'change' || name === 'open a replica') this.#onStep?.(name);
    };
    this.#process = new SimKeeper(tabs, this.#browser, SETUPS[setup].openings);
    this.#process.onLoad = () => this.#onStep?.('load a page');
  }

  async run(operation: Operation): Promise<void> {
    const browsers = this.world.peers.map((profile) => this.#browserWith(profile));
    await this.#openMembers(browsers);
    await this.#process.serve();
    expect(await this.#write(), 'the member could not write before').toBe('ok');
    const hadVote = this.#hasVote();
    if (operation === 'relink') await this.#editLink('app.test/moved/');
    if (operation === 'move') await this.#editLink('moved.test/');

    this.#onStep = (name) => this.#inject(this.attempt.step(name));
    const error = await this.#perform(operation);
    this.#onStep = null;
    if (this.attempt.fault === null) expect(error).toBeNull();

    // No replica can store a write on a full disk. The other faults of the keeper's machine and site remain.
    this.#browser.storage.quotaBytes = Infinity;
    if (this.#members.length === 0) await this.#openMembers(browsers);
    // These commands end the room on purpose. Once they are in the journal, they only go forward.
    const isEnded = ['restore', 'forget'].includes(operation) && (await this.#hasTakenEffect(error));
    if (!isEnded) expect(await this.#write(), `the member cannot write (${error ?? 'no error'})`).toBe('ok');
    else if (this.attempt.fault === null)
      expect(this.#hasVote(), 'the keeper has handed over a room that it was told to end').toBe(hadVote);
    this.#process.crash();
  }

  /** Returns the command's error, or null. */
  async #perform(operation: Operation): Promise<string | null> {
    if (operation === 'deploy' || operation === 'relink' || operation === 'move') {
      if (operation === 'deploy') this.#process.deploy = 'second';
      await this.tabs.sleep(TRIAL_MS);
      return null;
    }
    const task: RoomTask =
      operation === 'add'
        ? { kind: 'add', link: NEW_LINK }
        : { kind: operation, room: this.#roomId, file: OLD_BACKUP, site: null };
    const response = await answer(
      this.#process.keeper,
      JSON.stringify({ ...task, links: null }),
      () => undefined,
    );
    return 'error' in response ? response.error : null;
  }

  async #editLink(place: string): Promise<void> {
    const text = await this.#process.keeper.deps.file.text();
    await writePrivateFile(LINKS_FILE, text.replace('app.test/', place));
  }

  async #hasTakenEffect(error: string | null): Promise<boolean> {
    const { file, journal } = this.#process.keeper.deps;
    if (error === null || (await file.find(this.#roomId)) === null) return true;
    return (await journal.read(this.#roomId))?.step === 'unlist';
  }

  #inject(fault: Fault | null): void {
    switch (fault) {
      case 'a broken deploy':
        this.#process.deploy = 'broken';
        return;
      case 'a full disk':
        this.#browser.storage.quotaBytes = 0;
        this.#files.fullFolder = '';
        return;
      case 'a full backup folder':
        this.#files.fullFolder = BACKUPS;
        return;
      case 'the members closing':
        for (const { tab } of this.#members.splice(0)) tab.crash();
        return;
      case null:
    }
  }

  async #openMembers(browsers: readonly SimBrowser[]): Promise<void> {
    const { tabs, world } = this;
    this.#members = await Promise.all(browsers.map((browser) => openIn(tabs, browser, world.invitation)));
  }

  #hasVote(): boolean {
    return this.#members.some((member) => votersIn(member).includes(member.cluster.status.name ?? '?'));
  }

  /** Writes as the first member. Returns `ok`, or the error. */
  async #write(): Promise<string | undefined> {
    return this.#members[0]?.cluster.put(KEYS[2], '', { timeoutMs: 60_000 }).then(() => 'ok', messageOf);
  }

  #browserWith(profile: SimProfile): SimBrowser {
    const { browser } = this.tabs.openTab();
    browser.restore(profile);
    browser.epochMs = this.world.dateMs;
    return browser;
  }
}
