import type { Clock } from '../../../shared/base/clock.ts';
import { Announcer, introducedBy, type PagesMessage } from './announcer.ts';
import { Introductions } from './introductions.ts';
import type { ControlMessage } from '../messages/messages.ts';
import type { Remote } from '../remote/remote.ts';

/** A page that control messages reach, directly or through a third page. */
export interface KnownPeer {
  readonly page: string;
  readonly memberId: string | null;
  /** True if the other page is known to be in the same browser as this one. */
  readonly isLocal: boolean;
}

type ForwardMessage = Extract<ControlMessage, { type: 'forward' }>;

export interface ControlRouterDeps {
  readonly clock: Clock;
  remote(page: string): Remote | undefined;
  /** The pages with an open connection. */
  connected(): readonly Remote[];
  /** Whether this page needs a direct connection to `page`. */
  needs(page: string): boolean;
  /** Whether this tab's node can reach the member. */
  hears(memberId: string | null): boolean;
  /** Called for a message that a third page has forwarded to this one. */
  onMessage(from: string, message: object): void;
}

/**
 * Routes messages through a third page when there is no direct connection. To find routes, pages exchange lists of the
 * pages that they are connected to.
 */
export class ControlRouter {
  readonly introductions = new Introductions();
  readonly #announcer: Announcer;
  /** The cached result of `knownPeers()`, or null if it must be recomputed. */
  #knownPeers: readonly KnownPeer[] | null = null;

  constructor(
    private readonly self: string,
    private readonly deps: ControlRouterDeps,
  ) {
    this.#announcer = new Announcer({
      clock: deps.clock,
      connected: () => deps.connected(),
      hears: (memberId) => deps.hears(memberId),
    });
  }

  close(): void {
    this.#announcer.close();
  }

  /** Call this when the connections or the reachable members may have changed. `newPage` is notified immediately. */
  update(newPage?: string): void {
    this.#knownPeers = null;
    this.#announcer.announce(newPage);
  }

  /** Invalidates the cached peer list. Call this when a connection opens or closes. */
  onConnections(): void {
    this.#knownPeers = null;
  }

  /** Removes the routes through a page whose connection has closed, and informs the other pages. */
  onLost(page: string): void {
    this.introductions.forget(page);
    this.#announcer.forget(page);
    this.update();
  }

  /** Sends the list of connected pages to a page whose greeting has arrived on a new connection. */
  onGreeted(page: string): void {
    this.#announcer.forget(page); // The page has discarded the list from the previous connection.
    this.update(page);
  }

  /** Records the connections that the page `by` has announced. Returns the pages that are new in its list. */
  onPages(by: string, message: PagesMessage): string[] {
    this.#knownPeers = null;
    return this.introductions.hear(by, introducedBy(message));
  }

  /** Returns the id of the member that a page runs, or null if it is not known yet. */
  memberOf(page: string): string | null {
    return this.deps.remote(page)?.memberId ?? this.introductions.memberOf(page);
  }

  knownPeers(): readonly KnownPeer[] {
    return (this.#knownPeers ??= this.#findKnownPeers());
  }

  /**
   * Whether the member is reachable through another node. Always false if this page needs a direct connection to it.
   */
  isHeardByOthers(memberId: string): boolean {
    const { page } = this.knownPeers().find((other) => other.memberId === memberId) ?? {};
    if (page === undefined || this.deps.needs(page)) return false;
    const isHeard = (by: string): boolean => this.deps.hears(this.memberOf(by));
    return this.introductions.hearersOf(memberId).some(isHeard);
  }

  /** Sends a message through a third page. Returns false if no page can forward it. */
  forward(page: string, message: object): boolean {
    const [by] = this.#forwarders(page);
    return by?.send({ type: 'forward', from: this.self, to: page, message }) === true;
  }

  /**
   * Delivers a message addressed to this page, or passes it on. Only messages that come directly from their original
   * sender are passed on, so that each crosses at most one intermediate page.
   */
  onForward(by: string, { from, to, message }: ForwardMessage): void {
    if (to === this.self) {
      if (this.introductions.introducersOf(from).includes(by)) this.deps.onMessage(from, message);
      return;
    }
    const remote = this.deps.remote(to);
    if (from === by && remote?.isConnected === true) remote.send({ type: 'forward', from, to, message });
  }

  #findKnownPeers(): KnownPeer[] {
    const direct = this.deps.connected().map(({ page }) => page);
    const others = this.introductions
      .pages()
      .filter((page) => page !== this.self && !direct.includes(page) && this.#forwarders(page).length > 0);
    return [...direct, ...others].map((page) => {
      return { page, memberId: this.memberOf(page), isLocal: this.deps.remote(page)?.isLocal ?? false };
    });
  }

  /**
   * The pages that can forward to `page`, if no direct connection is needed. Unreachable members are excluded, because
   * a frozen tab forwards nothing and its list of pages is stale.
   */
  #forwarders(page: string): Remote[] {
    if (this.deps.needs(page)) return [];
    const introducers = this.introductions.introducersOf(page).map((by) => this.deps.remote(by));
    return introducers.flatMap((by) => (by?.isConnected === true && this.deps.hears(by.memberId) ? by : []));
  }
}
