import type { MemberId } from '../../../../core/common/ids.ts';
import { dateLeadOf, type Clock } from '../../../../shared/base/clock.ts';
import type { DepartureIntent } from '../../../../core/session/voting.ts';
import type { TabAnnouncement } from '../../contract/room-contract.ts';

interface MemberRecord {
  /** The latest announcement from the member's tab, or null if the tab has sent none or has disconnected. */
  announcement: TabAnnouncement | null;
  /** The page that sent the last announcement, even if its peer link has not opened yet. */
  page: string | null;
  /** When the last announcement arrived, or else when the record was made. */
  announcedAt: number;
  /**
   * The members stored in this member's browser. The list is kept after the tab closes, because they are still stored
   * there.
   */
  stored: readonly string[];
  /**
   * The device's time when the member announced that it is leaving, or a leaving tab listed it as closed. Null if the
   * last announcement about it said otherwise.
   */
  leftAt: number | null;
  openedAt: number;
  /** When this node learned that the member's tab had closed. Null if the tab is connected or merely unresponsive. */
  closedAt: number | null;
  /** True if the member's tab is closed or unresponsive. */
  isAway: boolean;
  /** The page that was running the member when it last became unresponsive. */
  awayPage: string | null;
  /**
   * `backAt` is when the member last returned after being away. `returns` counts its consecutive returns that were less
   * than `PROBATION_RESET_MS` apart.
   */
  backAt: number;
  returns: number;
}

/**
 * How long a returning member must wait before it can become a voter, indexed by its number of recent returns. The wait
 * is skipped if a voter needs replacing.
 */
export const PROBATION_MS = [0, 0, 10_000, 30_000];
/** A member's count of returns restarts if this much time passes between two returns. */
export const PROBATION_RESET_MS = 120_000;
/** A tab's announcement is kept for this long, even if the tab has no link and is not a member. */
const KEPT_MS = 60_000;
/** Tabs that call `leave` within this time of each other are treated as leaving together. */
const JOINT_LEAVE_MS = 30_000;

/**
 * Tracks the tabs that run the members: which are open, intend to leave, or share a browser. The leader uses this to
 * choose the voters.
 *
 * A member outlives its tab, so several pages may run it in turn. Each page sends announcements, and a goodbye when it
 * closes. The information may be stale, and is kept only in memory.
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
   * Records an announcement, and calls `onGoodbye` for each member that it lists as closed. Returns true for the page's
   * first announcement, so that a node without a leader can start an election early when a voter appears.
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
      leftAt: announcement.wish === 'leave' ? this.#dateMs : null,
      openedAt: announcedAt - announcement.ageMs,
    });
    this.#browsers = null;
    if (announcement.wish === 'leave' && member !== this.self) this.#leaveSeenAt = announcedAt;
    for (const closed of announcement.closed) {
      this.onGoodbye(closed, null);
      this.#recordOf(closed).leftAt = known.leftAt;
      // If the browser is leaving, discard the announcements of its closed members. A crashed tab may still appear
      // connected, so its announcement would otherwise remain in effect.
      if (announcement.wish === 'leave') this.#recordOf(closed).announcement = null;
    }
    return isFirst;
  }

  /**
   * Discards a disconnected page's announcement. The page sends it again if it reconnects. The call is ignored if
   * another page has since announced that it runs the member.
   */
  onDisconnected(member: string, page: string | null): void {
    const known = this.#recordOf(member);
    if (page === known.page) known.announcement = null;
  }

  /**
   * Records that the member's tab has closed, and returns true. If the member was the leader, the caller then starts an
   * early election. `page` is null if unknown, as when another tab reports the member as closed.
   *
   * Does nothing and returns false for this node's own member, and for a member that still has a peer link, since a
   * newer page must be running it.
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
      // A new page is running the member. Assume that it has just opened, until it announces its age.
      if (known.announcement === null) known.openedAt = this.clock.now();
      this.setAway(id, false);
    }
    for (const [id, { announcedAt }] of this.#known) {
      const isOld = this.clock.now() - announcedAt > KEPT_MS;
      if (isOld && !this.#linked.has(id) && !isMember(id as MemberId)) this.#known.delete(id);
    }
  }

  /**
   * Records whether the member is away (closed or unresponsive), and counts its returns for `isSteady`.
   *
   * Returns true if the member has just returned with the same page as before, which indicates a flaky network rather
   * than a reload. The leader then waits longer before it replaces unresponsive voters.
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

  /** Returns the member's departure intent, or null if its tab has not announced one. */
  intentOf(member: string): DepartureIntent | null {
    return this.#known.get(member)?.announcement?.wish ?? null;
  }

  /**
   * Whether the member's tab has the `keeper` option and is neither closing nor leaving.
   *
   * The request counts only while its page is connected, so that a crashed tab cannot reinstate the role.
   */
  asksToKeep(member: string): boolean {
    const announcement = this.#known.get(member)?.announcement;
    return announcement?.isKeeper === true && announcement.wish === 'stay';
  }

  /** True if another tab announced within the last `JOINT_LEAVE_MS` that it is giving up its membership. */
  get hasSeenRecentLeave(): boolean {
    return this.clock.now() - this.#leaveSeenAt < JOINT_LEAVE_MS;
  }

  /**
   * The members that have recently announced that they are leaving, and the closed ones of their browsers. They count
   * for `KEPT_MS`, including sleep, because leaving can fail, and this node may miss their return.
   */
  get leavers(): string[] {
    const isRecent = (at: number | null): boolean => at !== null && Math.abs(this.#dateMs - at) < KEPT_MS;
    return [...this.#known].flatMap(([id, { leftAt }]) => (isRecent(leftAt) ? id : []));
  }

  openedAt(member: string): number {
    return this.#recordOf(member).openedAt;
  }

  /** How long the member's tab has been closed, or null if it is not known to be closed. */
  closedForMs(member: string): number | null {
    const closedAt = this.#known.get(member)?.closedAt ?? null;
    return closedAt === null ? null : this.clock.now() - closedAt;
  }

  /**
   * Whether the member's browser no longer needs it: the browser has left, or has an open tab with its own replica that
   * lists the member as closed. The leader removes such a member after a while if it is a closed learner.
   */
  isSpareCopy(member: string): boolean {
    if (this.leavers.includes(member)) return true;
    return [...this.#linked].some((id) => {
      const announcement = this.#known.get(id)?.announcement;
      return announcement?.wish === 'stay' && announcement.closed.includes(member);
    });
  }

  /**
   * Whether the member's probation (`PROBATION_MS`) has passed since it last returned. The leader uses this to avoid
   * promoting tabs that keep disconnecting.
   */
  isSteady(member: string): boolean {
    const { returns, backAt } = this.#recordOf(member);
    return this.clock.now() - backAt >= (PROBATION_MS[Math.min(returns, PROBATION_MS.length - 1)] ?? 0);
  }

  /**
   * Identifies the member's browser by the id of one representative member. Members share a browser if a tab has
   * announced that it stores them both. A member that no tab has announced counts as a separate browser.
   */
  browserOf(member: string): string {
    this.#browsers ??= this.#findBrowsers();
    return rootOf(this.#browsers, member);
  }

  /** Unlike `clock.now()`, this advances while the device sleeps. */
  get #dateMs(): number {
    return this.clock.now() + dateLeadOf(this.clock);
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

  /** Returns the member's record, creating it if necessary. A new record assumes that the tab has just opened. */
  #recordOf(member: string): MemberRecord {
    const now = this.clock.now();
    const known = this.#known.get(member) ?? {
      announcement: null,
      page: null,
      announcedAt: now,
      stored: [],
      leftAt: null,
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
