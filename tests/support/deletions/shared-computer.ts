import type { Cluster, ClusterError } from '../../../src/rooms/library/index.ts';
import { corrupt } from '../../../src/node/storage/errors.ts';
import { memberLock } from '../../../src/node/platform/claim.ts';
import type { SimBrowser } from '../../../src/rooms/simulated-browser/device/browser.ts';
import type { SimTab } from '../../../src/rooms/simulated-browser/tab.ts';
import { fragmentOf } from '../../../src/tab/net/fragment.ts';
import type { ClusterKeys } from '../../../src/tab/net/secret.ts';
import { SimTabs } from '../sim-tabs.ts';
import {
  isOpen,
  Ledger,
  LEFT_BEHIND,
  LOST_WRITE,
  STILL_VISIBLE,
  STRANDED,
  type Deletion,
  type Opening,
} from './ledger.ts';
import { withSteps } from './stepped-platform.ts';

const APP = { app: 'test', signaling: '/signaling' };
const TABS = 3;
const ACTIONS = 28;
/** One in this many steps of a page is followed by a fault. */
const STEPS_PER_FAULT = 40;
const STEPS_PER_LONG_TASK = 12;
/** The longer freezes outlast the time that a deletion waits for a tab. */
const FREEZE_MS = [100, 1500, 9000, 15_000];
const FAULTS = [
  ...(['freeze', 'freeze', 'freeze', 'hang', 'hang', 'crash', 'close'] as const),
  ...(['offline', 'offline', 'worker fails', 'worker fails', 'no worker loads'] as const),
];
const STORAGE_LAG_MS = [0, 3, 20];
const PAUSE_MS = [0, 10, 100, 500, 1500, 3000];

export interface Tally {
  /** The acknowledged writes that had to survive. */
  readonly writes: number;
  readonly deletedRooms: number;
  /** The deletions that threw `not-handed-over`. */
  readonly refusals: number;
}

interface OpenRoom {
  readonly tab: SimTab;
  readonly cluster: Cluster;
  readonly opening: Opening;
  readonly keys: ClusterKeys;
}

export type TabFactory = (tabs: SimTabs, browser?: SimBrowser) => SimTab;

/**
 * The tabs of one browser create, join, leave and delete rooms at random, without waiting for each other. Another browser
 * hosts one room. A third comes and goes in a room whose votes this browser holds at first. After any of its steps, a
 * page can freeze, crash, or lose its network or its workers. Tabs see each other's changes to `localStorage` late, and a
 * killed browser loses its recent ones.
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
  #wasKilled = false;
  #keys = 0;
  #refusals = 0;
  readonly #visitor: SimTab;
  /** The room that the visitor has joined. */
  #shared: ClusterKeys | null = null;
  #isVisiting = false;
  /** The links to two rooms in which the browser can be a guest. */
  readonly #guestLinks: string[] = [];
  /** When each guest id was first seen. */
  readonly #guestIds = new Map<string, number>();
  #signedOutAt = 0;
  /** Until then, the record of a request whose page closed at once may not have reached the other pages. */
  #unseenUntilMs = 0;
  /** The last sign-out that a killed browser must not undo, because its call has settled. */
  #settledSignOutAt = 0;

  /** Without `hasDurableRequests`, the browser is never killed, and the app never clears `localStorage`. */
  constructor(
    seed: number,
    private readonly createTab: TabFactory = (tabs, browser) => tabs.openTab(browser),
    private readonly hasDurableRequests = true,
  ) {
    this.#tabs = new SimTabs({ seed, storageLagMs: STORAGE_LAG_MS[seed % STORAGE_LAG_MS.length] ?? 0 });
    this.#browser = this.#tabs.openTab().browser;
    this.#visitor = createTab(this.#tabs);
    this.#ledger = new Ledger(this.#browser, APP.app, this.#tabs.time);
    this.#own = Array.from({ length: TABS }, () => this.#watch(createTab(this.#tabs, this.#browser)));
  }

  run(): Promise<Tally> {
    return this.#tabs.time.run(this.#play(), 600_000);
  }

  async #play(): Promise<Tally> {
    const tabs = this.#tabs;
    const host = await tabs.open(this.createTab(tabs));
    for (const room of [host.cluster, await host.tab.createCluster(APP)])
      this.#guestLinks.push(await room.invite({ read: [''] }));
    await this.#shareRoom();
    for (let count = 0; count < ACTIONS; count += 1) {
      const tab = this.#pick(this.#own);
      if (!tab.page.isFrozen) this.#act(tab).catch((error: unknown) => this.#onRejected(error));
      await tabs.sleep(this.#pick(PAUSE_MS));
    }
    this.#hasFaults = false;
    const isDeleting = (name: string): boolean => name.startsWith('tabraft/deleting/');
    await tabs.until(() => this.#own.every(({ page }) => !page.isFrozen));
    for (const tab of [...this.#own, this.#visitor]) {
      tab.isWorkerGone = false;
      tab.browser.isOffline = false;
    }
    await tabs.sleep(9000);
    await tabs.until(() => !this.#browser.locks.query().held.some(isDeleting));
    // Only a call can remove the keys that a killed browser has brought back.
    if (this.#wasKilled) await this.#list(tabs.openTab(this.#browser));
    const deletedRooms = this.#ledger.checkDeletedRooms();
    this.#ledger.checkViews();
    await this.#list(tabs.openTab(this.#browser));
    host.tab.crash();
    const writes = await this.#checkWrites();
    await this.#checkSharedRoom();
    const [leak] = this.#ledger.leaks;
    if (leak !== undefined) throw new Error(leak, { cause: this.#ledger.leaks });
    return { deletedRooms, writes, refusals: this.#refusals };
  }

  async #shareRoom(): Promise<void> {
    const tab = this.#pick(this.#own);
    this.#hasFaults = false;
    const { keys, cluster } = await this.#open(tab, '', () => tab.createCluster(APP), false);
    this.#shared = keys;
    await (await this.#toggleVisitor())?.ready();
    await this.#tabs.sleep(500);
    if (this.#pick([true, false])) await this.#toggleVisitor();
    if (this.#pick([true, false])) await cluster.close();
    // A refusal takes seconds, so the faults often interrupt the later ones.
    if (!this.#isVisiting && this.#pick([true, false]))
      await this.#delete(tab, this.#pick([keys.secret, null]));
    this.#hasFaults = true;
  }

  async #toggleVisitor(): Promise<Cluster | null> {
    this.#isVisiting = !this.#isVisiting;
    this.#visitor.closeWithGoodbye();
    return this.#isVisiting ? this.#visitor.openCluster({ ...APP, invitation: this.#sharedLink }) : null;
  }

  get #sharedLink(): string {
    return fragmentOf(this.#shared?.secret ?? '');
  }

  /** Unless a deletion was forced, the shared room works and has every write, at least once its link is opened here. */
  async #checkSharedRoom(): Promise<void> {
    const keys = this.#shared;
    if (keys === null || this.#ledger.wasForced(keys)) return;
    if (this.#browser.storage.hasReplica(keys.clusterId))
      await this.createTab(this.#tabs, this.#browser).openCluster({ ...APP, invitation: this.#sharedLink });
    this.#isVisiting = false;
    const room = await this.#toggleVisitor();
    const entries = await room?.entries({}, { timeoutMs: 60_000 }).catch(() => undefined);
    const written = this.#ledger.writes.filter((each) => each.keys.secret === keys.secret);
    if (!written.every(({ key }) => entries?.some((entry) => entry.key === key)))
      throw new Error(`${STRANDED}.`);
  }

  async #list(tab: SimTab): Promise<void> {
    const calledAt = this.#ledger.tick();
    const isConcurrent = this.#tabs.time.now < this.#unseenUntilMs;
    for (const { invitation } of await tab.listClusters(APP))
      if (!isConcurrent)
        this.#ledger.onFound(invitation.slice('#c='.length), calledAt, 'finds its room listed');
  }

  /** Opens a guest link, and sometimes signs out there. */
  async #visitAsGuest(tab: SimTab): Promise<void> {
    const isConcurrent = this.#tabs.time.now < this.#unseenUntilMs;
    const signedOutAt = isConcurrent ? this.#settledSignOutAt : this.#signedOutAt;
    this.#ledger.onGuestOpening();
    const guest = await tab.openGuest({ ...APP, invitation: this.#pick(this.#guestLinks) });
    const seenAt = this.#guestIds.get(guest.self.id) ?? this.#ledger.tick();
    this.#guestIds.set(guest.self.id, seenAt);
    if (seenAt < signedOutAt) this.#ledger.leaks.push(`${STILL_VISIBLE} acts as the former guest.`);
    if (this.#tabs.time.draw([0, 3]) > 0) return guest.close();
    const calledAt = this.#ledger.tick();
    this.#signedOutAt = calledAt;
    this.#noteClosingAtOnce(tab);
    await guest.forget();
    this.#settledSignOutAt = Math.max(this.#settledSignOutAt, calledAt);
  }

  #killBrowser(): void {
    for (const tab of this.#own) tab.crash();
    this.#browser.onKilled();
    this.#wasKilled = true;
    this.#ledger.onHintsLost();
    this.#signedOutAt = this.#settledSignOutAt;
  }

  #act(tab: SimTab): Promise<void> {
    const room = this.#rooms.findLast((each) => each.tab === tab && isOpen(each.opening));
    const known = this.#pick([...this.#ledger.rooms, undefined]);
    const join = (invitation: string) =>
      this.#open(tab, invitation, () => tab.openCluster({ ...APP, invitation }));
    const joinHost = () => join(this.#tabs.invitation);
    const create = () => this.#open(tab, '', () => tab.createCluster(APP));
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
      () => join(this.#sharedLink),
      () => this.#toggleVisitor(),
      () => this.#delete(tab, this.#shared?.secret ?? null),
      () => this.#list(tab),
      () => this.#visitAsGuest(tab),
      () => this.#visitAsGuest(tab).then(() => this.#visitAsGuest(tab)),
      () => Promise.all([join(this.#sharedLink), this.#delete(tab, this.#shared?.secret ?? null)]),
      // The page closes in the task of the call.
      () => {
        const secret = this.#pick([null, known?.secret ?? null]);
        const deleting = this.#delete(tab, secret);
        // Many apps do this when they sign out.
        if (this.#tabs.time.draw([0, 3]) === 0 && this.hasDurableRequests) {
          this.#browser.localStorage.clear();
          this.#ledger.onHintsLost();
          if (secret !== null) this.#signedOutAt = this.#settledSignOutAt;
        }
        tab.closeWithGoodbye();
        return deleting;
      },
      ...(this.hasDurableRequests ? this.#killingActions(tab, create) : []),
    ];
    return Promise.resolve(this.#pick(actions)()).then(() => undefined);
  }

  #killingActions(tab: SimTab, create: () => Promise<unknown>): (() => unknown)[] {
    const kill = (): void => {
      if (this.#hasFaults) this.#killBrowser();
    };
    const signOutAndClose = async (): Promise<void> => {
      this.#delete(tab, null).catch((error: unknown) => this.#onRejected(error));
      tab.closeWithGoodbye();
      await tab.page.sleep(this.#pick(PAUSE_MS));
    };
    const save = (): void => this.#browser.saveWebStorage();
    return [
      kill,
      save,
      () => signOutAndClose().then(save).then(create).then(kill),
      () =>
        this.#visitAsGuest(tab)
          .then(save)
          .then(() => this.#visitAsGuest(tab))
          .then(kill),
    ];
  }

  /** Opens a room and writes to it. Some users close it at once, which leaves no tab to protect the write. */
  async #open(tab: SimTab, link: string, call: () => Promise<Cluster>, mayClose = true): Promise<OpenRoom> {
    const ledger = this.#ledger;
    const opening: Opening = { page: tab.page, calledAt: ledger.tick(), link };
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
    if (link === '') ledger.onFound(keys.secret, opening.calledAt, 'opens its room without the link');
    if (!opening.isClosed) {
      const view = cluster.live({ prefix: '' });
      opening.showsData = () => view.getSnapshot().entries.length > 0;
    }
    const room = { tab, cluster, opening, keys };
    this.#rooms.push(room);
    const key = `key ${(this.#keys += 1)}`;
    await cluster.ready();
    opening.readyAt = ledger.tick();
    const member = memberOf(cluster);
    await cluster.put(key, '1');
    if (member !== undefined && member === memberOf(cluster))
      ledger.onAcknowledged({ keys, key, member, opening });
    if (mayClose && this.#tabs.time.draw([0, 2]) === 0) await cluster.close();
    return room;
  }

  async #delete(tab: SimTab, secret: string | null): Promise<void> {
    const force = this.#tabs.time.draw([1, 8]) === 1;
    const deletion = this.#ledger.onRequested(tab.page, secret, force);
    if (secret === null) this.#signedOutAt = deletion.requestedAt;
    this.#noteClosingAtOnce(tab);
    const options = { app: APP.app, ...(force && { force }) };
    try {
      await (secret === null
        ? tab.deleteAllClusters(options)
        : tab.deleteCluster({ ...options, invitation: fragmentOf(secret) }));
    } catch (error) {
      if ((error as ClusterError).code !== 'not-handed-over') throw error;
      if (force) throw new Error('A forced deletion has waited for a handover.', { cause: error });
      this.#refusals += 1;
      this.#onSettled(deletion);
      return;
    }
    this.#onSettled(deletion);
    this.#ledger.onCompleted(deletion);
  }

  #noteClosingAtOnce({ page }: SimTab): void {
    const { time } = this.#tabs;
    const calledAtMs = time.now;
    page.onEnd(() => {
      if (time.now === calledAtMs) this.#unseenUntilMs = calledAtMs + this.#browser.localStorage.lagMs;
    });
  }

  #onSettled(deletion: Deletion): void {
    deletion.isSettled = true;
    if (deletion.secret === null)
      this.#settledSignOutAt = Math.max(this.#settledSignOutAt, deletion.requestedAt);
  }

  /** Deletes each listed room, and creates a new one while the last deletion is in progress. */
  async #replaceRooms(tab: SimTab, create: () => Promise<unknown>): Promise<void> {
    const { page } = tab;
    const [last, ...others] = this.#browser
      .catalogOf(APP.app)
      .filter(({ successor }) => successor === undefined);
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
    // A deletion runs the closed replicas too, and is checked for erasing them.
    const isDeleting = this.#browser.catalogOf(APP.app).some(({ successor }) => successor === keys.secret);
    if (isAlone && !isDeleting && !left.includes(member) && left.some((each) => this.#damaged.has(each)))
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
    const fault = this.#pick(FAULTS);
    if (page.isFrozen) return;
    if (fault === 'offline') {
      const browser = this.#pick([this.#browser, this.#visitor.browser]);
      browser.isOffline = true;
      this.#tabs.time.after(this.#pick(FREEZE_MS), () => (browser.isOffline = false));
    } else if (fault === 'worker fails') this.#pick([...tab.workers, undefined])?.crash();
    else if (fault === 'no worker loads') {
      tab.isWorkerGone = true;
      this.#tabs.time.after(this.#pick(FREEZE_MS), () => (tab.isWorkerGone = false));
    } else if (fault === 'crash') tab.crash();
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
      const isHosted = [this.#tabs.invitation, this.#sharedLink].includes(invitation);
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
