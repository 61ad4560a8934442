import { STORAGE_KEYS, type BrowserKey } from '../../shared/base/storage-keys.ts';
import type { DepartureHint, RoomStatus, VotingStatus, DepartureIntent } from '../contract/room-contract.ts';
import { MAX_PAGES } from '../../tab/mesh/messages/messages.ts';
import type { PageMesh, Platform } from '../../tab/supervisor/platform.ts';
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
  /** Whether the page's node has another history, or is a copy of this member. */
  isApart(page: string): boolean;
  /** Passes a hint to this tab's node. */
  hint(hint: DepartureHint): void;
}

/** The lease that a member had last, and the page that had it. It survives a crash of that page. */
interface StoredLease {
  readonly page: string;
  readonly lease: number;
}

/**
 * Tells the other tabs that this one is open or has closed, and passes what they say to this tab's node. These hints
 * let the cluster move votes and free locks without waiting for a timeout. A lost hint costs only time.
 *
 * An *announcement* says whether the tab wants to stay, and which members its browser stores. Its type on the wire is
 * `presence`, which has nothing to do with the public feature. A *goodbye* says that a page has ended, and names its
 * *lease*: the session that owns its locks and ephemeral keys. This class also says goodbye for crashed pages of its
 * browser. A page is *apart* if its node has a conflicting history, or runs this same member in a copied browser.
 */
export class Announcements {
  readonly #openedAt: number;
  /** The members that this browser stores, and which of them no tab runs. Null: the node has not reported them yet. */
  #siblings: VotingStatus['siblings'] = null;
  /**
   * The end of this tab's log, and its voters. Null: not known yet, or the tab has a quorum, so they are not needed.
   */
  #log: LogView | null = null;
  /** The logs of the connected pages that have no quorum. */
  readonly #logs = new Map<string, LogView>();
  /** The member of each connected page that has announced a quorum. */
  readonly #withQuorum = new Map<string, string>();
  /** The member id of each page whose announcement was passed to the node. */
  readonly #announcedMembers = new Map<string, string>();
  /** The node's peer links to pages that are apart, joined into a string to detect a change. */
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
    // The mesh encrypts the goodbye in advance, because a page that is being unloaded cannot wait for that.
    deps.mesh.setLastWords(this.#goodbye());
  }

  /** Announces whether this tab wants to stay, to yield its vote, or to leave the cluster. */
  setIntent(intent: DepartureIntent): void {
    this.intent = intent;
    this.#announce();
  }

  /**
   * The newest log of this tab and the connected ones without a quorum. Null: this tab has a quorum, or has not
   * started. During an outage, it tells which voters must return, and how new the reachable data is.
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
   * Whether a connected page that is not apart has yet to announce itself. It may have a quorum or a newer log, so the
   * tab waits for it before it reports the data as missing, starts anew, or gives up joining another cluster.
   */
  get awaitsAnnouncement(): boolean {
    // A page with this tab's own member can be in `#logs`, but never in `#announcedMembers`.
    const isHeard = (page: string): boolean =>
      this.#announcedMembers.has(page) || this.#logs.has(page) || this.deps.isApart(page);
    return !this.deps.mesh.connectedPages().every(isHeard);
  }

  /**
   * Called with the node's status after each change of the node or its connections. Announces again if the browser's
   * members or the announced log have changed. Watches the stored leases of new members, and drops those of deleted
   * ones.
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
   * Announces again when the set of pages that are apart changes. Tabs may have ignored this one meanwhile, or have
   * mistaken the announcement of a copied browser for this tab's.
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

  /** Sets the lease that this page's goodbye names, and renews the goodbye that the mesh keeps ready. */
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
   * Called when the connections change, or which pages are apart. Forgets the pages that are gone or apart, and reports
   * them to the node as disconnected. Watches for the end of the other pages of this browser.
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
    // `lastVoters` names the voters that remained when a member left. Tabs without a quorum pass the newest such note
    // on.
    if (lastVoters !== undefined && this.deps.lastVoters.learn(lastVoters)) this.#announce();
    if (log === null) this.#logs.delete(page);
    else this.#logs.set(page, { ...log, member });
    // A page omits its log when it has a quorum. Release 0.2.0 always omits it, and is recognized by its lack of
    // support for `fork` messages.
    if (log === null && this.deps.mesh.reads(page, 'fork')) this.#withQuorum.set(page, member);
    else this.#withQuorum.delete(page);
    // Another page with this tab's member must not replace this tab's own announcement at the node.
    if (member === this.deps.member) return;
    this.#announcedMembers.set(page, member);
    this.deps.hint({ type: 'presence', member, page, presence });
  }

  /**
   * Tells the node that another page has ended. The goodbye comes from that page, or from `#watchForEnd` in any tab of
   * its browser. The page is disconnected first, because the node does not count a member as closed while it has a peer
   * link to it. `wasPeer` is false for a page that this tab knows only from a stored lease.
   */
  onGoodbye({ page, member, lease }: MessageOf<'goodbye'>, wasPeer = true): void {
    const { mesh } = this.deps;
    if (page === mesh.self) return;
    // If the page was of this browser, the node lists the browser's members again, and ends the lease even as a
    // learner.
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
   * Null: the node has not yet reported the browser's members. The lists are cut because receivers reject longer ones.
   */
  #announcement(): MessageOf<'presence'> | null {
    if (this.#siblings === null) return null;
    const { platform, member, isKeeper } = this.deps;
    // Among otherwise equal tabs, the leader gives a vote to the one that has been open longest.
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
   * Says goodbye for another page of this browser once that page's Web Lock is free. The worker's lock would not do: a
   * page whose worker has died may still use the app's locks. `knownLease` is given if a stored lease has named the
   * page.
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
      // Broadcast the goodbye only for a former peer. A page known only from storage may still be open in the browser
      // from which this profile was copied.
      const wasPeer = this.#watched.get(page) === true;
      this.onGoodbye(goodbye, wasPeer);
      if (wasPeer) tellAll(mesh, goodbye);
      this.#watched.delete(page);
    });
  }

  /** Reads what `setLease` has stored in any tab of this browser. Null: it is missing or damaged. */
  #storedLease(member: string): StoredLease | null {
    const text = this.deps.platform.browserStorage.getItem(this.#leaseKey(member)) ?? '';
    const [, page, lease] = /^([\w-]{16,64}) (\d{1,15})$/.exec(text) ?? [];
    return page === undefined ? null : { page, lease: Number(lease) };
  }

  #leaseKey(member: string): BrowserKey {
    return STORAGE_KEYS.lease.key(this.deps.clusterId, member);
  }
}
