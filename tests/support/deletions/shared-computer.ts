import type { Cluster } from '../../../src/library/index.ts';
import { corrupt } from '../../../src/node/storage/common/errors.ts';
import { memberLock } from '../../../src/node/platform/claim.ts';
import type { SimBrowser } from '../../../src/sim/platform/device/browser.ts';
import type { SimTab } from '../../../src/sim/platform/tab.ts';
import { fragmentOf } from '../../../src/tab/net/fragment.ts';
import type { ClusterKeys } from '../../../src/tab/net/secret.ts';
import { SimTabs } from '../sim-tabs.ts';
import { isOpen, Ledger, LEFT_BEHIND, LOST_WRITE, type Opening } from './ledger.ts';
import { withSteps } from './stepped-platform.ts';

const APP = { app: 'test', signaling: '/signaling' };
const TABS = 3;
const ACTIONS = 16;
/** One in this many steps of a page is followed by a freeze or a crash. */
const STEPS_PER_FAULT = 70;
const STEPS_PER_LONG_TASK = 12;
/** The longer freezes outlast the time that a deletion waits for a tab. */
const FREEZE_MS = [100, 1500, 9000, 15_000];
const PAUSE_MS = [0, 10, 100, 500, 1500, 3000];

export interface Tally {
  /** The acknowledged writes that had to survive. */
  readonly writes: number;
  readonly deletedRooms: number;
}

interface OpenRoom {
  readonly tab: SimTab;
  readonly cluster: Cluster;
  readonly opening: Opening;
  readonly keys: ClusterKeys;
}

export type TabFactory = (tabs: SimTabs, browser: SimBrowser) => SimTab;

/**
 * The tabs of one browser create, join, leave and delete rooms at random, without waiting for each other. Another browser
 * hosts one room. A page can freeze or crash after any of its steps.
 */
export class SharedComputer {
  readonly #tabs: SimTabs;
  readonly #browser: SimBrowser;
  readonly #own: SimTab[];
  readonly #ledger: Ledger;
  readonly #rooms: OpenRoom[] = [];
  readonly #damaged = new Set<string>();
  /** The call that is asking its tab for the platform. */
  #calling: Opening | null = null;
  #hasFaults = true;
  #keys = 0;

  constructor(seed: number, createTab: TabFactory = (tabs, browser) => tabs.openTab(browser)) {
    this.#tabs = new SimTabs({ seed });
    this.#browser = this.#tabs.openTab().browser;
    this.#ledger = new Ledger(this.#browser, APP.app, this.#tabs.time);
    this.#own = Array.from({ length: TABS }, () => this.#watch(createTab(this.#tabs, this.#browser)));
  }

  run(): Promise<Tally> {
    return this.#tabs.time.run(this.#play(), 600_000);
  }

  async #play(): Promise<Tally> {
    const tabs = this.#tabs;
    const host = await tabs.open();
    for (let count = 0; count < ACTIONS; count += 1) {
      const tab = this.#pick(this.#own);
      if (!tab.page.isFrozen) this.#act(tab).catch((error: unknown) => this.#onRejected(error));
      await tabs.sleep(this.#pick(PAUSE_MS));
    }
    this.#hasFaults = false;
    const isDeleting = (name: string): boolean => name.startsWith('tabraft/deleting/');
    await tabs.until(() => this.#own.every(({ page }) => !page.isFrozen));
    await tabs.sleep(9000);
    await tabs.until(() => !this.#browser.locks.query().held.some(isDeleting));
    const deletedRooms = this.#ledger.checkDeletedRooms();
    host.tab.crash();
    return { deletedRooms, writes: await this.#checkWrites() };
  }

  #act(tab: SimTab): Promise<void> {
    const room = this.#rooms.findLast((each) => each.tab === tab && isOpen(each.opening));
    const known = this.#pick([...this.#ledger.rooms, undefined]);
    const join = (invitation: string) => this.#open(tab, () => tab.openCluster({ ...APP, invitation }));
    const joinHost = () => join(this.#tabs.invitation);
    const create = () => this.#open(tab, () => tab.createCluster(APP));
    const remove = () => (known ? this.#delete(tab, known.secret) : create());
    const actions: (() => unknown)[] = [
      create,
      joinHost,
      joinHost,
      () => join(known ? fragmentOf(known.secret) : ''),
      () => join(''),
      remove,
      () => Promise.all([remove(), create()]),
      () => this.#replaceRooms(tab, create),
      () => this.#replaceRooms(tab, create),
      () => this.#delete(tab, null),
      () => this.#delete(tab, null).then(joinHost),
      () => (room ? this.#leave(room) : joinHost()),
      () => (room ? room.cluster.close() : create()),
      () =>
        room
          ? this.#damage(room)
              .then(joinHost)
              .then((again) => this.#leave(again))
          : joinHost(),
      () => this.#interrupt(tab),
    ];
    return Promise.resolve(this.#pick(actions)()).then(() => undefined);
  }

  /** Opens a room and writes to it. Some users close it at once, which leaves no tab to protect the write. */
  async #open(tab: SimTab, call: () => Promise<Cluster>): Promise<OpenRoom> {
    const ledger = this.#ledger;
    const opening: Opening = { page: tab.page, calledAt: ledger.tick() };
    ledger.openings.push(opening);
    tab.page.onEnd(() => (opening.pageEndedAt = ledger.tick()));
    this.#calling = opening;
    const cluster = await call();
    opening.resolvedAt = ledger.tick();
    const noteClosing = (): void => void (opening.isClosed = cluster.status.phase === 'closed');
    cluster.addEventListener('change', noteClosing);
    noteClosing();
    const { keys } = opening;
    if (keys === undefined) throw new Error('The call has resolved without a room.');
    const room = { tab, cluster, opening, keys };
    this.#rooms.push(room);
    const key = `key ${(this.#keys += 1)}`;
    await cluster.ready();
    const member = memberOf(cluster);
    await cluster.put(key, '1');
    if (member !== undefined && member === memberOf(cluster)) ledger.onAcknowledged({ keys, key, member });
    if (this.#tabs.time.draw([0, 2]) === 0) await cluster.close();
    return room;
  }

  async #delete(tab: SimTab, secret: string | null): Promise<void> {
    const deletion = this.#ledger.onRequested(secret);
    const { app } = APP;
    await (secret === null
      ? tab.deleteAllClusters({ app })
      : tab.deleteCluster({ app, invitation: fragmentOf(secret) }));
    this.#ledger.onCompleted(deletion);
  }

  /** Deletes each listed room, and creates a new one while the last deletion is in progress. */
  async #replaceRooms(tab: SimTab, create: () => Promise<unknown>): Promise<void> {
    const { page } = tab;
    const [last, ...others] = this.#browser.catalogOf(APP.app);
    for (const { secret } of others) await this.#delete(tab, secret);
    const deleting = page
      .sleep(this.#tabs.time.draw([0, 60]))
      .then(() => last && this.#delete(tab, last.secret));
    await Promise.all([create(), deleting]);
  }

  /** If the leaving tab is the only one that has opened the room since it did, no damaged replica may outlast its own. */
  async #leave({ cluster, keys, opening }: OpenRoom): Promise<void> {
    const member = memberOf(cluster) ?? '';
    const isOther = (each: Opening): boolean =>
      each !== opening && each.keys?.secret === keys.secret && each.page.isAlive && each.isClosed !== true;
    const wasAlone = !this.#ledger.openings.some(isOther);
    await cluster.leave();
    const left = this.#browser.storage.replicasOf(keys.clusterId);
    const isAlone = wasAlone && !this.#ledger.openings.some(isOther);
    if (isAlone && !left.includes(member) && left.some((each) => this.#damaged.has(each)))
      throw new Error(`${LEFT_BEHIND} a damaged replica.`);
  }

  /** Closes the room. If the other browser has it too, the closed replica becomes unreadable. */
  async #damage({ cluster, keys }: OpenRoom): Promise<void> {
    const member = memberOf(cluster) ?? '';
    await cluster.close();
    const disk = this.#browser.storage.diskOf(member);
    const isClosed = !this.#browser.locks.query().held.includes(memberLock(keys.clusterId, member));
    if (disk === undefined || !isClosed || cluster.invitation !== this.#tabs.invitation) return;
    this.#damaged.add(member);
    const open = disk.open.bind(disk);
    disk.open = (...given) => ({ ...open(...given), load: () => Promise.reject(corrupt('a value is lost')) });
  }

  #interrupt(tab: SimTab): void {
    const { page } = tab;
    const fault = this.#pick(['freeze', 'freeze', 'freeze', 'hang', 'hang', 'crash', 'close']);
    if (page.isFrozen) return;
    if (fault === 'crash') tab.crash();
    else if (fault === 'close') tab.closeWithGoodbye();
    else if (fault === 'freeze') this.#tabs.time.after(this.#pick(FREEZE_MS), tab.freeze());
    else {
      // The page stops without an event, and its workers go on.
      page.freeze();
      this.#tabs.time.after(this.#pick(FREEZE_MS), () => page.thaw());
    }
  }

  /** Adds steps to the tab's platform, and records which room each call chooses. */
  #watch(tab: SimTab): SimTab {
    const hook = tab.hook.bind(tab);
    tab.hook = () => {
      const { page } = tab;
      const { time } = this.#tabs;
      const real = hook();
      const opening = this.#calling;
      this.#calling = null;
      const step = (): Promise<void> => {
        if (this.#hasFaults && page.isAlive && time.draw([1, STEPS_PER_FAULT]) === 1) this.#interrupt(tab);
        return page.sleep(time.draw(time.draw([1, STEPS_PER_LONG_TASK]) === 1 ? [20, 200] : [0, 4]));
      };
      return {
        ...(real.simulated && {
          simulated: { ...real.simulated, platform: withSteps(real.simulated.platform, step) },
        }),
        adjust: (setup, options) => ({
          ...real.adjust(setup, options),
          onCreated: (_, { supervisor }) =>
            void Object.assign(opening ?? {}, { keys: supervisor.keys, chosenAt: this.#ledger.tick() }),
        }),
      };
    };
    return tab;
  }

  /** After a restart of the browser, the rooms that only it stores are listed, and have the writes that they owe. */
  async #checkWrites(): Promise<number> {
    for (const tab of this.#own) tab.closeWithGoodbye();
    const tab = this.#tabs.openTab(this.#browser);
    const listed = (await tab.listClusters(APP)).map(({ invitation }) => invitation);
    const owed = this.#ledger.owedWrites;
    for (const { secret } of this.#ledger.rooms) {
      const invitation = fragmentOf(secret);
      const writes = owed.filter(({ keys }) => keys.secret === secret);
      const isStored = writes.some(({ member }) => this.#browser.storage.members.includes(member));
      const isHosted = invitation === this.#tabs.invitation;
      if (writes.length === 0 || (isHosted && !isStored)) continue;
      if (!listed.includes(invitation))
        throw new Error(`${LOST_WRITE}: the browser no longer lists its room.`);
      if (isHosted) continue;
      const cluster = await tab.openCluster({ ...APP, invitation });
      for (const { key } of writes)
        if ((await cluster.get(key, { timeoutMs: 30_000 })) === null)
          throw new Error(`${LOST_WRITE}: ${key} is missing.`);
      await cluster.close();
    }
    return owed.length;
  }

  /** A `ClusterError` is a documented outcome of an interrupted call. Any other error fails the seed. */
  #onRejected(error: unknown): void {
    if (!(error instanceof Error && error.name === 'ClusterError')) this.#tabs.time.fail(error);
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[this.#tabs.time.draw([0, choices.length - 1])] as T;
  }
}

function memberOf({ status }: Cluster): string | undefined {
  return status.members.find(({ name }) => name === status.name)?.id;
}
