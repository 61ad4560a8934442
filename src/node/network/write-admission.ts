import type { Clock } from '../../shared/base/clock.ts';
import type { MemberId } from '../../core/common/ids.ts';
import { commandsOf } from '../../core/raft/batch.ts';
import { allMembers, findMember } from '../../core/raft/configuration.ts';
import { MAX_COMMAND_BYTES } from '../../core/raft/log-entry.ts';
import type { CommandOperation } from '../../core/raft/message.ts';
import { isSpaceScarce } from '../../core/raft/size-limit.ts';
import { configurationInForce } from '../../core/raft/state.ts';
import { sessionOf } from '../../core/session/envelope.ts';
import { isUrgent } from '../../core/session/proposal.ts';
import { SMALL_FRAME_BYTES } from '../transport/bulk-queue.ts';
import { Preload } from '../transport/preloads.ts';
import { isQuorumLocal, isQuorumReady, isUplinkReady, type Link, type PacingDeps } from './pacing.ts';

/**
 * The limit on a link's backlog and bytes in flight, in flow control windows. A congested link takes just under a second
 * to send that much. Any other link is faster than its window suggests.
 */
const MAX_PENDING_WINDOWS = { congested: 2, clear: 3 };
/**
 * The limit on queued bytes. Beyond it, forwarded writes are dropped, and their senders retry. That is rare, because
 * each sender limits its own bytes in flight.
 */
const MAX_WAITING_BYTES = 64 * 1024 * 1024;
/** How long a small write waits for a short backlog, which other members' writes may keep refilling. */
const MAX_FIT_WAIT_MS = 500;
/** The approximate overhead of a log entry, in addition to its command. */
const ENTRY_BYTES = 16;

export interface AdmissionDeps extends PacingDeps {
  readonly clock: Clock;
}

/** The waiting writes of one session. Only the first is preloaded. */
interface Queue {
  readonly key: string;
  readonly origin: MemberId;
  readonly writes: Set<WaitingWrite>;
  /** For each lagging link, the value of `drainedBytes` that earlier writes have used up. See `#takeShare`. */
  readonly usedBytes: Map<Link, number>;
}

interface WaitingWrite {
  readonly queue: Queue;
  readonly operation: CommandOperation;
  readonly bytes: number;
  readonly admit: () => void;
  /** When a small write stops waiting for a backlog, and is preloaded after all. */
  preloadAt?: number;
  /** The progress of sending the write to the members ahead of its log entry. Null until that starts. */
  distribution: Distribution | null;
}

interface Distribution {
  readonly preload: Preload;
  readonly startedAt: number;
  /** The links on which the preload has started. */
  readonly links: Set<Link>;
  /** The lagging links on which the write has taken its share instead. */
  readonly sharingLinks: Set<Link>;
  /** The time at which the members that set the pace were ready, or null until then. */
  readyAt: number | null;
}

/**
 * Admits writes to the leader's log no faster than its links can replicate them. A large entry would block all later
 * entries, including lease renewals, until a quorum had it. Such a write is therefore preloaded: its commands are sent
 * to the members before it enters the log, and other sessions' writes can overtake it meanwhile. Writes of the same
 * session keep their order. Raft sees only a delayed request.
 */
export class WriteAdmission {
  readonly #queues = new Map<string, Queue>();
  #waitingBytes = 0;
  /**
   * The size of the writes admitted since the core's last turn, which the links' backlogs do not include yet. Preloaded
   * writes are not counted.
   */
  #admittedBytes = 0;

  constructor(private readonly deps: AdmissionDeps) {
    deps.clock.watchCounters?.(() => ({
      unadmittedBytes: this.#waitingBytes,
      admittedBytes: this.#admittedBytes,
    }));
  }

  get isIdle(): boolean {
    return this.#queues.size === 0;
  }

  /** True while a write of this node is waiting to enter the log. */
  get hasOwnWrite(): boolean {
    return [...this.#queues.values()].some(({ origin }) => origin === this.deps.raft.id);
  }

  /** Calls `admit`, now or later. If the write has to wait, returns a function that withdraws it. */
  offer(origin: MemberId, operation: CommandOperation, admit: () => void): (() => void) | null {
    const { raft } = this.deps;
    if ((this.isIdle && !this.#mayDelay(origin)) || this.#overtakes(origin, operation)) {
      admit();
      return null;
    }
    const key = `${origin} ${sessionOf(operation.command)}`;
    if (!this.#queues.has(key) && !this.#mayDelay(origin)) {
      admit();
      return null;
    }
    if (this.#waitingBytes >= MAX_WAITING_BYTES && origin !== raft.id) return null;
    const bytes = commandsOf(operation).reduce((sum, { length }) => sum + length + ENTRY_BYTES, 0);
    const queue: Queue = this.#queues.get(key) ?? { key, origin, writes: new Set(), usedBytes: new Map() };
    const write = { queue, operation, bytes, admit, distribution: null };
    queue.writes.add(write);
    this.#queues.set(key, queue);
    this.#waitingBytes += bytes;
    this.#advance(queue);
    return queue.writes.has(write) ? () => this.#remove(write, 'discard') : null;
  }

  /** Call this after each turn of the driver. */
  onTurn(): void {
    this.#admittedBytes = 0;
    this.review();
  }

  /** Call this when a link has made progress. */
  review(): void {
    for (const queue of this.#queues.values()) this.#advance(queue);
  }

  /**
   * Whether a write skips the queues. A small write is normally paced by its own round trip. If it never has to leave
   * this browser, however, a loop of such writes can fill the uplink.
   */
  #overtakes(origin: MemberId, operation: CommandOperation): boolean {
    const { deps } = this;
    if (!isUrgent(operation)) return false;
    return !deps.isLocal(origin) || !isQuorumLocal(deps) || this.#fitsUplink(0);
  }

  /**
   * Whether writes from `origin` may be queued. A node without flow control would mistake the delay for a loss, and
   * resend the write.
   */
  #mayDelay(origin: MemberId): boolean {
    const { raft } = this.deps;
    if (raft.leadership === null) return false;
    if (origin === raft.id) return true;
    const isMember = findMember(configurationInForce(raft).configuration, origin) !== null;
    return isMember && this.deps.linkTo(origin)?.hasFlowControl === true;
  }

  /**
   * Admits the writes that are ready, in order. While there is no leader, they stay queued, because this node may be
   * re-elected.
   */
  #advance(queue: Queue): void {
    const { leader, id, membership } = this.deps.raft;
    const isDeposed = (leader !== null && leader !== id) || membership.isRemoved;
    for (const write of queue.writes) {
      if (write.distribution === null && (isDeposed || this.#needsNoPreload(write)))
        this.#admittedBytes += write.bytes;
      else if (!isDeposed && (this.#fitsSoon(write) || !this.#distribute(write))) return;
      this.#remove(write, isDeposed ? 'discard' : 'onAdmitted');
      write.admit();
    }
  }

  /**
   * Whether the write can enter the log directly. That includes writes that the core may reject for their size, so that
   * they fail without delay.
   */
  #needsNoPreload({ bytes }: WaitingWrite): boolean {
    if (bytes > MAX_COMMAND_BYTES || isSpaceScarce(this.deps.raft)) return true;
    const fits = (link: Link): boolean => hasRoom(link, this.#admittedBytes + bytes);
    // Always preload if another session's write is queued too, because that write takes part of each link's bandwidth.
    if (this.#queues.size > 1 || !isQuorumReady(this.deps, fits)) return false;
    // Also preload if the write would make a congested link fall behind. Another link may only seem fast because it
    // has been idle, and the preload reveals that before the write blocks the log.
    for (const member of this.deps.raft.membership.linked) {
      const link = this.deps.linkTo(member);
      if (link?.isCongested === true && hasRoom(link, 0) && !fits(link)) return false;
    }
    return this.#fitsUplink(bytes);
  }

  /**
   * Whether a small write only has to wait for a short backlog. That is cheaper than a preload, whose two extra frames
   * would add much to its size.
   */
  #fitsSoon(write: WaitingWrite): boolean {
    const { bytes, distribution } = write;
    if (distribution !== null || bytes > SMALL_FRAME_BYTES || this.#queues.size > 1) return false;
    const now = this.deps.clock.now();
    write.preloadAt ??= now + MAX_FIT_WAIT_MS;
    if (now >= write.preloadAt) return false;
    const isAlmostReady = (link: Link): boolean =>
      link.backlogBytes > 0 && hasRoom(link, 0) && !hasRoom(link, bytes);
    return !isUplinkReady(this.deps, (link) => !isAlmostReady(link));
  }

  /** Also counts the entries that the core has not passed to a link yet, because it sends them to learners in batches. */
  #fitsUplink(bytes: number): boolean {
    const { log, leadership } = this.deps.raft;
    return isUplinkReady(this.deps, (link, member) => {
      const nextIndex = leadership?.progress.get(member)?.nextIndex ?? log.lastIndex + 1;
      return hasRoom(link, log.bytesAfter(nextIndex - 1) + this.#admittedBytes + bytes);
    });
  }

  /**
   * Advances a write's distribution, and returns whether the write may be admitted. If it took time T to reach the
   * members that set the pace, it waits up to another T for the others, so that a slightly slower one keeps up.
   */
  #distribute(write: WaitingWrite): boolean {
    const now = this.deps.clock.now();
    const distribution = (write.distribution ??= {
      preload: new Preload(commandsOf(write.operation)),
      links: new Set(),
      sharingLinks: new Set(),
      startedAt: now,
      readyAt: null,
    });
    const { preload, sharingLinks, startedAt } = distribution;
    const isComplete = this.#serveLinks(write, distribution);
    const isSent = (link: Link): boolean => link.preloads.leftBytesOf(preload) === 0;
    if (!isQuorumReady(this.deps, (link) => link.windowBytes === Infinity || isSent(link))) return false;
    if (!isUplinkReady(this.deps, (link) => isSent(link) || sharingLinks.has(link))) return false;
    const readyAt = (distribution.readyAt ??= now);
    return isComplete || now - readyAt >= readyAt - startedAt;
  }

  /** Starts the preload on each link that can take it. Returns false while a responsive link is still sending it. */
  #serveLinks(write: WaitingWrite, { preload, links, sharingLinks }: Distribution): boolean {
    const { raft, pinger } = this.deps;
    let isComplete = true;
    for (const { id } of allMembers(configurationInForce(raft).configuration)) {
      const link = this.deps.linkTo(id);
      if (link?.hasFlowControl !== true || !pinger.isReachable(id)) continue;
      const isOrigin = id === write.queue.origin;
      // Skip members with a long backlog until they catch up. Never skip the member that forwarded the write, because
      // the preload tells it that the leader has received the write.
      if (link.preloads.leftBytesOf(preload) === null && (isOrigin || hasRoom(link, 0))) {
        link.preloads.start(preload, isOrigin);
        links.add(link);
      }
      const leftBytes = link.preloads.leftBytesOf(preload);
      if (leftBytes !== null) isComplete &&= leftBytes === 0 || link.isStalled;
      else if (!sharingLinks.has(link) && this.#takeShare(write, link)) sharingLinks.add(link);
    }
    return isComplete;
  }

  /**
   * Paces a write by a link that lags too far to preload it, for example during a download. Each waiting session and the
   * backlog get equal shares of what the link sends, so the writes continue and the member still catches up.
   */
  #takeShare({ queue, bytes }: WaitingWrite, link: Link): boolean {
    const shareBytes = (this.#queues.size + 1) * bytes;
    // A session cannot save up more than a window for later writes.
    const oldestBytes = link.drainedBytes - shareBytes - link.windowBytes;
    const usedBytes = Math.max(queue.usedBytes.get(link) ?? link.drainedBytes, oldestBytes);
    const isAvailable = link.drainedBytes - usedBytes >= shareBytes;
    queue.usedBytes.set(link, isAvailable ? usedBytes + shareBytes : usedBytes);
    return isAvailable;
  }

  #remove(write: WaitingWrite, ending: 'onAdmitted' | 'discard'): void {
    const { queue, bytes, distribution } = write;
    queue.writes.delete(write);
    if (queue.writes.size === 0) this.#queues.delete(queue.key);
    this.#waitingBytes -= bytes;
    if (distribution === null) return;
    for (const { preloads } of distribution.links) preloads[ending](distribution.preload);
  }
}

function hasRoom({ backlogBytes, bytesInFlight, windowBytes, isCongested }: Link, bytes: number): boolean {
  const windows = MAX_PENDING_WINDOWS[isCongested ? 'congested' : 'clear'];
  return backlogBytes + Math.min(bytesInFlight, windowBytes) + bytes <= windows * windowBytes;
}
