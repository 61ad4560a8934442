import { messageOf } from '../../../../core/common/error-text.ts';
import type { MemberId } from '../../../../core/common/ids.ts';
import { findMember } from '../../../../core/raft/configuration.ts';
import { configurationInForce } from '../../../../core/raft/state.ts';
import { writeRoundTripMs } from '../../../../node/round-trips/round-trips.ts';
import type { NodeNotice } from '../../../../node/contract/contract.ts';
import type { RoomStatus, TabAnnouncement } from '../../contract/room-contract.ts';
import { memberLock } from '../../../../node/platform/claim.ts';
import type { Pinger } from '../../../../node/round-trips/pinger.ts';
import { differenceOf, hasWrittenSince, haveDiverged } from '../copies/comparison.ts';
import { isCorrupt, READER_MS } from '../copies/corrupt-copies.ts';
import type { OwnHistory } from '../copies/own-history.ts';
import type { StoredCopies } from '../copies/stored-copies.ts';
import type { WorkerPlatform } from '../../../../node/platform/platform.ts';
import type { Replica } from '../../../../node/replica/replica.ts';
import type { Absences } from './absences.ts';

/** The polling interval doubles from `first` up to a limit that depends on whether there is a leader. */
const POLL_MS = { first: 25, withoutLeader: 1000, withLeader: 10_000 };
/**
 * The timeout for confirming that a copy can be deleted. Its member lock is held meanwhile, so this must be shorter
 * than the time that a tab waits for that lock.
 */
const CONFIRM_MS = 2000;
const READ_ROUND_TRIPS = 4;
/**
 * The time allowed for membership information to settle before a copy is deleted. Within this time, a closed tab may
 * still appear reachable, and a newly stored member may not have started yet.
 */
const SETTLED_MS = 5000;
/** A copy counts as unreadable after this many failed reads. */
const READS = 3;

export type SiblingList = Pick<TabAnnouncement, 'stored' | 'closed'>;

interface SiblingsDeps extends Pick<Replica, 'raft' | 'driver'> {
  readonly platform: WorkerPlatform;
  readonly clusterId: string;
  readonly copies: StoredCopies;
  readonly history: OwnHistory;
  readonly pinger: Pinger;
  readonly absences: Pick<Absences, 'has'>;
  onChange(): void;
  onNotice?(notice: NodeNotice): void;
}

/**
 * Monitors the members stored in this browser, this node's "siblings". After the node starts, it compares the replicas
 * that are not running with the node's own. It also deletes the replicas of members that were removed from the cluster
 * or now run in another browser.
 */
export class Siblings {
  /** The members stored in this browser, or null until the first check has listed them. */
  list: SiblingList | null = null;
  /**
   * The closed copies that must not be deleted, because they have writes that this node lacks. The value is `forked` if
   * this node also has writes that the copy lacks, and otherwise `newer`.
   */
  readonly #parted = new Map<string, 'newer' | 'forked'>();
  /** The copies that have stayed closed since this node started, and have not yet been compared with its replica. */
  #uncompared: readonly string[] = [];
  #hadLeader = false;
  readonly #failedReads = new Map<MemberId, number>();
  /** The copies that this node keeps from running, because they may be unreadable, each with its lock's release. */
  readonly #locked = new Map<string, () => void>();
  /** When this browser last got a new member. */
  #grownAt = Number.NEGATIVE_INFINITY;
  #pauseMs = POLL_MS.first;
  #cancel: (() => void) | null = null;
  #isChecking = false;
  #isClosed = false;

  constructor(private readonly deps: SiblingsDeps) {
    void this.#check();
  }

  /**
   * Restarts polling at the shortest interval. Call this when links or members change. A single check would not be
   * enough, because a closed tab's worker may hold its lock a little longer.
   */
  refresh(): void {
    this.#pauseMs = POLL_MS.first;
    if (!this.#isChecking) this.#plan();
  }

  /** Schedules pending comparisons as soon as a leader is known, instead of waiting for the next poll. */
  onTurn(): void {
    const hasLeader = this.deps.raft.leader !== null;
    if (hasLeader && !this.#hadLeader && this.#uncompared.length > 0) this.refresh();
    this.#hadLeader = hasLeader;
  }

  /** The other stored members to which this node has no link. Unlike `list.closed`, this includes locked copies. */
  get stopped(): string[] {
    const { id, membership } = this.deps.raft;
    return (
      this.list?.stored.filter((other) => other !== id && !membership.linked.includes(other as MemberId)) ??
      []
    );
  }

  get locked(): string[] {
    return [...this.#locked.keys()];
  }

  /**
   * Locks the stopped copies, and releases each as soon as it proves readable, because a handover may need its stand-in.
   * The corrupt ones stay locked until this node closes, so none of them can receive a vote.
   */
  async lockCorrupt(): Promise<string[]> {
    const { platform, clusterId, copies } = this.deps;
    const lock = async (member: MemberId): Promise<void> => {
      const release = await platform.acquireLock(memberLock(clusterId, member), READER_MS);
      if (release === null) return;
      const reading = isCorrupt(copies, member);
      this.#locked.set(member, () => void reading.then(release));
      void reading.then((mustStay) => {
        if (mustStay && !this.#isClosed) return;
        this.#locked.delete(member);
        release();
      });
    };
    await Promise.all((this.stopped as MemberId[]).filter((id) => !this.#locked.has(id)).map(lock));
    return this.locked;
  }

  get parted(): Pick<RoomStatus, 'forkedSiblings' | 'newerSibling'> {
    const members = [...this.#parted.keys()];
    const forkedSiblings = members.filter((id) => this.#parted.get(id) === 'forked');
    const newerSibling = members.find((id) => this.#parted.get(id) === 'newer');
    return {
      ...(forkedSiblings.length > 0 && { forkedSiblings }),
      ...(newerSibling !== undefined && { newerSibling }),
    };
  }

  close(): void {
    this.#isClosed = true;
    for (const release of this.#locked.values()) release();
    this.#cancel?.();
  }

  #plan(): void {
    const { platform, raft } = this.deps;
    this.#cancel?.();
    if (this.#isClosed) return;
    this.#cancel = platform.clock.after(this.#pauseMs, () => void this.#check());
    this.#pauseMs = Math.min(
      2 * this.#pauseMs,
      POLL_MS[raft.leader === null ? 'withoutLeader' : 'withLeader'],
    );
  }

  async #check(): Promise<void> {
    const { raft } = this.deps;
    this.#isChecking = true;
    const pauseMs = this.#pauseMs;
    try {
      const { closed } = await this.#read();
      if (raft.leader !== null) await this.compareClosed();
      const former = raft.leader === null ? undefined : closed.find((id) => this.#seemsSpare(id as MemberId));
      if (former !== undefined) await this.#delete(former as MemberId);
    } catch {
      // The error can be ignored: a later check retries a failed deletion, and the node detects storage failures
      // separately. If the members have never been listed, assume for now that this browser stores no others.
      if (this.list === null) this.#set({ stored: [raft.id], closed: [] });
    }
    this.#isChecking = false;
    if (this.stopped.length > 0 || this.list?.closed.length !== 0 || this.#pauseMs < pauseMs) this.#plan();
  }

  async #read(): Promise<SiblingList> {
    const { platform, clusterId, copies } = this.deps;
    const stored = (await copies.list()).sort();
    const { held } = await platform.queryLocks();
    return this.#set({ stored, closed: stored.filter((id) => !held.includes(memberLock(clusterId, id))) });
  }

  #set(list: SiblingList): SiblingList {
    if (JSON.stringify(list) === JSON.stringify(this.list)) return list;
    if (list.stored.some((id) => this.list?.stored.includes(id) === false))
      this.#grownAt = this.deps.platform.clock.now();
    this.#uncompared = list.closed.filter((id) => this.list === null || this.#uncompared.includes(id));
    this.list = list;
    for (const id of this.#parted.keys()) if (!list.closed.includes(id)) this.#parted.delete(id);
    this.deps.onChange();
    return list;
  }

  #isMember(member: string): boolean {
    return findMember(configurationInForce(this.deps.raft).configuration, member as MemberId) !== null;
  }

  #seemsSpare(member: MemberId): boolean {
    if (this.#parted.has(member) || this.deps.platform.clock.now() - this.#grownAt < SETTLED_MS) return false;
    return !this.#isMember(member) || (this.#pauseMs > SETTLED_MS && this.deps.pinger.isReachable(member));
  }

  async #delete(member: MemberId): Promise<void> {
    const { copies, platform, clusterId } = this.deps;
    const release = await platform.acquireLock(memberLock(clusterId, member), 0);
    if (release === null) return;
    try {
      if (!(await this.#isSpare(member))) return;
      const mustStay = await this.#compare(member).catch((error: unknown) =>
        this.#onFailedRead(member, error),
      );
      if (mustStay === null) return;
      if (!mustStay) await copies.delete(member);
      this.#pauseMs = POLL_MS.first;
    } finally {
      // Keep the lock of an unreadable copy until this node closes, so that no tab tries to read or run that member.
      if (this.#failedReads.get(member) === READS && !this.#isClosed) this.#locked.set(member, release);
      else release();
    }
  }

  #onFailedRead(member: MemberId, error: unknown): null {
    const count = (this.#failedReads.get(member) ?? 0) + 1;
    this.#failedReads.set(member, count);
    if (count === READS)
      this.deps.onNotice?.({
        level: 'warning',
        text: `The copy of a closed tab cannot be read (${messageOf(error)}). It is kept, because it may have writes that the room lacks. A reload tries again. If another browser has the room, deleteCluster() removes this browser’s copies, and the link opens it again.`,
      });
    return null;
  }

  /**
   * Whether a closed copy is redundant, because its member was removed or now runs in another browser. A linearizable
   * read first ensures that this node's configuration and data are current. The caller holds the member's lock, so this
   * browser cannot run the member, and any response to the ping must come from another browser. A member that is listed
   * as absent stays, because only its copy shows that this is the browser which has returned.
   */
  async #isSpare(member: MemberId): Promise<boolean> {
    const { pinger, absences } = this.deps;
    const [isCurrent, roundTripMs] = await Promise.all([
      this.#catchUp(),
      this.#isMember(member) ? pinger.ping(member, CONFIRM_MS) : null,
    ]);
    if (!isCurrent || absences.has(member)) return false;
    return !this.#isMember(member) || roundTripMs !== null;
  }

  /**
   * Performs a linearizable read. Resolves with true once this node has applied all committed entries, or with false if
   * the read fails.
   */
  #catchUp(): Promise<boolean> {
    const { driver, raft, pinger } = this.deps;
    const timeoutMs = Math.max(CONFIRM_MS, READ_ROUND_TRIPS * writeRoundTripMs(raft, pinger));
    return new Promise((resolve) =>
      driver.request({ kind: 'read' }, timeoutMs, ({ outcome }) => resolve(outcome === 'ok')),
    );
  }

  /**
   * Compares the closed copies with this node. If the voters' storage was reverted, a closed copy may be the only one
   * that has an acknowledged write.
   */
  async compareClosed(): Promise<void> {
    if (this.#uncompared.length === 0 || !(await this.#catchUp())) return;
    const members = this.#uncompared as readonly MemberId[];
    this.#uncompared = [];
    // Ignore read errors here. `#delete` reads a copy again before deleting it, and reports an unreadable one.
    for (const member of members)
      await this.deps.copies.ifClosed(member, () => this.#compare(member)).catch(() => null);
  }

  /**
   * Returns whether the closed copy has writes that this node lacks, and if so notifies the page. Throws if the copy
   * cannot be read.
   */
  async #compare(member: MemberId): Promise<boolean> {
    const { copies, history } = this.deps;
    const closed = (await copies.read(member)).history;
    const difference = differenceOf(closed, history);
    if (!haveDiverged(closed, history, difference) || !hasWrittenSince(closed, difference)) return false;
    this.#parted.set(member, hasWrittenSince(history, difference) ? 'forked' : 'newer');
    this.deps.onChange();
    return true;
  }
}
