import { STORAGE_KEYS, type BrowserKey } from '../../../shared/base/storage-keys.ts';
import type { DepartureHint, RoomStatus, VotingStatus } from '../contract/room-contract.ts';
import type { DepartureIntent } from '../../../core/session/voting.ts';
import { MAX_PAGES } from '../../../tab/mesh/messages/messages.ts';
import type { PageMesh, Platform } from '../../../tab/supervisor/platform.ts';
import { tell, tellAll, type MessageOf } from '../common/departure-messages.ts';
import { compareLogs, logViewOf, type LogView } from '../common/votes.ts';
import type { LastVoters } from './last-voters.ts';

interface AnnouncementsDeps {
  readonly platform: Pick<Platform, 'clock' | 'browserStorage'>;
  readonly mesh: PageMesh;
  readonly clusterId: string;
  readonly member: string;
  /** True if the tab has the `keeper` option, so it stays open and asks the leader to make it a voter. */
  readonly isKeeper: boolean;
  readonly lastVoters: LastVoters;
  /**
   * Whether the page's log conflicts with this node's, or the page runs this same member in a copied browser profile.
   */
  isApart(page: string): boolean;
  /** Tells this tab's node that a tab has announced itself, disconnected or closed. */
  hint(hint: DepartureHint): void;
}

/** A member's latest lease and the page that held it. It is kept in `localStorage`, so it survives a page crash. */
interface StoredLease {
  readonly page: string;
  readonly lease: number;
}

/**
 * Tells the other tabs when this one opens or closes, and forwards their messages to this tab's node. The cluster can
 * then move votes and release locks without waiting for a timeout. A lost message only causes a delay.
 *
 * - An *announcement* says whether the tab intends to stay, and which members its browser stores. Its message type is
 *   `presence`, which is unrelated to the public feature.
 * - A *goodbye* says that a page has closed, and identifies its *lease*: the session that owns its locks and ephemeral
 *   keys. This class also sends goodbyes on behalf of crashed pages in the same browser.
 *
 * A page is *apart* if its log conflicts with this node's, or if it runs this same member in a copied browser profile.
 */
export class Announcements {
  readonly #openedAt: number;
  /** The members stored in this browser, and the subset that no tab is running. Null until the node reports them. */
  #siblings: VotingStatus['siblings'] = null;
  /**
   * This tab's last log position and voters. Null before the first status, and while the tab has a quorum, because they
   * are announced only during an outage.
   */
  #log: LogView | null = null;
  /** The log position and voters announced by each connected page that has no quorum. */
  readonly #logs = new Map<string, LogView>();
  /** The member of each connected page that has announced a quorum. */
  readonly #withQuorum = new Map<string, string>();
  /** The member id of each page whose announcement was passed to the node. */
  readonly #announcedMembers = new Map<string, string>();
  /** The ids of the peer links to pages with conflicting replicas, joined into a string for change detection. */
  #apartLinks = '';
  /**
   * The pages whose history has ever conflicted with this node's. The leases in their goodbyes are ignored, because the
   * same number may identify a different lease here.
   */
  readonly #pagesEverApart = new Set<string>();
  #lease: number | null = null;
  /** The pages of this browser that are being watched for closing. The value is true if the page was ever a peer. */
  readonly #watched = new Map<string, boolean>();

  constructor(
    private readonly deps: AnnouncementsDeps,
    private intent: DepartureIntent,
  ) {
    this.#openedAt = deps.platform.clock.now();
    this.#watchStoredLease(deps.member);
    // Give the mesh the goodbye to encrypt in advance, because an unloading page cannot wait for encryption.
    deps.mesh.setLastWords(this.#goodbye());
  }

  /** Announces whether this tab wants to stay, to yield its vote, or to leave the cluster. */
  setIntent(intent: DepartureIntent): void {
    this.intent = intent;
    this.#announce();
  }

  /**
   * The newest log among this tab and the connected tabs that have no quorum. During an outage, it shows which voters
   * must return, and how recent the reachable data is. Null if this tab has a quorum or has not started.
   */
  get newestLog(): LogView | null {
    if (this.#log === null) return null;
    return [...this.#logs.values()].reduce(
      (one, other) => (compareLogs(other, one) > 0 ? other : one),
      this.#log,
    );
  }

  /** The members that have announced a quorum. */
  get membersWithQuorum(): string[] {
    return [...this.#withQuorum.values()];
  }

  /**
   * True if a connected page has not sent its announcement yet, ignoring pages with conflicting replicas. That page may
   * have a quorum or a newer log, so this tab waits before it reports the data as missing, creates a successor, or
   * gives up joining another cluster.
   */
  get awaitsAnnouncement(): boolean {
    // Check `#logs` too, because a page that runs this tab's own member is never added to `#announcedMembers`.
    const isHeard = (page: string): boolean =>
      this.#announcedMembers.has(page) || this.#logs.has(page) || this.deps.isApart(page);
    return !this.deps.mesh.connectedPages().every(isHeard);
  }

  /**
   * Called after each change of the node or its connections. Sends a new announcement if the browser's stored members
   * or this tab's log position have changed. It also watches the pages that hold the leases of newly stored members,
   * and forgets the leases of deleted members.
   */
  setStatus(status: RoomStatus): void {
    this.#setApartLinks(status.copies?.apart.join() ?? '');
    const before = this.#siblings?.stored ?? [];
    // Forget the leases, because another history is about to replace the node's data. A goodbye could otherwise end an
    // unrelated lease with the same number.
    if (status.copies?.isOutdated === true) {
      this.#setOwnLease(null);
      for (const member of before) this.forgetLease(member);
    }
    const siblings = status.voting?.siblings ?? null;
    const log = status.hasQuorum ? null : logViewOf(status);
    if (JSON.stringify([siblings, log]) === JSON.stringify([this.#siblings, this.#log])) return;
    this.#siblings = siblings;
    this.#log = log;
    if (siblings === null) return;
    for (const member of siblings.stored) if (!before.includes(member)) this.#watchStoredLease(member);
    for (const member of before) if (!siblings.stored.includes(member)) this.forgetLease(member);
    this.#announce();
  }

  /**
   * Repeats the announcement when the set of pages with conflicting replicas changes. During a conflict, other tabs may
   * have ignored this tab's announcement, or confused it with one from a copy of this browser profile.
   */
  #setApartLinks(apart: string): void {
    if (apart === this.#apartLinks) return;
    this.#apartLinks = apart;
    for (const page of this.deps.mesh.connectedPages())
      if (this.deps.isApart(page)) this.#pagesEverApart.add(page);
    this.onPeers();
    this.#announce();
  }

  /**
   * Called when the tab gets a lease. Stores it, so that another tab of this browser can end it if this page crashes.
   */
  setLease(lease: number): void {
    if (lease === this.#lease) return;
    this.#setOwnLease(lease);
    const { platform, member, mesh } = this.deps;
    platform.browserStorage.setItem(this.#leaseKey(member), `${mesh.self} ${lease}`);
  }

  /**
   * Sets the lease to include in this page's goodbye, and updates the goodbye that the mesh has encrypted in advance.
   */
  #setOwnLease(lease: number | null): void {
    if (lease === this.#lease) return;
    this.#lease = lease;
    this.deps.mesh.setLastWords(this.#goodbye());
  }

  forgetLease(member: string): void {
    this.deps.platform.browserStorage.removeItem(this.#leaseKey(member));
  }

  /** Sends this tab's announcement to a newly connected page. */
  onGreeted(page: string): void {
    const message = this.#announcement();
    if (message !== null) tell(this.deps.mesh, page, message);
  }

  /**
   * Called when connections or replica conflicts change. Forgets the pages that have disconnected or now conflict with
   * this node, and reports them to the node as disconnected. It also starts watching for this browser's other pages to
   * close.
   */
  onPeers(): void {
    const connected = new Set(this.deps.mesh.connectedPages().filter((page) => !this.deps.isApart(page)));
    for (const [page, member] of this.#announcedMembers)
      if (!connected.has(page)) this.deps.hint({ type: 'disconnected', member, page });
    for (const pages of [this.#announcedMembers, this.#logs, this.#withQuorum])
      for (const page of pages.keys()) if (!connected.has(page)) pages.delete(page);
    for (const { page, memberId, isLocal } of this.deps.mesh.knownPeers())
      if (isLocal && memberId !== null) this.#watchForEnd(page, memberId);
  }

  /** Handles another page's announcement: records its log or its quorum, and passes it to the node. */
  onPresence(page: string, { member, presence, log, lastVoters }: MessageOf<'presence'>): void {
    if (this.deps.isApart(page)) return;
    // `lastVoters` lists the voters that remained when a member left. If it is newer than the list stored here,
    // announce again to forward it to the other tabs.
    if (lastVoters !== undefined && this.deps.lastVoters.learn(lastVoters)) this.#announce();
    if (log === null) this.#logs.delete(page);
    else this.#logs.set(page, { ...log, member });
    // An announcement without a log means that the page has a quorum.
    if (log === null) this.#withQuorum.set(page, member);
    else this.#withQuorum.delete(page);
    // Do not forward an announcement for this tab's own member, because it would overwrite this tab's entry in the
    // node.
    if (member === this.deps.member) return;
    this.#announcedMembers.set(page, member);
    this.deps.hint({ type: 'presence', member, page, presence });
  }

  /**
   * Handles another page's goodbye, sent by that page or on its behalf (see `#watchForEnd`). Disconnects the page
   * before notifying the node, because the node treats any member with a peer link as open.
   * `wasPeer` is false if this tab knows the page only from a stored lease.
   */
  onGoodbye({ page, member, lease }: MessageOf<'goodbye'>, wasPeer = true): void {
    const { mesh } = this.deps;
    if (page === mesh.self) return;
    // For a page of this browser (`isLocal`), the node refreshes its list of stored members. It also ends that page's
    // lease, even if the node is only a learner.
    const isLocal = this.#watched.has(page);
    if (wasPeer) mesh.dismiss(page);
    this.deps.hint({
      type: 'goodbye',
      member,
      page,
      lease: this.#pagesEverApart.has(page) ? null : lease,
      isLocal,
    });
  }

  /** Sends this page's goodbye, and returns the pages that were told. */
  sayGoodbye(): string[] {
    return tellAll(this.deps.mesh, this.#goodbye());
  }

  #goodbye(): MessageOf<'goodbye'> {
    const { mesh, member } = this.deps;
    return { type: 'goodbye', page: mesh.self, member, lease: this.#lease };
  }

  /**
   * Builds this tab's announcement, or returns null until the node has reported the browser's stored members. The
   * member lists are truncated to `MAX_PAGES`, because receivers reject longer ones.
   */
  #announcement(): MessageOf<'presence'> | null {
    if (this.#siblings === null) return null;
    const { platform, member, isKeeper } = this.deps;
    // The leader uses the tab's age as a tiebreaker when it chooses voters, and prefers the oldest tab.
    const ageMs = Math.round(platform.clock.now() - this.#openedAt);
    const stored = this.#siblings.stored.slice(0, MAX_PAGES);
    const closed = this.#siblings.closed.slice(0, MAX_PAGES);
    const presence = { wish: this.intent, ageMs, stored, closed, ...(isKeeper && { isKeeper }) };
    // Include the latest known voters if they are newer than this tab's log, which may still list a member that has
    // left. They only help the status name the missing tabs, and are never used in elections.
    const lastVoters = this.deps.lastVoters.ifNewerThan(this.#log);
    return { type: 'presence', member, presence, log: this.#log, ...(lastVoters && { lastVoters }) };
  }

  /** Sends this tab's announcement to its own node and to all connected pages, once the browser's members are known. */
  #announce(): void {
    const message = this.#announcement();
    if (message === null) return;
    this.deps.hint({ ...message, page: this.deps.mesh.self });
    tellAll(this.deps.mesh, message);
  }

  /** Watches the page that last had a lease for this member. It may have crashed without a goodbye. */
  #watchStoredLease(member: string): void {
    const stored = this.#storedLease(member);
    if (stored !== null && stored.page !== this.deps.mesh.self)
      this.#watchForEnd(stored.page, member, stored.lease);
  }

  /**
   * Sends a goodbye on behalf of another page of this browser once that page's Web Lock is released. This watches the
   * page's lock instead of the worker's, because a page whose worker has died may still be using the app's locks.
   * `knownLease` is set if the page was found through a stored lease.
   */
  #watchForEnd(page: string, member: string, knownLease: number | null = null): void {
    const { mesh } = this.deps;
    const before = this.#watched.get(page);
    this.#watched.set(page, before === true || knownLease === null);
    if (before !== undefined) return;
    mesh.whenGone(page, () => {
      const stored = this.#storedLease(member);
      const goodbye = {
        type: 'goodbye',
        page,
        member,
        lease: stored?.page === page ? stored.lease : knownLease,
      } as const;
      // Broadcast the goodbye only if the page was a peer of this tab. If this browser profile is a copy, a page known
      // only from storage may still be open in the original browser.
      const wasPeer = this.#watched.get(page) === true;
      this.onGoodbye(goodbye, wasPeer);
      if (wasPeer) tellAll(mesh, goodbye);
      this.#watched.delete(page);
    });
  }

  /** Reads the lease that any tab of this browser stored for the member. Returns null if it is missing or corrupt. */
  #storedLease(member: string): StoredLease | null {
    const text = this.deps.platform.browserStorage.getItem(this.#leaseKey(member)) ?? '';
    const [, page, lease] = /^([\w-]{16,64}) (\d{1,15})$/.exec(text) ?? [];
    return page === undefined ? null : { page, lease: Number(lease) };
  }

  #leaseKey(member: string): BrowserKey {
    return STORAGE_KEYS.lease.key(this.deps.clusterId, member);
  }
}
