import type { MemberId } from '../../../core/common/ids.ts';
import type { Clock } from '../../../shared/base/clock.ts';
import type { DepartureIntent, TabAnnouncement } from '../../contract/room-contract.ts';

interface MemberRecord {
  /** Null: the member's current tab has announced nothing, or that tab is gone. */
  announcement: TabAnnouncement | null;
  /** The page that sent the last announcement. That may arrive before the page's peer link opens. */
  page: string | null;
  /** When the last announcement arrived, or else when the record was made. */
  announcedAt: number;
  /** The members that its browser stores. This outlives the tab, because a member stays in its browser. */
  stored: readonly string[];
  openedAt: number;
  /** When this node learned that its tab is closed. Null: it has a link, or has only fallen silent. */
  closedAt: number | null;
  /** The member's tab is closed, or has fallen silent. */
  isAway: boolean;
  /** The page that last fell silent. */
  awayPage: string | null;
  /** When the member last came back, and how often it did so in a row. */
  backAt: number;
  returns: number;
}

/**
 * A member waits this long for a vote, unless a voter needs a replacement. The index is the number of its recent
 * returns.
 */
export const PROBATION_MS = [0, 0, 10_000, 30_000];
/** After a member has stayed this long, its earlier returns no longer count. */
export const PROBATION_RESET_MS = 120_000;
/** A tab's announcement is kept for this long, even if the tab has no link and is not a member. */
const KEPT_MS = 60_000;
/** Tabs that call `leave` within this time leave together. */
const JOINT_LEAVE_MS = 30_000;

/**
 * What this node knows about the tabs that run the members: which are open, want to leave, or share a browser. The
 * leader places the votes by it. A member outlives its tab, so several pages (loads of a tab) may run it in turn. Each
 * page sends announcements, and a goodbye when it closes. All of this is a hint, and none of it is stored.
 */
export class Roster {
  readonly #known = new Map<string, MemberRecord>();
  #linked: ReadonlySet<string>;
  #browsers: Map<string, string> | null = null;
  #leaveSeenAt = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly self: MemberId,
    private readonly clock: Clock,
  ) {
    this.#linked = new Set([self]);
  }

  /**
   * Records an announcement, and a goodbye for each member that it lists as closed. Returns whether it is the page's
   * first. A node without a leader then hurries its election if the new page runs a voter.
   */
  onAnnouncement(member: string, page: string, announcement: TabAnnouncement): boolean {
    const known = this.#recordOf(member);
    const isFirst = known.page !== page;
    const announcedAt = this.clock.now();
    Object.assign(known, {
      announcement,
      page,
      announcedAt,
      stored: announcement.stored,
      openedAt: announcedAt - announcement.ageMs,
    });
    this.#browsers = null;
    if (announcement.wish === 'leave' && member !== this.self) this.#leaveSeenAt = announcedAt;
    for (const closed of announcement.closed) {
      this.onGoodbye(closed, null);
      // A crashed tab may still seem connected. Its announcement must not count after its browser has left.
      if (announcement.wish === 'leave') this.#recordOf(closed).announcement = null;
    }
    return isFirst;
  }

  /**
   * Forgets the page's announcement, which counts only while it is connected. A page that connects again repeats it. A
   * late event of an earlier page must not erase the current page's announcement.
   */
  onDisconnected(member: string, page: string | null): void {
    const known = this.#recordOf(member);
    if (page === known.page) known.announcement = null;
  }

  /**
   * Records that the member's tab has closed, and returns true. If it was the leader, the caller then starts an early
   * election. Returns false for this node, and for a member that has a peer link, which means that a newer page is
   * running it. `page` is null if unknown, as when another tab reports the member as closed.
   */
  onGoodbye(member: string, page: string | null): boolean {
    if (this.#linked.has(member)) return false;
    const known = this.#recordOf(member);
    known.closedAt ??= this.clock.now();
    known.isAway = true;
    this.onDisconnected(member, page);
    return true;
  }

  /**
   * Call it when the peer links change. Linked members count as open again. Old records of unlinked non-members are
   * dropped.
   */
  onLinks(linked: readonly MemberId[], isMember: (id: MemberId) => boolean): void {
    this.#linked = new Set([this.self, ...linked]);
    for (const id of linked) {
      const known = this.#recordOf(id);
      if (known.closedAt === null) continue;
      known.closedAt = null;
      // A new page runs the member. It counts as just opened until it announces its age.
      if (known.announcement === null) known.openedAt = this.clock.now();
      this.setAway(id, false);
    }
    for (const [id, { announcedAt }] of this.#known) {
      const isOld = this.clock.now() - announcedAt > KEPT_MS;
      if (isOld && !this.#linked.has(id) && !isMember(id as MemberId)) this.#known.delete(id);
    }
  }

  /**
   * Records whether the member is away, and counts its returns for `isSteady`. The leader calls this when it finds a
   * member silent or responding, and `onLinks` when a closed member is back. Returns true if the very page that fell
   * silent has just come back, which shows a flaky link and not a reload. The leader then waits longer before it moves
   * a silent voter's vote.
   */
  setAway(member: string, isAway: boolean): boolean {
    const known = this.#recordOf(member);
    const isBack = known.isAway && !isAway;
    if (isAway && !known.isAway) known.awayPage = known.page;
    known.isAway = isAway;
    if (!isBack) return false;
    const now = this.clock.now();
    known.returns = now - known.backAt < PROBATION_RESET_MS ? known.returns + 1 : 1;
    known.backAt = now;
    return known.page === known.awayPage;
  }

  /** The member's departure intent. Null: its tab has announced none, or runs an earlier release. */
  intentOf(member: string): DepartureIntent | null {
    return this.#known.get(member)?.announcement?.wish ?? null;
  }

  /** Whether the member's tab has the option `keeper`, and stays. */
  asksToKeep(member: string): boolean {
    const announcement = this.#known.get(member)?.announcement;
    return announcement?.isKeeper === true && announcement.wish === 'stay';
  }

  /** Another tab has just begun to leave for good. */
  get hasSeenRecentLeave(): boolean {
    return this.clock.now() - this.#leaveSeenAt < JOINT_LEAVE_MS;
  }

  openedAt(member: string): number {
    return this.#recordOf(member).openedAt;
  }

  /** For how long the member's tab has been closed. Null: it is not known to be closed. */
  closedForMs(member: string): number | null {
    const closedAt = this.#known.get(member)?.closedAt ?? null;
    return closedAt === null ? null : this.clock.now() - closedAt;
  }

  /**
   * Whether a staying tab (this one or a linked one) reports the member as a closed one of its browser. The leader
   * removes such a learner after a while, because the browser keeps the data in the tab that stays.
   */
  isSpareCopy(member: string): boolean {
    return [...this.#linked].some((id) => {
      const announcement = this.#known.get(id)?.announcement;
      return announcement?.wish === 'stay' && announcement.closed.includes(member);
    });
  }

  /**
   * Whether the member has stayed for its probation since it last came back. This keeps votes from tabs that come and
   * go.
   */
  isSteady(member: string): boolean {
    const { returns, backAt } = this.#recordOf(member);
    return this.clock.now() - backAt >= (PROBATION_MS[Math.min(returns, PROBATION_MS.length - 1)] ?? 0);
  }

  /**
   * An id for the member's browser: that of one of its members. Members are in one browser if a tab lists them
   * together. A member that no tab lists counts as a browser of its own.
   */
  browserOf(member: string): string {
    this.#browsers ??= this.#findBrowsers();
    return rootOf(this.#browsers, member);
  }

  /** Groups the members by browser with union-find. Returns each member's parent; the root stands for the browser. */
  #findBrowsers(): Map<string, string> {
    const parents = new Map<string, string>();
    for (const [id, { stored }] of this.#known) {
      const root = rootOf(parents, id);
      for (const other of stored) {
        const otherRoot = rootOf(parents, other);
        if (otherRoot !== root) parents.set(otherRoot, root);
      }
    }
    return parents;
  }

  /** The member's record. An unknown member gets one as if its tab had just opened, and had never been away. */
  #recordOf(member: string): MemberRecord {
    const now = this.clock.now();
    const known = this.#known.get(member) ?? {
      announcement: null,
      page: null,
      announcedAt: now,
      stored: [],
      openedAt: now,
      closedAt: null,
      isAway: false,
      awayPage: null,
      backAt: Number.NEGATIVE_INFINITY,
      returns: 0,
    };
    this.#known.set(member, known);
    return known;
  }
}

function rootOf(parents: ReadonlyMap<string, string>, member: string): string {
  const parent = parents.get(member);
  return parent === undefined ? member : rootOf(parents, parent);
}
