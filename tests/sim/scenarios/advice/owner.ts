import { APP, type DayPerson, type DayRoom, type Visit } from '../days/room.ts';
import { statusOf, type OpenPage, type Site } from './site.ts';

/** How long the owner gives a keeper that runs with a different link to contact the room's tabs. */
const MAX_WAIT_MS = 45_000;

/** The owner of the site and of the room. A user shows them a message, and they do what it says. */
export class Owner {
  /** The highest version that the site has ever served. */
  #deployed = 1;

  constructor(
    private readonly room: DayRoom,
    private readonly site: Site,
  ) {}

  /** The site serves a higher version, and one member gets it. */
  async deploy(): Promise<void> {
    const { room, site } = this;
    this.#deployed += 1;
    site.version = this.#deployed;
    const ready = room.visits.filter(({ cluster }) => cluster.status.hasQuorum);
    if (ready.length > 0) await site.reopen(room.pick(ready));
  }

  /** Returns the owner's response to this page's status message, or null if there is nothing more that they can do. */
  stepFor(page: OpenPage): (() => Promise<void>) | null {
    const message = statusOf(page).message ?? '';
    if (message.includes('must deploy')) return () => this.deploy();
    if ('guest' in page) return null;
    if (message.includes('cannot reach the room’s keeper')) {
      const since = this.room.now - MAX_WAIT_MS;
      const isElsewhere = (visit: Visit): boolean =>
        visit.cluster.invitation !== page.cluster.invitation &&
        [visit, page].every((each) => this.site.isOpenSince(each, since));
      const away = this.room.keepers.filter(({ visits }) => visits.every(isElsewhere));
      return away.length === 0 ? null : () => this.#startKeepers(away, page);
    }
    const rooms = this.room.visits.filter(({ cluster }) => cluster.status.hasQuorum);
    if (message.includes('the new link')) {
      const open = rooms.find(({ cluster }) => this.site.restored.has(cluster.invitation)) ?? rooms[0];
      return open ? () => this.#send(page.person, open.cluster.invitation) : null;
    }
    return message.includes('choose one version') && rooms.length > 0 ? () => this.#choose(rooms) : null;
  }

  /** A keeper that has lost its storage, or runs with another link, gets the link of the user who has asked. */
  async #startKeepers(keepers: readonly DayPerson[], { cluster }: Visit): Promise<void> {
    for (const keeper of keepers) {
      const lacksRoom = keeper.browser.storage.members.length === 0 || keeper.visits.length > 0;
      if (lacksRoom) this.site.links.set(keeper, cluster.invitation);
      await this.site.open(keeper);
    }
  }

  async #choose(rooms: readonly Visit[]): Promise<void> {
    const { room, site } = this;
    const { invitation } = room.pick(rooms).cluster;
    const isOther = ({ cluster }: Visit): boolean =>
      site.restored.has(cluster.invitation) !== site.restored.has(invitation);
    for (const person of room.present.filter(({ visits }) => visits.some(isOther)))
      await this.#send(person, invitation);
  }

  /** The person deletes the other room, and opens this link. */
  async #send(person: DayPerson, link: string): Promise<void> {
    const { room, site } = this;
    for (const { tab, cluster } of person.visits.slice(0, 1))
      await tab.deleteCluster({ app: APP, invitation: cluster.invitation, force: true });
    site.holdings.forgive();
    site.depart([person]);
    site.links.set(person, link);
    room.referee.note('room deleted', person.name);
    await site.open(person);
  }
}
