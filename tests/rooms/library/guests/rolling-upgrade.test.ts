import { beforeAll, describe, expect, it } from 'vitest';
import { withActions, type Actions, type ActionScope } from '../../../../src/rooms/library/actions/index.ts';
import type { Guest } from '../../../../src/rooms/library/guest.ts';
import type { Cluster, ClusterError } from '../../../../src/rooms/library/index.ts';
import type { SimBrowser } from '../../../../src/rooms/simulated-browser/device/browser.ts';
import type { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';
import { hasReleases } from '../../../support/release-sources.ts';
import { loadRelease, ReleaseTab, type ReleaseCode } from '../../../support/release-tabs.ts';
import { inTabs, votersIn, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';
import { testSeed } from '../../../support/test-seed.ts';

/** The number of faults before each upgrade, and after the last one. */
const FAULTS = 3;

/** The key `calls` lists the calls in the order of their execution. Each call returns its position, counted from 1. */
const APP = {
  version: 1,
  actions: {
    async append(tx: ActionScope<string>, call: string): Promise<number> {
      const calls = [...callsIn(await tx.get('calls')), call];
      tx.put('calls', calls.join());
      return calls.length;
    },
  },
};

function callsIn(entry: { readonly value: string } | null | undefined): string[] {
  return entry?.value.split(',') ?? [];
}

type Release = '2.0.0' | 'current';

let earlier: ReleaseCode;

/** A member or a guest that keeps appending and reading, and remembers what it was told. */
class Client {
  /** The position that each acknowledged call returned. */
  readonly acknowledged = new Map<string, number>();
  readonly failed: string[] = [];
  /** Every list that a read or the view has shown. */
  readonly seen: string[][] = [];
  readonly staleReads: string[] = [];
  readonly #actions: Actions<typeof APP.actions, string>;
  readonly #view;
  #sent = 0;

  constructor(
    readonly name: string,
    readonly tab: SimTab,
    private readonly room: Cluster | Guest,
    release: Release,
  ) {
    this.#actions = (release === '2.0.0' ? earlier.withActions : withActions)(room, APP);
    this.#view = room.live({ key: 'calls' });
    this.#view.subscribe(() => this.seen.push(this.shown));
  }

  get shown(): string[] {
    return callsIn(this.#view.getSnapshot().entries[0]);
  }

  async append(): Promise<void> {
    this.#sent += 1;
    const call = `${this.name}${this.#sent}`;
    try {
      this.acknowledged.set(call, await this.#actions.run('append', call));
    } catch (error) {
      const { outcome } = error as Partial<ClusterError>;
      if (outcome === 'failed') this.failed.push(call);
      else if (outcome !== 'unknown') throw error;
    }
  }

  /** `least`: the highest position that any client was told before this read. */
  async read(least: number): Promise<void> {
    try {
      const calls = callsIn(await this.room.get('calls'));
      this.seen.push(calls);
      if (calls.length < least) this.staleReads.push(`${calls.length} calls instead of ${least}`);
    } catch (error) {
      if ((error as ClusterError).outcome !== 'failed') throw error;
    }
  }
}

/** Three members and four guests. The members start on 2.0.0, and two guests stay on it. */
class MixedRoom {
  readonly members: OpenTab[] = [];
  readonly guests: Client[] = [];
  /** Includes the clients of pages that have ended. */
  readonly clients: Client[] = [];
  readonly #releases = new Map<SimTab, Release>();
  readonly #loops = new Map<Client, Promise<void>>();
  #isStopping = false;

  constructor(private readonly tabs: SimTabs) {}

  async open(): Promise<void> {
    const { tabs } = this;
    for (let at = 0; at < 3; at += 1) await this.#openMember(at, this.#openTab('2.0.0'));
    await tabs.until(() => this.members.every((member) => votersIn(member).length === 3));
    const invitation = await this.#member(0).cluster.invite({ read: ['calls'], actions: ['append'] });
    for (const release of ['2.0.0', 'current', '2.0.0', 'current'] as const) {
      const tab = this.#openTab(release);
      const guest = await tab.openGuest({ app: 'test', signaling: '/signaling', invitation });
      this.guests.push(this.#start(tab, guest));
    }
  }

  /** Reloads a member into this release. It keeps its storage. */
  async upgrade(at: number): Promise<void> {
    const { tab } = this.#member(at);
    if (this.tabs.time.draw([0, 1]) === 0) tab.closeWithGoodbye();
    else tab.crash();
    const upgraded = this.#openTab('current', tab.browser);
    for (const [key, value] of tab.sessionStorage) upgraded.sessionStorage.set(key, value);
    await this.#openMember(at, upgraded);
  }

  /** Starts a random fault, and returns the function that ends it. */
  startFault(): () => unknown {
    const { time, links } = this.tabs;
    const at = time.draw([0, 2]);
    const { tab } = this.#member(at);
    const all = [...this.members, ...this.guests];
    const { tab: anyTab } = all[time.draw([0, all.length - 1])] ?? expect.unreachable();
    switch (time.draw([0, 5])) {
      case 0:
        tab.crash();
        return () => this.#reopen(at, tab);
      case 1:
        tab.browser.isOffline = true;
        return () => (tab.browser.isOffline = false);
      case 2:
        anyTab.browser.isOffline = true;
        return () => (anyTab.browser.isOffline = false);
      case 3:
        return links.paths.blockDirect(anyTab.browser);
      case 4:
        links.paths.isServerDown = true;
        return () => (links.paths.isServerDown = false);
      default:
        anyTab.browser.extraDelayMs = 800;
        return () => {
          anyTab.browser.extraDelayMs = 0;
          links.reset(anyTab.page);
        };
    }
  }

  /** Waits for the calls in flight, and returns the clients whose pages are open. */
  async stop(): Promise<Client[]> {
    this.#isStopping = true;
    await Promise.all(this.#loops.values());
    return [...this.#loops.keys()];
  }

  /** A member that was upgraded while it was down has a page already. */
  async #reopen(at: number, tab: SimTab): Promise<void> {
    if (this.#member(at).tab === tab) await this.#openMember(at, tab);
  }

  #member(at: number): OpenTab {
    return this.members[at] ?? expect.unreachable();
  }

  #openTab(release: Release, browser?: SimBrowser): SimTab {
    const tab =
      release === '2.0.0' ? new ReleaseTab(earlier, this.tabs, browser) : this.tabs.openTab(browser);
    this.#releases.set(tab, release);
    return tab;
  }

  async #openMember(at: number, tab: SimTab): Promise<void> {
    const member = await this.tabs.open(tab);
    this.members[at] = member;
    this.#start(tab, member.cluster);
  }

  #start(tab: SimTab, room: Cluster | Guest): Client {
    const client = new Client(`${this.clients.length}.`, tab, room, this.#releases.get(tab) ?? 'current');
    this.clients.push(client);
    this.#loops.set(client, this.#work(client));
    tab.page.onEnd(() => this.#loops.delete(client));
    return client;
  }

  async #work(client: Client): Promise<void> {
    const { page } = client.tab;
    while (!this.#isStopping) {
      await client.append();
      await client.read(
        Math.max(0, ...this.clients.flatMap(({ acknowledged }) => [...acknowledged.values()])),
      );
      await page.sleep(this.tabs.time.draw([0, 3000]));
    }
  }
}

describe.runIf(hasReleases())('while the members are upgraded from 2.0.0 in turn, under faults', () => {
  beforeAll(async () => {
    earlier = await loadRelease('2.0.0');
  }, 60_000);

  async function play(tabs: SimTabs): Promise<void> {
    const room = new MixedRoom(tabs);
    await room.open();
    for (let upgraded = 0; upgraded <= 3; upgraded += 1) {
      for (let count = 1; count <= FAULTS; count += 1) {
        const heal = room.startFault();
        await tabs.sleep(tabs.time.draw([0, 5000]));
        if (count === 1 && upgraded > 0) await room.upgrade(upgraded - 1);
        await tabs.sleep(tabs.time.draw([0, 10_000]));
        await heal();
      }
      // Each mix of releases must serve every guest.
      const counts = room.guests.map(({ acknowledged }) => acknowledged.size);
      await tabs.until(() =>
        room.guests.every(({ acknowledged }, at) => acknowledged.size > (counts[at] ?? 0)),
      );
    }
    const open = await room.stop();
    await tabs.sleep(30_000);

    const calls = callsIn(await room.members[0]?.cluster.get('calls'));
    expect(new Set(calls).size, 'no call is applied twice').toBe(calls.length);
    for (const { acknowledged, failed, seen, staleReads } of room.clients) {
      for (const [call, position] of acknowledged) expect(calls[position - 1]).toBe(call);
      expect(failed.filter((call) => calls.includes(call))).toEqual([]);
      expect(seen.filter((list) => list.some((call, at) => call !== calls[at]))).toEqual([]);
      expect(staleReads).toEqual([]);
    }
    expect(open.map(({ shown }) => shown)).toEqual(Array.from({ length: 7 }, () => calls));
    for (const member of room.members) expect(votersIn(member)).toBe('ABC');
  }

  const seed = testSeed();
  it(
    `guests of both releases lose and repeat no action, and their views converge (TEST_SEED=${seed})`,
    inTabs(play, { seed }),
    120_000,
  );
});
