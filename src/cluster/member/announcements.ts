import type { DepartureIntent } from '../../runtime/departures/placement.ts';
import type { DepartureHint, NodeStatus, VotingStatus } from '../../node/contract/contract.ts';
import { MAX_PAGES } from '../mesh/messages/messages.ts';
import type { PageMesh, Platform } from '../supervisor/platform.ts';
import { tell, tellAll, type MessageOf } from '../supervisor/departure-messages.ts';
import { compareLogs, logViewOf, type LogView } from '../supervisor/votes.ts';
import type { LastVoters } from './last-voters.ts';

interface AnnouncementsDeps {
  readonly platform: Pick<Platform, 'clock' | 'browserStorage'>;
  readonly mesh: PageMesh;
  readonly clusterId: string;
  readonly member: string;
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

/** Tells other tabs that this one is present or has left. It also does so for tabs of this browser that no longer can. */
export class Announcements {
  readonly #openedAt: number;
  #siblings: VotingStatus['siblings'] = null;
  /** Null: this tab has a quorum, so its log keeps changing and no other tab needs it. */
  #log: LogView | null = null;
  /** The logs of the connected pages that have no quorum. */
  readonly #logs = new Map<string, LogView>();
  /** The members of the other connected pages. */
  readonly #withQuorum = new Map<string, string>();
  /** The members of the pages whose presence the node has. */
  readonly #announcedMembers = new Map<string, string>();
  /** The node's links to other histories and to copies of this member. */
  #apartLinks = '';
  /** The pages at those links, also after they have closed. A lease of theirs may have the number of one in this history. */
  readonly #pagesEverApart = new Set<string>();
  #lease: number | null = null;
  /** The pages of this browser whose end this one waits for, and whether it has been connected to each. */
  readonly #watched = new Map<string, boolean>();

  constructor(
    private readonly deps: AnnouncementsDeps,
    private intent: DepartureIntent,
  ) {
    this.#openedAt = deps.platform.clock.now();
    this.#watchStoredLease(deps.member);
    deps.mesh.setLastWords(this.#goodbye());
  }

  setIntent(intent: DepartureIntent): void {
    this.intent = intent;
    this.#announce();
  }

  /** The newest log of this tab and the connected ones. Null: this tab has a quorum, or has not started. */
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

  /** A page is connected, but its first message has not arrived. */
  get awaitsAnnouncement(): boolean {
    const isHeard = (page: string): boolean =>
      this.#announcedMembers.has(page) || this.#logs.has(page) || this.deps.isApart(page);
    return !this.deps.mesh.connectedPages().every(isHeard);
  }

  setStatus(status: NodeStatus): void {
    this.#setApartLinks(status.copies?.apart.join() ?? '');
    const before = this.#siblings?.stored ?? [];
    // These leases must not be ended in the history that replaces this one.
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

  /** Other tabs may have ignored this one meanwhile, or have taken the presence of its copy for its own. */
  #setApartLinks(apart: string): void {
    if (apart === this.#apartLinks) return;
    this.#apartLinks = apart;
    for (const page of this.deps.mesh.connectedPages())
      if (this.deps.isApart(page)) this.#pagesEverApart.add(page);
    this.onPeers();
    this.#announce();
  }

  setLease(lease: number): void {
    if (lease === this.#lease) return;
    this.#setOwnLease(lease);
    const { platform, member, mesh } = this.deps;
    platform.browserStorage.setItem(this.#leaseKey(member), `${mesh.self} ${lease}`);
  }

  /** The goodbye that the mesh has prepared names the lease too. */
  #setOwnLease(lease: number | null): void {
    if (lease === this.#lease) return;
    this.#lease = lease;
    this.deps.mesh.setLastWords(this.#goodbye());
  }

  forgetLease(member: string): void {
    this.deps.platform.browserStorage.removeItem(this.#leaseKey(member));
  }

  onGreeted(page: string): void {
    const message = this.#announcement();
    if (message !== null) tell(this.deps.mesh, page, message);
  }

  onPeers(): void {
    const connected = new Set(this.deps.mesh.connectedPages().filter((page) => !this.deps.isApart(page)));
    for (const [page, member] of this.#announcedMembers)
      if (!connected.has(page)) this.deps.hint({ type: 'disconnected', member, page });
    for (const pages of [this.#announcedMembers, this.#logs, this.#withQuorum])
      for (const page of pages.keys()) if (!connected.has(page)) pages.delete(page);
    for (const { page, memberId, isLocal } of this.deps.mesh.knownPeers())
      if (isLocal && memberId !== null) this.#watchForEnd(page, memberId);
  }

  onPresence(page: string, { member, presence, log, lastVoters }: MessageOf<'presence'>): void {
    if (this.deps.isApart(page)) return;
    if (lastVoters !== undefined && this.deps.lastVoters.learn(lastVoters)) this.#announce();
    if (log === null) this.#logs.delete(page);
    else this.#logs.set(page, { ...log, member });
    // Release 0.2.0 never announces its log.
    if (log === null && this.deps.mesh.reads(page, 'fork')) this.#withQuorum.set(page, member);
    else this.#withQuorum.delete(page);
    if (member === this.deps.member) return;
    this.#announcedMembers.set(page, member);
    this.deps.hint({ type: 'presence', member, page, presence });
  }

  /** The node ignores a goodbye for a member to which it still has a link. So the link of that page is removed first. */
  onGoodbye({ page, member, lease }: MessageOf<'goodbye'>, wasPeer = true): void {
    const { mesh } = this.deps;
    if (page === mesh.self) return;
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

  /** Returns the pages that were told. */
  sayGoodbye(): string[] {
    return tellAll(this.deps.mesh, this.#goodbye());
  }

  #goodbye(): MessageOf<'goodbye'> {
    const { mesh, member } = this.deps;
    return { type: 'goodbye', page: mesh.self, member, lease: this.#lease };
  }

  #announcement(): MessageOf<'presence'> | null {
    if (this.#siblings === null) return null;
    const { platform, member, isKeeper } = this.deps;
    const ageMs = Math.round(platform.clock.now() - this.#openedAt);
    const stored = this.#siblings.stored.slice(0, MAX_PAGES);
    const closed = this.#siblings.closed.slice(0, MAX_PAGES);
    const presence = { wish: this.intent, ageMs, stored, closed, ...(isKeeper && { isKeeper }) };
    const lastVoters = this.deps.lastVoters.ifNewerThan(this.#log);
    return { type: 'presence', member, presence, log: this.#log, ...(lastVoters && { lastVoters }) };
  }

  #announce(): void {
    const message = this.#announcement();
    if (message === null) return;
    this.deps.hint({ ...message, page: this.deps.mesh.self });
    tellAll(this.deps.mesh, message);
  }

  #watchStoredLease(member: string): void {
    const stored = this.#storedLease(member);
    if (stored !== null && stored.page !== this.deps.mesh.self)
      this.#watchForEnd(stored.page, member, stored.lease);
  }

  /** The page's own lock counts, not its worker's: a page whose worker has died may still be using its locks. */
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
      // A page that only the storage names may still be open in the browser from which this profile was copied.
      const wasPeer = this.#watched.get(page) === true;
      this.onGoodbye(goodbye, wasPeer);
      if (wasPeer) tellAll(mesh, goodbye);
      this.#watched.delete(page);
    });
  }

  #storedLease(member: string): StoredLease | null {
    const text = this.deps.platform.browserStorage.getItem(this.#leaseKey(member)) ?? '';
    const [, page, lease] = /^([\w-]{16,64}) (\d{1,15})$/.exec(text) ?? [];
    return page === undefined ? null : { page, lease: Number(lease) };
  }

  #leaseKey(member: string): string {
    return `tabraft/${this.deps.clusterId}/${member}/lease`;
  }
}
