import type { Cluster } from '../../../src/rooms/library/index.ts';
import { GUEST_RIGHTS } from './apps.ts';
import type { Lines } from './lines.ts';
import type { Room, Stamp } from './page.ts';
import { openReleaseTab, type Release } from './release-tab.ts';
import type { SimBrowser, SimTab } from './release.ts';
import { isOdd, type Seat } from './rooms.ts';

const OPTIONS = { app: 'compare', signaling: '/signaling', codec: 'json' } as const;
const POLL_MS = 100;
const SETUP_LIMIT_MS = 120_000;
/** A guest has moved to its preferred member after this long. */
const REBALANCE_MS = 11_000;
const MAX_GUEST_RELOADS = 50;

/** A person or keeper, with a device of their own. */
export interface User extends Seat {
  readonly release: Release;
  readonly browser: SimBrowser;
  readonly tab: SimTab;
  /** Null while the tab has no room open. */
  room: Room | null;
}

/** The users of one run, and what can happen to their tabs. */
export class Stage {
  readonly users: readonly User[];
  /** Called when a tab has opened the room. */
  onOpen: (user: User, room: Room) => void = () => undefined;
  #memberLink = '';
  #guestLink = '';

  /** `host` is the release whose simulator runs the tabs. */
  constructor(
    readonly lines: Lines,
    host: Release,
    seats: readonly (Seat & { readonly release: Release })[],
  ) {
    this.users = seats.map((seat) => {
      const browser = lines.addBrowser();
      return {
        ...seat,
        browser,
        tab: openReleaseTab(host, seat.release, lines.network, browser),
        room: null,
      };
    });
  }

  get now(): number {
    return this.lines.network.time.now;
  }

  /** The member that created the room, and leads it at first. */
  get creator(): User {
    return this.user(this.users[0]?.role ?? '');
  }

  get oddUsers(): User[] {
    return this.users.filter(({ role }) => isOdd(role));
  }

  user(role: string): User {
    const user = this.users.find((each) => each.role === role);
    if (user === undefined) throw new Error(`this room has no role "${role}"`);
    return user;
  }

  memberOf({ role, room }: User): Cluster<Stamp> {
    if (room === null || room.self.isGuest) throw new Error(`"${role}" is not an open member`);
    return room as Cluster<Stamp>;
  }

  sleep(delayMs: number): Promise<void> {
    return this.lines.network.time.sleep(delayMs);
  }

  /** Lets the users join one at a time, and waits until each is ready. */
  async gather(users: readonly User[]): Promise<void> {
    for (const user of users) {
      if (user.host === undefined) await this.#addMember(user);
      else await this.#addGuest(user, this.user(user.host));
    }
  }

  async open(user: User): Promise<Room> {
    const room =
      user.host === undefined
        ? await user.tab.openCluster<Stamp>({
            ...OPTIONS,
            invitation: this.#memberLink,
            keeper: user.isKeeper === true,
          })
        : await user.tab.openGuest<Stamp>({ ...OPTIONS, invitation: this.#guestLink, cache: true });
    user.room = room;
    this.onOpen(user, room);
    return room;
  }

  close(user: User): void {
    user.tab.closeWithGoodbye();
    user.room = null;
  }

  async reload(user: User): Promise<void> {
    this.close(user);
    await this.open(user);
  }

  async #addMember(user: User): Promise<void> {
    const room = await this.open(user);
    this.#memberLink = this.memberOf(user).invitation;
    await this.#until(`"${user.role}" is ready`, () => room.status.phase === 'ready');
    await this.sleep(1000);
  }

  /** Each page of a guest prefers a random member, so the guest reloads until it prefers its host. */
  async #addGuest(guest: User, host: User): Promise<void> {
    this.#guestLink ||= await this.memberOf(this.creator).invite(GUEST_RIGHTS);
    for (let attempt = 0; attempt < MAX_GUEST_RELOADS; attempt += 1) {
      await this.reload(guest);
      await this.sleep(REBALANCE_MS);
      const { guests } = await this.memberOf(host).diagnose();
      if (guests.servedTabs === 1) return;
    }
    throw new Error(`"${host.role}" never serves "${guest.role}"`);
  }

  async #until(what: string, holds: () => boolean): Promise<void> {
    const deadline = this.now + SETUP_LIMIT_MS;
    while (!holds()) {
      if (this.now > deadline) throw new Error(`timed out waiting until ${what}`);
      await this.sleep(POLL_MS);
    }
  }
}
