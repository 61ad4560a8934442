import type { SimProfile } from '../../../../src/rooms/simulated-browser/device/browser.ts';
import { isReady } from '../days/judge.ts';
import { APP, type DayPerson, type DayRoom } from '../days/room.ts';
import type { Owner } from './owner.ts';
import { strikeServer } from './server-outage.ts';
import type { Site } from './site.ts';
import type { Users } from './users.ts';

export const ADVISED_TROUBLES = [
  'shift',
  'started anew offline',
  'unused successor',
  'server outage',
  'keeper lost',
  'browser restored',
  'browser copied',
  'backup restored',
  'deploy',
  'rollback',
] as const;
type AdvisedTrouble = (typeof ADVISED_TROUBLES)[number];

/** The possible lengths of an absence. The longest exceeds one week, after which a browser's stored hints expire. */
const NIGHTS_MS = [14, 14, 9 * 24].map((hours) => hours * 3_600_000);
/** A tab that lacks its majority gets advice within this time. */
const ADVICE_MS = 16_000;

/** The outages and forks of one run. Users follow their advice even while these are in progress. */
export class Troubles {
  readonly counts = new Map<string, number>();
  #profile: { readonly person: DayPerson; readonly profile: SimProfile } | null = null;
  #backup: Blob | null = null;

  constructor(
    private readonly room: DayRoom,
    private readonly site: Site,
    private readonly users: Users,
    private readonly owner: Owner,
  ) {}

  /** Takes the backups that later troubles restore. */
  async backUp(): Promise<void> {
    const { room, site } = this;
    const person = room.pick([
      room.pick(room.present),
      ...room.present.slice(0, 1),
      ...room.keepers.slice(0, 1),
    ]);
    this.#profile = { person, profile: person.browser.backUp() };
    const options = { invitations: true, consistency: 'local' } as const;
    if (site.guests.length > 0) this.#backup = await room.pick(room.visits).cluster.export(options);
    await this.work();
  }

  async strike(): Promise<void> {
    const { room, site } = this;
    const possible: AdvisedTrouble[] = [
      'shift',
      'shift',
      'shift',
      'started anew offline',
      'unused successor',
      'server outage',
      'server outage',
    ];
    // Someone else must be left to get the advice.
    if (room.keepers.length > 0 && room.people.length > 1) possible.push('keeper lost');
    if (this.#profile !== null) possible.push('browser restored', 'browser copied');
    if (this.#backup !== null) possible.push('backup restored', 'backup restored');
    if (site.version !== null) possible.push('deploy', 'rollback');
    const trouble = room.pick(possible);
    this.counts.set(trouble, (this.counts.get(trouble) ?? 0) + 1);
    room.referee.note('fault', trouble);
    await site.holdings.check();
    await this.#begin(trouble);
    await this.work();
  }

  /** Closes all tabs, and advances the devices' dates. */
  async night(): Promise<void> {
    const { room, site } = this;
    site.depart(room.people);
    await room.sleep(7000);
    const nightMs = room.pick(NIGHTS_MS);
    for (const { browser } of room.people) browser.epochMs += nightMs;
    room.referee.note('morning');
  }

  /** Usually makes a write in each tab that is ready. */
  async work(): Promise<void> {
    const { room } = this;
    await room.until(() => room.visits.every(isReady), 1000 + 2 * room.timeoutMs);
    if (room.chance(0.25)) return;
    await Promise.all(room.visits.filter(isReady).map((visit) => room.write(visit)));
    await room.sleep(1000 + room.roundTripMs);
  }

  async #begin(trouble: AdvisedTrouble): Promise<void> {
    const { room, site, owner } = this;
    switch (trouble) {
      case 'shift':
        return this.#shift(room.some(room.people, room.draw([1, Math.ceil(room.people.length / 2)])));
      case 'started anew offline':
      case 'unused successor':
        return this.#startAnewOffline(trouble === 'unused successor');
      case 'server outage':
        return strikeServer(room, site);
      case 'keeper lost': {
        const keeper = room.pick(room.keepers);
        site.depart([keeper]);
        keeper.browser.clearSiteData();
        site.holdings.forgive();
        return this.#obey();
      }
      case 'browser restored':
      case 'browser copied':
        return this.#restoreProfile(trouble === 'browser copied');
      case 'backup restored':
        return this.#restoreBackup();
      case 'deploy':
        return owner.deploy();
      case 'rollback': {
        const { version } = site;
        await owner.deploy();
        await room.sleep(2000 + 2 * room.timeoutMs);
        site.version = version;
        for (const page of site.pages) await site.reload(page);
      }
    }
  }

  /** Only these people have tabs open for a while. */
  async #shift(people: readonly DayPerson[]): Promise<void> {
    const { room, site } = this;
    if (room.chance(0.3)) await this.night();
    else site.depart(room.people.filter((person) => !people.includes(person)));
    await site.arrive(people);
    for (const person of people.filter(() => room.chance(0.1))) await this.#changeTab(person);
    await this.#obey();
  }

  /**
   * Opens a new tab and then closes the person's old ones. The new tab starts without a replica, because the browser's
   * replica is still in use.
   */
  async #changeTab(person: DayPerson): Promise<void> {
    const { room, site } = this;
    const former = [...person.visits];
    await site.open(person);
    await room.sleep(1000);
    for (const visit of former) room.close(visit);
  }

  async #obey(): Promise<void> {
    const { room, users } = this;
    for (let left = room.pick([1, 1, 2, 3]); left > 0; left -= 1) {
      const isQuiet = (): boolean => room.visits.every(isReady) && users.steps.length === 0;
      if (await room.until(isQuiet, 2000 + room.timeoutMs, 1000)) return;
      await users.obeyOnce(ADVICE_MS + 2 * room.timeoutMs);
    }
  }

  /** Calls `startAnew()` while offline, like a user who ignores the advice to check the network. */
  async #startAnewOffline(staysUnused: boolean): Promise<void> {
    const { room, site } = this;
    if (room.visits.length === 0) return;
    const { person, cluster } = room.pick(room.visits);
    const isRestored = site.restored.has(cluster.invitation);
    person.browser.isOffline = true;
    await room.sleep(6000);
    await room.settle(cluster.startAnew(), 90_000);
    if (isRestored) site.restored.add(cluster.invitation);
    if (staysUnused) site.depart([person]);
    await this.work();
    if (staysUnused && room.chance(0.5)) await this.night();
    site.goOnline(person);
  }

  async #restoreProfile(isCopy: boolean): Promise<void> {
    const { room, site } = this;
    if (this.#profile === null) return;
    const { person, profile } = this.#profile;
    const victim = isCopy ? room.addPerson(`${person.name}’s copy `) : person;
    this.#profile = null;
    site.hasCopies = true;
    site.depart([victim]);
    room.referee.hasRestoredDisk = true;
    victim.browser.restore(profile);
    if (!isCopy) site.holdings.forgive();
    site.links.delete(victim);
    await this.#shift([victim, ...room.people.filter((each) => each !== victim && room.chance(0.2))]);
  }

  async #restoreBackup(): Promise<void> {
    const { room, site } = this;
    const from = this.#backup;
    if (from === null) return;
    this.#backup = null;
    if (room.chance(0.5)) site.depart(room.some(room.people, room.draw([1, room.people.length])));
    const person = room.addPerson('Restorer');
    const tab = room.network.openTab(person.browser);
    const { invitation } = await tab.createCluster({
      app: APP,
      signaling: '/signaling',
      from,
      ...room.policy,
    });
    tab.closeWithGoodbye();
    site.restored.add(invitation);
    site.links.set(person, invitation);
    await site.open(person, tab);
  }
}
