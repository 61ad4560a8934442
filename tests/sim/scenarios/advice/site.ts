import { withActions, type ActionScope } from '../../../../src/rooms/library/actions/index.ts';
import type { Guest } from '../../../../src/rooms/library/guest.ts';
import type { Advice, Cluster } from '../../../../src/rooms/library/index.ts';
import { SimBrowser } from '../../../../src/rooms/simulated-browser/device/browser.ts';
import type { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';
import { APP, type DayPerson, type DayRoom, type Visit } from '../days/room.ts';
import { Holdings } from './holdings.ts';

const ACTIONS = { sign: (tx: ActionScope<string>, key: string): void => tx.put(key, 'x') };

export interface GuestVisit {
  readonly name: string;
  readonly tab: SimTab;
  readonly guest: Guest;
}

/** An open tab of a member or of a guest. */
export type OpenPage = Visit | GuestVisit;

export function statusOf(page: OpenPage): {
  readonly advice: Advice | null;
  readonly message: string | null;
} {
  return 'guest' in page ? page.guest.status : page.cluster.status;
}

export function describePage(page: OpenPage): string {
  const { advice, message } = statusOf(page);
  const where = 'guest' in page ? '' : ` in ${page.cluster.roomId}`;
  return `${page.name}${where}: ${advice} (${message ?? 'No message.'})`;
}

/** The app's site: it serves a version of the app to the tabs of members and guests. */
export class Site {
  readonly holdings: Holdings;
  guests: GuestVisit[] = [];
  /** The version of the actions that the site serves. Null: the app has none. */
  version: number | null = null;
  /** The member's link that a person opens, if it is not the room's first one. */
  readonly links = new Map<DayPerson, string>();
  /** The clusters that descend from a restored backup. */
  readonly restored = new Set<string>();
  /** Whether a browser's storage was restored from a backup, or copied. */
  hasCopies = false;
  #guestLink = '';
  /** The version that each service worker has stored. */
  readonly #cached = new Map<SimBrowser, number | null>();
  /** For each tab with a quorum: its current cluster, and when it gained the quorum or came back online. */
  readonly #quorums = new Map<Visit, { readonly invitation: string; readonly since: number }>();
  readonly #openedAt = new WeakMap<Visit, number>();

  constructor(private readonly room: DayRoom) {
    this.holdings = new Holdings(room);
  }

  get pages(): OpenPage[] {
    return [...this.room.visits, ...this.guests];
  }

  /** Returns the invitations of the clusters in which a tab has been online with a quorum since `timeMs`. */
  answeringSince(timeMs: number): string[] {
    return this.room.visits.flatMap((visit) => {
      const quorum = this.#quorums.get(visit);
      return quorum !== undefined && quorum.since <= timeMs ? quorum.invitation : [];
    });
  }

  /** Ends a person's time offline. Their tabs must connect again before others can find them, as new tabs must. */
  goOnline({ browser, visits }: DayPerson): void {
    browser.isOffline = false;
    for (const visit of visits) {
      const quorum = this.#quorums.get(visit);
      if (quorum !== undefined) this.#quorums.set(visit, { ...quorum, since: this.room.now });
    }
  }

  isOpenSince(visit: Visit, timeMs: number): boolean {
    return (this.#openedAt.get(visit) ?? 0) <= timeMs;
  }

  /** Opens the app for a person, in a new tab or in `reloaded`, a tab whose page has just ended. */
  async open(person: DayPerson, reloaded?: SimTab, link = this.links.get(person)): Promise<Visit> {
    const { room } = this;
    const version = this.#versionFor(person.browser, reloaded !== undefined || person.visits.length > 0);
    const visit = await room.open(person, reloaded ?? room.network.openTab(person.browser), link);
    this.#openedAt.set(visit, room.now);
    this.#start(visit.tab, visit.cluster, version);
    const onChange = (): void => {
      const { invitation, status } = visit.cluster;
      if (!status.hasQuorum) this.#quorums.delete(visit);
      else if (this.#quorums.get(visit)?.invitation !== invitation)
        this.#quorums.set(visit, { invitation, since: room.now });
    };
    visit.cluster.addEventListener('change', onChange);
    onChange();
    return visit;
  }

  /** The people without an open tab arrive one by one, some of them with two tabs. */
  async arrive(people: readonly DayPerson[]): Promise<void> {
    const { room } = this;
    for (const person of people.filter(({ visits }) => visits.length === 0)) {
      await this.open(person);
      if (room.chance(0.15)) await this.open(person);
      await room.sleep(room.draw([0, 1000]));
    }
  }

  depart(people: readonly DayPerson[]): void {
    const { room } = this;
    for (const visit of people.flatMap(({ visits }) => visits)) room.close(visit, room.chance(0.8));
  }

  async inviteGuests(host: Cluster, count: number): Promise<void> {
    const { network } = this.room;
    // Set the timeout explicitly, because a new connection has no measured round trip on which to base the default.
    const timeoutMs = 5000 + 4 * this.room.timeoutMs;
    this.#guestLink = await host.invite({ read: [''], actions: ['sign'], timeoutMs });
    for (let number = 1; number <= count; number += 1) {
      const browser = new SimBrowser(network.time, network.options.diskMs);
      browser.hasServiceWorker = this.room.chance(0.3);
      await this.#openGuest(`guest ${number}`, network.openTab(browser), false);
    }
  }

  async reload(page: OpenPage): Promise<void> {
    this.#close(page);
    if ('guest' in page) await this.#openGuest(page.name, page.tab, true);
    else await this.open(page.person, page.tab);
  }

  /** Closes all tabs of the page's browser, and opens a new one. */
  async reopen(page: OpenPage): Promise<void> {
    const { room } = this;
    for (const each of 'guest' in page ? [page] : page.person.visits) this.#close(each);
    if ('guest' in page) await this.#openGuest(page.name, room.network.openTab(page.tab.browser), false);
    else await this.open(page.person);
  }

  #close(page: OpenPage): void {
    if ('guest' in page) {
      this.guests = this.guests.filter((each) => each !== page);
      page.tab.closeWithGoodbye();
    } else this.room.close(page);
  }

  async #openGuest(name: string, tab: SimTab, isReload: boolean): Promise<void> {
    const version = this.#versionFor(tab.browser, isReload);
    const guest = await tab.openGuest({ app: APP, signaling: '/signaling', invitation: this.#guestLink });
    this.#start(tab, guest, version);
    this.guests.push({ name, tab, guest });
  }

  /**
   * Returns the app version that a new page gets. A service worker serves its cached version until all tabs have
   * closed.
   */
  #versionFor(browser: SimBrowser, hasOpenTab: boolean): number | null {
    if (!browser.hasServiceWorker || !hasOpenTab) this.#cached.set(browser, this.version);
    return this.#cached.get(browser) ?? this.version;
  }

  #start(tab: SimTab, room: Cluster | Guest, version: number | null): void {
    if (version !== null) tab.inPage(() => withActions(room, { version, actions: ACTIONS }));
  }
}
