import type { Clock } from '../../shared/base/clock.ts';
import type { MemberId } from '../../core/common/ids.ts';
import { commandsOf } from '../../core/raft/batch.ts';
import { allMembers, electorates, findMember, isQuorum } from '../../core/raft/configuration.ts';
import { MAX_COMMAND_BYTES } from '../../core/raft/log-entry.ts';
import type { CommandOperation } from '../../core/raft/message.ts';
import { isSpaceScarce } from '../../core/raft/size-limit.ts';
import { configurationInForce, type Raft } from '../../core/raft/state.ts';
import { isUrgent } from '../../core/session/proposal.ts';
import type { Pinger } from '../round-trips/pinger.ts';
import type { MemberLink } from '../transport/member-link.ts';
import { Preload } from '../transport/preloads.ts';

/** The limit on a link's backlog, in flow control windows. A slow link takes just under a second to send that much. */
const MAX_BACKLOG_WINDOWS = 3;
/**
 * The limit on queued bytes. Beyond it, forwarded writes are dropped, and their senders retry. That is rare, because
 * each sender limits its own bytes in flight.
 */
const MAX_WAITING_BYTES = 64 * 1024 * 1024;
/** The approximate overhead of a log entry, in addition to its command. */
const ENTRY_BYTES = 16;

type Link = Pick<MemberLink, 'hasFlowControl' | 'windowBytes' | 'backlogBytes' | 'preloads'>;

export interface AdmissionDeps {
  readonly clock: Clock;
  readonly raft: Raft;
  readonly pinger: Pick<Pinger, 'isReachable'>;
  linkTo(member: MemberId): Link | undefined;
}

interface WaitingWrite {
  readonly origin: MemberId;
  readonly operation: CommandOperation;
  readonly bytes: number;
  readonly admit: () => void;
  /** The progress of sending the write to the members ahead of its log entry. Null until that starts. */
  distribution: Distribution | null;
}

interface Distribution {
  readonly preload: Preload;
  readonly links: Set<Link>;
  readonly startedAt: number;
  /** The time at which the preload had been sent in full to a quorum, or null until then. */
  quorumAt: number | null;
}

/**
 * Admits writes to the leader's log no faster than its links can replicate them. A large entry would block all later
 * entries, including lease renewals, until a quorum had it. Such a write is therefore preloaded: its commands are sent
 * to the members before it enters the log, and other nodes' writes can overtake it meanwhile. Writes from the same node
 * keep their order. Raft sees only a delayed request.
 */
export class WriteAdmission {
  /** The waiting writes, by originating member. Only the first write in each queue is preloaded. */
  readonly #queues = new Map<MemberId, Set<WaitingWrite>>();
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
    return this.#queues.has(this.deps.raft.id);
  }

  /** Calls `admit`, now or later. If the write has to wait, returns a function that withdraws it. */
  offer(origin: MemberId, operation: CommandOperation, admit: () => void): (() => void) | null {
    const { raft } = this.deps;
    if (isUrgent(operation) || (!this.#queues.has(origin) && !this.#mayDelay(origin))) {
      admit();
      return null;
    }
    if (this.#waitingBytes >= MAX_WAITING_BYTES && origin !== raft.id) return null;
    const bytes = commandsOf(operation).reduce((sum, { length }) => sum + length + ENTRY_BYTES, 0);
    const write = { origin, operation, bytes, admit, distribution: null };
    const queue = this.#queues.get(origin) ?? new Set();
    this.#queues.set(origin, queue.add(write));
    this.#waitingBytes += bytes;
    this.#advance(queue);
    return queue.has(write) ? () => this.#remove(write, 'discard') : null;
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
  #advance(queue: Set<WaitingWrite>): void {
    const { leader, id, membership } = this.deps.raft;
    const isDeposed = (leader !== null && leader !== id) || membership.isRemoved;
    for (const write of queue) {
      if (write.distribution === null && (isDeposed || this.#needsNoPreload(write)))
        this.#admittedBytes += write.bytes;
      else if (!isDeposed && !this.#distribute(write)) return;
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
    // Always preload if another node's write is queued too, because that write takes part of each link's bandwidth.
    return this.#queues.size === 1 && this.#hasQuorum((link) => hasRoom(link, this.#admittedBytes + bytes));
  }

  /**
   * Starts the preload on each link that is ready, and returns whether the write may be admitted. If it took time T to
   * reach a quorum, the write waits up to another T for the remaining members. Otherwise they would fall behind when
   * the leader's uplink is the bottleneck.
   */
  #distribute(write: WaitingWrite): boolean {
    const { raft, clock, pinger } = this.deps;
    const now = clock.now();
    write.distribution ??= {
      preload: new Preload(commandsOf(write.operation)),
      links: new Set(),
      startedAt: now,
      quorumAt: null,
    };
    const { preload, links, startedAt } = write.distribution;
    let isComplete = true;
    for (const { id } of allMembers(configurationInForce(raft).configuration)) {
      const link = this.deps.linkTo(id);
      if (link?.hasFlowControl !== true || !pinger.isReachable(id)) continue;
      const isOrigin = id === write.origin;
      // Skip members with a long backlog until they catch up. Never skip the member that forwarded the write, because
      // the preload tells it that the leader has received the write.
      if (link.preloads.leftBytesOf(preload) === null && (isOrigin || hasRoom(link, 0))) {
        link.preloads.start(preload, isOrigin);
        links.add(link);
      }
      if ((link.preloads.leftBytesOf(preload) ?? 0) > 0) isComplete = false;
    }
    if (!this.#hasQuorum((link) => link.windowBytes === Infinity || link.preloads.leftBytesOf(preload) === 0))
      return false;
    const quorumAt = (write.distribution.quorumAt ??= now);
    return isComplete || now - quorumAt >= quorumAt - startedAt;
  }

  #hasQuorum(isReady: (link: Link) => boolean): boolean {
    const { raft } = this.deps;
    return isQuorum(electorates(configurationInForce(raft).configuration), (id) => {
      const link = this.deps.linkTo(id);
      return id === raft.id || (link !== undefined && isReady(link));
    });
  }

  #remove(write: WaitingWrite, ending: 'onAdmitted' | 'discard'): void {
    const { origin, bytes, distribution } = write;
    const queue = this.#queues.get(origin);
    queue?.delete(write);
    if (queue?.size === 0) this.#queues.delete(origin);
    this.#waitingBytes -= bytes;
    if (distribution === null) return;
    for (const { preloads } of distribution.links) preloads[ending](distribution.preload);
  }
}

function hasRoom({ backlogBytes, windowBytes }: Link, bytes: number): boolean {
  return backlogBytes + bytes <= MAX_BACKLOG_WINDOWS * windowBytes;
}
