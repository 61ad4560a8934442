import { expect } from 'vitest';
import { ownKind } from '../../../src/core/raft/state.ts';
import type { SimBrowser } from '../../../src/rooms/simulated-browser/device/browser.ts';
import { APP_DEFAULTS } from '../../../src/shared/config/node-config.ts';
import { SimTabs, type OpenTab } from '../sim-tabs.ts';

const APP = { app: 'test', signaling: '/signaling' };
const REMOVAL_MS = 40_000;
const STEPS = 10;
const MAX_PRESENT = 4;
/** Long enough for the votes to move. */
const SETTLE_MS = 3000;
/** Long enough for the leader to remove the closed members of a browser that has left. */
const ABANDONED_MS = 17_000;

/** A browser that has joined the room, and has neither left nor signed out. It is absent while it has no tabs. */
interface Person {
  readonly browser: SimBrowser;
  tabs: OpenTab[];
}

/**
 * Browsers join a room, stay away until they are removed, return and sign out, while at least one is present. The last
 * present browser must keep the room exactly if another one is absent, and a browser that returns must find every write.
 */
export class Visitors {
  readonly counts = { refusals: 0, returnsAfterRemoval: 0 };
  readonly #tabs: SimTabs;
  readonly #people = new Set<Person>();
  readonly #story: string[] = [];
  #writes = 0;

  constructor(seed: number) {
    const timing = { ...APP_DEFAULTS.timing, removeLearnerMs: REMOVAL_MS };
    // In odd seeds, newcomers get a snapshot instead of the entries that removed anybody.
    const limits = {
      ...APP_DEFAULTS.limits,
      ...(seed % 2 === 1 && { snapshotEntries: 5, retainedEntries: 0 }),
    };
    this.#tabs = new SimTabs({ seed, config: { ...APP_DEFAULTS, timing, limits } });
    if (seed % 4 < 2) this.#tabs.policy = { quorum: 'dynamic' };
  }

  async run(): Promise<Visitors['counts']> {
    await this.#tabs.time.run(this.#play(), 3_600_000).catch((error: unknown) => {
      throw new Error(`After: ${this.#story.join(', ')}`, { cause: error });
    });
    return this.counts;
  }

  get #present(): Person[] {
    return [...this.#people].filter(({ tabs }) => tabs.length > 0);
  }

  get #absent(): Person[] {
    return [...this.#people].filter(({ tabs }) => tabs.length === 0);
  }

  /** The browsers without which the room goes on. In a fixed quorum, a closed tab keeps its vote. */
  get #dispensable(): Person[] {
    const votes = ({ tabs }: Person): boolean =>
      tabs.some(({ tab }) => tab.worker?.replica && ownKind(tab.worker.replica.raft) === 'voter');
    if (this.#present.length < 2) return [];
    return this.#present.filter((person) => this.#tabs.policy.quorum !== undefined || !votes(person));
  }

  async #play(): Promise<void> {
    await this.#join();
    await this.#do({ join: () => this.#join() });
    await this.#do({ close: () => this.#close() });
    for (let step = 0; step < STEPS && this.#people.size > 0; step += 1) await this.#do(this.#steps());
    await this.#tabs.sleep(REMOVAL_MS + SETTLE_MS);
    while (this.#people.size > 0) {
      while (this.#present.length > 1) await this.#do({ signOut: () => this.#signOut() });
      await this.#do({ signOut: () => this.#signOut() });
      if (this.#people.size > 0) await this.#do(this.#returns());
    }
  }

  #steps(): Record<string, () => Promise<void>> {
    const { length } = this.#present;
    const hasSpace = length < MAX_PRESENT;
    return {
      wait: () => this.#tabs.sleep(REMOVAL_MS + SETTLE_MS),
      crashAtRemoval: () => this.#crashAtRemoval(),
      secondTab: () => this.#closeSecondTab(),
      ...(this.#people.size > 1 && { signOut: () => this.#signOut() }),
      ...(hasSpace && { join: () => this.#join(), visit: () => this.#visit() }),
      ...(hasSpace && this.#absent.length > 0 && this.#returns()),
      ...(length > 1 && { leave: () => this.#leave() }),
      ...(this.#dispensable.length > 0 && {
        close: () => this.#close(),
        closeAndWait: () => this.#close().then(() => this.#tabs.sleep(REMOVAL_MS + SETTLE_MS)),
      }),
    };
  }

  #returns(): Record<string, () => Promise<void>> {
    return {
      return: () => this.#open(this.#pick(this.#absent)),
      returnToSignOut: () => this.#signOut(this.#pick(this.#absent)),
    };
  }

  /** Takes one of the steps, and then writes. */
  async #do(steps: Record<string, () => Promise<void>>): Promise<void> {
    const [name, step] = this.#pick(Object.entries(steps));
    this.#story.push(name);
    await step();
    if (this.#people.size === 0) return;
    await this.#tabs.sleep(SETTLE_MS);
    await this.#pick(this.#pick(this.#present).tabs).cluster.put('writes', String(this.#writes + 1));
    this.#writes += 1;
  }

  #pick<T>(items: readonly T[]): T {
    return items[this.#tabs.time.draw([0, items.length - 1])] ?? expect.unreachable();
  }

  async #join(person: Person = { browser: this.#tabs.openTab().browser, tabs: [] }): Promise<void> {
    this.#people.add(person);
    await this.#open(person);
  }

  async #visit(): Promise<void> {
    const person = { browser: this.#tabs.openTab().browser, tabs: [] };
    await this.#join(person);
    await this.#tabs.sleep(this.#pick([0, SETTLE_MS]));
    await this.#signOut(person);
  }

  async #open(person: Person): Promise<void> {
    const before = new Set<unknown>(person.browser.storage.members);
    const opened = await this.#tabs.open(this.#tabs.openTab(person.browser));
    const item = await opened.cluster.get('writes', { timeoutMs: 30_000 });
    expect(Number(item?.value ?? 0)).toBe(this.#writes);
    if (
      person.tabs.length === 0 &&
      before.size > 0 &&
      person.browser.storage.members.some((id) => !before.has(id))
    )
      this.counts.returnsAfterRemoval += 1;
    person.tabs.push(opened);
  }

  async #close(): Promise<void> {
    const person = this.#pick(this.#dispensable);
    for (const { cluster } of person.tabs.splice(0)) await cluster.close();
  }

  async #closeSecondTab(): Promise<void> {
    const person = this.#pick(this.#present);
    await this.#open(person);
    await this.#tabs.sleep(SETTLE_MS);
    await person.tabs.shift()?.cluster.close();
  }

  /** `leave()` deletes only its own tab's copy, so that of a closed tab may remain. */
  async #leave(): Promise<void> {
    const person = this.#pick(this.#present);
    this.#people.delete(person);
    for (const { cluster } of person.tabs) await cluster.leave();
    await this.#tabs.sleep(ABANDONED_MS);
  }

  /** Crashes all tabs within a few disk writes of the next removal, if there is one, and opens them again. */
  async #crashAtRemoval(): Promise<void> {
    const present = this.#present;
    const all = present.flatMap(({ tabs }) => tabs);
    const lastIndex = (): number => Math.max(...all.map(({ tab }) => configurationIndexOf(tab)));
    const before = lastIndex();
    const until = this.#tabs.time.now + (this.#absent.length > 0 ? REMOVAL_MS : 0);
    await this.#tabs.until(() => lastIndex() > before || this.#tabs.time.now >= until);
    await this.#tabs.sleep(this.#tabs.time.draw([0, 30]));
    for (const person of present) for (const { tab } of person.tabs.splice(0)) tab.crash();
    await Promise.all(present.map((person) => this.#open(person)));
  }

  async #signOut(person = this.#pick(this.#present)): Promise<void> {
    const isNeeded = this.#absent.length > 0 && this.#present.every((each) => each === person);
    const isClosed = this.#pick([true, false]) && this.#present.length === 1;
    for (const { tab } of person.tabs.splice(0)) if (isClosed) tab.crash();
    const signOut = this.#tabs.openTab(person.browser).deleteAllClusters(APP);
    if (isNeeded) {
      await expect(signOut).rejects.toMatchObject({ code: 'not-handed-over' });
      this.counts.refusals += 1;
      await this.#open(person);
    } else {
      await signOut;
      expect(person.browser.storage.members).toEqual([]);
      this.#people.delete(person);
    }
  }
}

function configurationIndexOf({ worker }: OpenTab['tab']): number {
  return worker?.replica?.raft.configurations.at(-1)?.index ?? 0;
}
