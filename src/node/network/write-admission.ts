import type { Clock } from '../../shared/base/clock.ts';
import type { MemberId } from '../../core/common/ids.ts';
import { commandsOf } from '../../core/raft/batch.ts';
import type { CommandOperation } from '../../core/raft/message.ts';
import { sessionOf } from '../../core/session/envelope.ts';
import { isUrgent } from '../../core/session/proposal.ts';
import { SMALL_FRAME_BYTES } from '../transport/bulk-queue.ts';
import { Preload } from '../transport/preloads.ts';
import {
  awaitedLinks,
  isLagging,
  isLagHarmless,
  isQuorumReady,
  pacedLinks,
  type IsReady,
  type Link,
  type PacedLink,
  type PacingDeps,
} from './pacing.ts';

/**
 * The limit on queued bytes. Beyond it, forwarded writes are dropped, and their senders retry. That is rare, because
 * each sender limits its own bytes in flight.
 */
const MAX_WAITING_BYTES = 64 * 1024 * 1024;
/**
 * The longest wait of an urgent write, such as a lease renewal. A session has one at a time, so this keeps a loop of them
 * from filling the uplink.
 */
const MAX_URGENT_WAIT_MS = 100;
/** How long a small write waits for a short backlog, which other writes may keep refilling, before it is preloaded. */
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
  /** The link to `origin` when the writes arrived. Undefined for this node's own writes. */
  readonly link: Link | undefined;
  readonly writes: Set<WaitingWrite>;
}

interface WaitingWrite {
  readonly queue: Queue;
  readonly operation: CommandOperation;
  readonly bytes: number;
  readonly admit: () => void;
  /** The links on which `preload` has started. */
  readonly links: Link[];
  preload: Preload | null;
  isOverdue: boolean;
  /** When a small write stops waiting for a short backlog. */
  preloadAt?: number;
  cancelTimer?: () => void;
}

/**
 * Admits writes to the leader's log no faster than its links can replicate them. A large entry would block all later
 * entries, including lease renewals, until it had arrived. A write that would make a member lag is therefore preloaded:
 * its commands are sent to that member before it enters the log, and other sessions' writes can overtake it meanwhile.
 * Writes of the same session keep their order. Raft sees only a delayed request. Splitting a write into several entries
 * instead would need a new cluster version, which excludes older tabs.
 */
export class WriteAdmission {
  readonly #queues = new Map<string, Queue>();
  #waitingBytes = 0;
  /** The size of the writes admitted since the core's last turn, which the links' backlogs do not include yet. */
  #admittedBytes = 0;
  #isHeld = false;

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

  /** Whether the member's link is delivering, and its lag is within the bound. */
  keepsUp(member: MemberId): boolean {
    const link = this.deps.linkTo(member);
    return link !== undefined && !link.isStalled && !isLagging(this.deps, link, member);
  }

  /** While writes are held, none is admitted, so that a member can receive the whole log. */
  setHeld(isHeld: boolean): void {
    if (isHeld === this.#isHeld) return;
    this.#isHeld = isHeld;
    this.review();
  }

  /** Calls `admit`, now or later. If the write has to wait, returns a function that withdraws it. */
  offer(origin: MemberId, operation: CommandOperation, admit: () => void): (() => void) | null {
    const { raft, clock } = this.deps;
    const isOwn = origin === raft.id;
    const link = isOwn ? undefined : this.deps.linkTo(origin);
    const key = `${origin} ${sessionOf(operation.command)}`;
    const earlier = this.#queues.get(key);
    if (earlier !== undefined && earlier.link !== link) this.#advance(earlier);
    // The core rejects a write unless it leads the sender. A sender without flow control would mistake a delay for a loss.
    const mayWait =
      isOwn || (raft.leadership?.progress.has(origin) === true && link?.hasFlowControl === true);
    // An urgent write depends on no earlier one, so its sender has given up on any that are still queued.
    if (!mayWait || (isUrgent(operation) && this.#queues.has(key) && !this.#isHeld)) {
      admit();
      return null;
    }
    if (this.#waitingBytes >= MAX_WAITING_BYTES && !isOwn) return null;
    const bytes = commandsOf(operation).reduce((sum, { length }) => sum + length + ENTRY_BYTES, 0);
    const queue: Queue = this.#queues.get(key) ?? { key, origin, link, writes: new Set() };
    const write: WaitingWrite = {
      queue,
      operation,
      bytes,
      admit,
      links: [],
      preload: null,
      isOverdue: false,
    };
    queue.writes.add(write);
    this.#queues.set(key, queue);
    this.#waitingBytes += bytes;
    this.#advance(queue);
    if (!queue.writes.has(write)) return null;
    if (isUrgent(operation))
      write.cancelTimer = clock.after(MAX_URGENT_WAIT_MS, () => {
        write.isOverdue = true;
        this.#advance(queue);
      });
    return () => this.#remove(write, 'discard');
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
   * Admits the writes that are ready, in order. While there is no leader, they stay queued, because this node may be
   * re-elected. Forwarded writes end with their link: the sender has either closed, and its user may have written
   * again since, or it resends them.
   */
  #advance({ origin, link, writes }: Queue): void {
    const { leader, id, membership } = this.deps.raft;
    const isDeposed = (leader !== null && leader !== id) || membership.isRemoved;
    const isAbandoned = link !== undefined && link !== this.deps.linkTo(origin);
    for (const write of writes) {
      if (isAbandoned || isDeposed) this.#remove(write, 'discard');
      else if (this.#isHeld || leader === null || !(write.isOverdue || this.#distribute(write))) return;
      else {
        this.#remove(write, 'onAdmitted');
        this.#admittedBytes += write.bytes;
      }
      if (!isAbandoned) write.admit();
    }
  }

  /** Preloads a write on the links that it does not fit, and returns whether it may be admitted. */
  #distribute(write: WaitingWrite): boolean {
    const { deps } = this;
    const leftBytesOn = (link: Link): number | null =>
      write.preload && link.preloads.leftBytesOf(write.preload);
    const unsentBytes = (link: Link): number => this.#admittedBytes + (leftBytesOn(link) ?? write.bytes);
    const isReady: IsReady = (link, member) =>
      leftBytesOn(link) === null
        ? !isLagging(deps, link, member, unsentBytes(link))
        : leftBytesOn(link) === 0;
    const awaited = awaitedLinks(deps, isReady);
    if (isLagHarmless(deps, awaited, unsentBytes) && isQuorumReady(deps, isReady)) return true;
    // Wait for the next turn, or a preload would fill the window ahead of the entries that were just admitted.
    if (this.#admittedBytes > 0 || this.#fitsSoon(write, awaited)) return false;
    write.preload ??= new Preload(commandsOf(write.operation));
    for (const [link, member] of pacedLinks(deps)) {
      // The preload also tells the member that forwarded the write that the leader has received it. A member that has been
      // left behind gets none, because it may need a snapshot instead.
      const isOrigin = link === write.queue.link;
      const isNeeded =
        isOrigin ||
        awaited.some(([each]) => each === link) ||
        !(isReady(link, member) || isLagging(deps, link, member));
      if (isNeeded && leftBytesOn(link) === null && link.preloads.start(write.preload, isOrigin))
        write.links.push(link);
    }
    // A link whose receiver has no space for the preload is left behind.
    return awaited.every(([link]) => (leftBytesOn(link) ?? 0) === 0) && isQuorumReady(deps, isReady);
  }

  /** Whether a small write only has to wait for a short backlog. A preload's two extra frames would add much to its size. */
  #fitsSoon(write: WaitingWrite, awaited: readonly PacedLink[]): boolean {
    if (write.preload !== null || write.bytes > SMALL_FRAME_BYTES || awaited.length === 0) return false;
    const now = this.deps.clock.now();
    write.preloadAt ??= now + MAX_FIT_WAIT_MS;
    // The extra window allows for one that has just shrunk.
    const isShort = ([link, member]: PacedLink): boolean =>
      link.backlogBytes > 0 && !isLagging(this.deps, link, member, -link.windowBytes);
    return now < write.preloadAt && awaited.every(isShort);
  }

  #remove(write: WaitingWrite, ending: 'onAdmitted' | 'discard'): void {
    const { queue, bytes, links, preload } = write;
    write.cancelTimer?.();
    queue.writes.delete(write);
    if (queue.writes.size === 0) this.#queues.delete(queue.key);
    this.#waitingBytes -= bytes;
    if (preload !== null) for (const { preloads } of links) preloads[ending](preload);
  }
}
