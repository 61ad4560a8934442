import type { Clock } from '../../shared/base/clock.ts';
import type { MemberId } from '../../core/common/ids.ts';
import { findMember, isVoter } from '../../core/raft/configuration.ts';
import { configurationInForce, type Raft } from '../../core/raft/state.ts';
import type { Driver } from '../driver/driver.ts';
import type { Pinger } from '../round-trips/pinger.ts';
import type { NodeSession } from '../session/session.ts';
import { SMALL_FRAME_BYTES } from '../transport/bulk-queue.ts';
import type { MemberLink } from '../transport/member-link.ts';

const PERIOD_MS = 200;
/**
 * A transfer is no longer monitored once its member has been silent for this long. The member is probably frozen or
 * gone, and must not prevent the room from becoming idle.
 */
const MAX_SILENCE_MS = 10_000;
/**
 * How many attempts at a transfer may extend a call. A new link, a new term or a retransmission can send the same bytes
 * again, and on a very slow line that may never end.
 */
const MAX_ATTEMPTS = 4;
/** How often a leader tells its followers that the transfer which blocks its log is making progress. */
const BLOCKED_REPORT_MS = 1000;

type ByteCounts = Pick<MemberLink, 'deliveredBytes' | 'receivedBytes'>;
type Link = ByteCounts &
  Pick<MemberLink, 'isTransferring' | 'isDelivering' | 'isPreloadingOwn' | 'hasFlowControl' | 'preloads'>;

/** The recent attempts to exchange data with one member, and the node's state at the last report. */
interface Attempts {
  /** The start times of the attempts since a write of this node last succeeded, newest first. */
  readonly startedAt: readonly number[];
  readonly term: number;
  readonly resent: number;
  readonly respondedIndex: number;
}

export interface MonitorDeps {
  readonly clock: Clock;
  readonly raft: Raft;
  readonly driver: Pick<Driver, 'noteDelivering'>;
  readonly pinger: Pick<Pinger, 'silentMs' | 'isReachable'>;
  readonly sessions: readonly Pick<NodeSession, 'resent' | 'respondedIndex' | 'sentBytes'>[];
  readonly admission: { readonly hasOwnWrite: boolean };
  linkTo(member: MemberId): Link | undefined;
  /** Reports progress with one member to the node's extension. Returns true if the extension is waiting for it. */
  onMemberProgress(member: MemberId, since: number): boolean;
  /** Called when a transfer that this tab waits for has made progress. It extends the calls made from `since` on. */
  onProgress(since: number): void;
}

/**
 * Periodically reports the bulk transfers in progress, so that Raft and pending calls do not mistake a slow transfer
 * for a failure. The timer runs only during transfers.
 */
export class TransferMonitor {
  #cancel: (() => void) | null = null;
  readonly #reported = new WeakMap<Link, ByteCounts>();
  readonly #usedLinks = new WeakSet<Link>();
  readonly #attempts = new Map<MemberId, Attempts>();
  /** Each session's `respondedIndex` at the last report. */
  #respondedIndexes: readonly number[] = [];
  /** The commit index that a transfer has last delayed, since when, and when the followers are told next. */
  #blocked = { commitIndex: -1, since: 0, reportAt: 0 };

  constructor(private readonly deps: MonitorDeps) {}

  get isIdle(): boolean {
    return this.#cancel === null;
  }

  /** Call this when a link handles bulk data. */
  start(): void {
    this.#cancel ??= this.deps.clock.after(PERIOD_MS, () => this.#report());
  }

  close(): void {
    this.#cancel?.();
  }

  #report(): void {
    const { raft, driver, pinger } = this.deps;
    this.#cancel = null;
    let oldest = Infinity;
    const isQueued = this.#isQueuedAtLeader();
    for (const member of raft.membership.linked) {
      const link = this.deps.linkTo(member);
      if (link === undefined) continue;
      const isLive = link.isTransferring && (pinger.silentMs(member) ?? Infinity) <= MAX_SILENCE_MS;
      if ((isLive && link.isDelivering) || (isQueued && member === raft.leader))
        driver.noteDelivering(member);
      if (isLive) this.start();
      if (!this.#takeProgress(member, link)) continue;
      const since = this.#countAttempt(member, link);
      if (this.#delaysCommit(member)) this.#reportToFollowers(since);
      if (this.deps.onMemberProgress(member, since) || this.#callsDependOn(member))
        oldest = Math.min(oldest, since);
    }
    if (oldest < Infinity) this.deps.onProgress(oldest);
    this.#forgetFormerMembers();
  }

  /**
   * Whether bulk data is in flight, and each session that waits has had a response since the last report. The other
   * writes then wait in the leader's queue, perhaps for another member's link, and resending them would append them
   * twice. A session without a response may have lost its request, so the other session must not postpone its retry.
   */
  #isQueuedAtLeader(): boolean {
    const { sessions } = this.deps;
    const before = this.#respondedIndexes;
    this.#respondedIndexes = sessions.map(({ respondedIndex }) => respondedIndex);
    return (
      sessions.some(({ sentBytes }) => sentBytes > SMALL_FRAME_BYTES) &&
      sessions.every(
        ({ sentBytes, respondedIndex }, at) => sentBytes === 0 || respondedIndex > (before[at] ?? Infinity),
      )
    );
  }

  /** Whether bytes have reached a follower, or have passed between this node and its leader, since the last report. */
  #takeProgress(member: MemberId, link: Link): boolean {
    const { raft, pinger, admission } = this.deps;
    const { deliveredBytes, receivedBytes } = link;
    const before = this.#reported.get(link) ?? { deliveredBytes: 0, receivedBytes: 0 };
    this.#reported.set(link, { deliveredBytes, receivedBytes });
    const hasDelivered = deliveredBytes > before.deliveredBytes;
    // A leader that has stepped down keeps preloading its writes, because it may be re-elected.
    if (raft.leadership !== null || admission.hasOwnWrite) return hasDelivered;
    if (member !== raft.leader) return false;
    // Only the leader sees the acks for a write that it is preloading. They use the same links as heartbeat responses,
    // so it steps down if they stop.
    const isDistributing = link.isPreloadingOwn && pinger.isReachable(member);
    return hasDelivered || receivedBytes > before.receivedBytes || isDistributing;
  }

  /** Records whether the transfer has started over. Returns the start time of the oldest call that it may extend. */
  #countAttempt(member: MemberId, link: Link): number {
    const { raft, sessions, clock } = this.deps;
    const resent = sessions.reduce((sum, each) => sum + each.resent, 0);
    const respondedIndex = Math.max(...sessions.map((each) => each.respondedIndex));
    const last = this.#attempts.get(member);
    const hasResentBulk =
      last?.resent !== resent && sessions.some(({ sentBytes }) => sentBytes > SMALL_FRAME_BYTES);
    const isNew = !this.#usedLinks.has(link) || last?.term !== raft.term || hasResentBulk;
    const earlier = last?.respondedIndex === respondedIndex ? last.startedAt : [];
    const startedAt = isNew ? [clock.now(), ...earlier.slice(0, MAX_ATTEMPTS)] : earlier;
    this.#usedLinks.add(link);
    this.#attempts.set(member, { startedAt, term: raft.term, resent, respondedIndex });
    return startedAt[MAX_ATTEMPTS] ?? -Infinity;
  }

  /** A leader's calls wait for its own unadmitted writes, and for the voters that delay the next commit. */
  #callsDependOn(member: MemberId): boolean {
    const { raft, admission } = this.deps;
    return raft.leadership === null || admission.hasOwnWrite || this.#delaysCommit(member);
  }

  #delaysCommit(member: MemberId): boolean {
    const { raft } = this.deps;
    const { leadership, commitIndex, log } = raft;
    const lacksNext =
      commitIndex < log.lastIndex &&
      (leadership?.progress.get(member)?.matchIndex ?? Infinity) <= commitIndex;
    return lacksNext && isVoter(configurationInForce(raft).configuration, member);
  }

  /** The other followers' calls wait for such a voter too, but they cannot see its transfer. */
  #reportToFollowers(since: number): void {
    const { raft, clock } = this.deps;
    const { commitIndex } = raft;
    const now = clock.now();
    if (commitIndex !== this.#blocked.commitIndex)
      this.#blocked = { commitIndex, since: now, reportAt: now + BLOCKED_REPORT_MS };
    if (now < this.#blocked.reportAt || since > this.#blocked.since) return;
    this.#blocked.reportAt = now + BLOCKED_REPORT_MS;
    for (const member of raft.membership.linked) {
      const link = this.deps.linkTo(member);
      if (link?.hasFlowControl === true && !this.#delaysCommit(member)) link.preloads.reportProgress();
    }
  }

  #forgetFormerMembers(): void {
    const { raft } = this.deps;
    const { configuration } = configurationInForce(raft);
    for (const member of this.#attempts.keys())
      if (member !== raft.leader && findMember(configuration, member) === null) this.#attempts.delete(member);
  }
}
