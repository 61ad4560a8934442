import type { Clock } from '../../../../shared/base/clock.ts';
import type { MemberId } from '../../../../core/common/ids.ts';
import type { Message } from '../../../../core/message.ts';
import type { CopiesStatus } from '../../contract/room-contract.ts';
import type { Replica } from '../../../../node/replica/replica.ts';
import { AnsweredHistory } from './answered-history.ts';
import { ComparedLink } from './compared-link.ts';
import { compareEnds, hasWrittenSince, haveDiverged, judgeCopy, type CopySummary } from './comparison.ts';
import { OwnHistory } from './own-history.ts';
import { decodeSummary } from './summary-codec.ts';

/** How often a node repeats the comparison, and sends an updated summary, while its log differs from a peer's. */
const REVIEW_MS = 250;
/** The maximum number of messages buffered until a link's first summary arrives. Further messages are dropped. */
const MAX_EARLY = 1000;

/**
 * The reason why a node abandons its copy.
 *
 * - `parted`: its history has diverged from a peer's, and has no writes since then.
 * - `behind`: it has lost a vote or an entry, another node runs the same member, or a peer's history contradicts the
 *   result of one of its commands.
 * - `rejected`: the user chose the other side of a fork.
 */
type AbandonReason = 'parted' | 'behind' | 'rejected';

interface GuardDeps extends Pick<Replica, 'raft' | 'driver' | 'values'> {
  readonly clock: Clock;
  /** The random number that this node chose when it started. */
  readonly run: number;
  /** Called when the guard's `status`, or the result of `isApart`, has changed. */
  onChange(): void;
}

/**
 * Lets a node communicate only with nodes that share its history. A copied or reverted browser profile can produce
 * different entries with the same index and term, and Raft would mix such logs. On a conflict, one node abandons its
 * copy (its stored log and state). If each has writes that the other lacks, the room has forked, and the user chooses a
 * side (docs/decisions/recovery.md).
 *
 * Nodes exchange summaries, which list their marks (each leader's first entry). A node sends a summary before its first
 * message on a link, and again before the next message whenever its marks change. Links preserve order, so the receiver
 * knows which history each message belongs to. Every `id` parameter identifies a peer link.
 *
 * Divergence cannot be prevented, because a sole voter must work offline.
 */
export class CopyGuard {
  readonly own: OwnHistory;
  /** The status reported to the page. Null if all peers share this node's history and its copy is not abandoned. */
  status: CopiesStatus | null = null;
  readonly #links = new Map<string, ComparedLink>();
  readonly #answered = new AnsweredHistory();
  #reason: AbandonReason | null = null;
  /**
   * True once the node has seen a diverged copy with writes that its own lacks. If the page then fails to fetch a
   * replacement copy, it reports a fork.
   */
  #lacksWrites = false;
  #cancelReview: (() => void) | null = null;

  constructor(private readonly deps: GuardDeps) {
    this.own = new OwnHistory(deps, deps.run);
  }

  /** True if this node has withdrawn from Raft. It keeps running only until its page has fetched another copy. */
  get isAbandoned(): boolean {
    return this.#reason !== null;
  }

  /** True if the copy was abandoned because the user chose the other side of a fork. */
  get wasRejectedByUser(): boolean {
    return this.#reason === 'rejected';
  }

  /** Whether the link is barred from carrying Raft messages. It still carries summaries. */
  isApart(id: string): boolean {
    const link = this.#links.get(id);
    return this.isAbandoned || link?.verdict !== 'shared' || link.member === this.deps.raft.id;
  }

  /** Returns each peer's latest summary. `Adoption` uses them to find the voters whose copies are no longer usable. */
  peers(): { readonly member: MemberId; readonly summary: CopySummary }[] {
    return [...this.#links.values()].flatMap(({ member, summary }) =>
      summary === null ? [] : { member, summary },
    );
  }

  onOpen(id: string, member: MemberId, send: (summary: Uint8Array) => boolean): void {
    this.#links.set(id, new ComparedLink(this.own, member, send));
  }

  onClosed(id: string): void {
    this.#links.delete(id);
    this.#updateStatus();
  }

  onGreeted(id: string): void {
    const link = this.#links.get(id);
    if (link === undefined) return;
    link.isGreeted = true;
    this.#resume(link);
  }

  /**
   * Compares a peer's new summary with this node's copy, replies with a summary if necessary, and processes any
   * buffered messages. Throws a `DecodeError` if the bytes are invalid.
   */
  onSummary(id: string, bytes: Uint8Array): void {
    const link = this.#links.get(id);
    if (link === undefined) return;
    link.summary = decodeSummary(bytes);
    this.#resume(link);
  }

  /** Judges the link, sends a summary if one is due, and processes the buffered messages, as far as it can yet. */
  #resume(link: ComparedLink): void {
    this.#judge(link);
    link.sendIfMarksChanged(this.isAbandoned);
    this.#updateStatus();
    if (!link.isPending) for (const deliver of link.early.splice(0)) deliver();
  }

  /**
   * Call this before sending each message. It first sends a summary if this node's marks have changed. Returns false if
   * the caller must drop the message.
   */
  maySend(id: string): boolean {
    // Skip the summary while a snapshot is being installed, because the marks cannot be read. The only messages sent
    // during that time are replies to observers.
    if (this.deps.driver.isRestoring) return true;
    const link = this.#links.get(id);
    if (link === undefined) return false;
    // If this node's new mark contradicts the peer's summary, the peer stops sending messages. Schedule a review,
    // because no incoming message would trigger one.
    if (this.#isInDoubt(link)) this.#cancelReview ??= this.deps.clock.after(0, () => this.#review());
    return link.sendIfMarksChanged(this.isAbandoned);
  }

  /**
   * Call it for each incoming Raft message. It calls `deliver` only if the sender shares this node's history. `deliver`
   * is a callback because a message that precedes the link's first summary must wait for it. If the message shows that
   * this node has lost entries, or the sender contradicts an earlier result, the node withdraws from Raft instead.
   */
  receive(id: string, message: Message, deliver: () => void): void {
    const link = this.#links.get(id);
    if (link === undefined) return;
    if (link.isPending) {
      if (link.early.length < MAX_EARLY) link.early.push(() => this.receive(id, message, deliver));
      return;
    }
    this.#judge(link);
    const { summary } = link;
    if (summary === null || this.isApart(id)) return;
    if (this.hasForgotten(link, message) || this.#answered.isContradictedBy(summary, this.own.commitIndex))
      this.abandon('behind');
    else if (this.#answered.admits(message, summary)) deliver();
  }

  /**
   * Whether the message proves that this node has lost entries. A heartbeat's commit index covers only entries that the
   * receiver has acknowledged. Entries were therefore lost if this log ends before that index, or differs from the
   * leader's log at or before it. Heartbeats from old terms are ignored, as in Raft.
   */
  hasForgotten(link: ComparedLink, message: Message): boolean {
    if (message.type !== 'heartbeat' || message.term < this.own.term) return false;
    const differsAt = link.summary === null ? Infinity : link.differenceFrom(link.summary).index;
    return message.commitIndex > this.own.lastIndex || message.commitIndex >= differsAt;
  }

  /** Permanently stops this node from voting, leading and writing, and notifies its peers and its page. */
  abandon(reason: AbandonReason): void {
    if (this.isAbandoned) return;
    this.#reason = reason;
    this.deps.driver.withdraw();
    this.#review();
  }

  close(): void {
    this.#cancelReview?.();
    this.#links.clear();
  }

  /**
   * Recomputes the link's verdict (see `CopyVerdict`), and abandons this copy if the verdict is `parted` or `behind`.
   * If the verdict may still change, it schedules another comparison.
   */
  #judge(link: ComparedLink): void {
    const { summary, member, verdict: before } = link;
    if (summary === null || link.isPending) return;
    const { own } = this;
    const difference = link.differenceFrom(summary);
    const verdict = judgeCopy(own, summary, difference, member === this.deps.raft.id);
    link.verdict = verdict;
    this.#lacksWrites ||=
      verdict === 'forked' || (verdict === 'parted' && hasWrittenSince(summary, difference));
    if (verdict === 'parted' || verdict === 'behind') this.abandon(verdict);
    // The other node needs a current summary to reach the matching verdict.
    if (verdict !== before) {
      link.sendIfChanged(this.isAbandoned);
      this.#updateStatus();
    }
    if (this.#isInDoubt(link)) this.#cancelReview ??= this.deps.clock.after(REVIEW_MS, () => this.#review());
  }

  /**
   * Whether the verdict may change without a new mark, as when a commit index advances. Summaries must then be
   * repeated.
   */
  #isInDoubt(link: ComparedLink): boolean {
    const { summary, verdict } = link;
    if (summary === null) return false;
    const differs = link.differenceFrom(summary).index <= Math.min(this.own.lastIndex, summary.lastIndex);
    return differs || verdict !== 'shared' || this.isAbandoned;
  }

  /** Recomputes every link's verdict, and sends an updated summary on each link whose verdict may still change. */
  #review(): void {
    this.#cancelReview?.();
    this.#cancelReview = null;
    for (const link of this.#links.values()) {
      this.#judge(link);
      if (this.#isInDoubt(link)) link.sendIfChanged(this.isAbandoned);
    }
    this.#updateStatus();
  }

  /**
   * Recomputes `status`, and calls `onChange` only if it differs. The page reads it to report a fork or fetch a copy. A
   * pending link is not listed as apart.
   */
  #updateStatus(): void {
    const apart = [...this.#links].flatMap(([id, { isPending }]) =>
      !isPending && this.isApart(id) ? id : [],
    );
    const { isAbandoned } = this;
    const isForked = !isAbandoned && [...this.#links.values()].some(({ verdict }) => verdict === 'forked');
    const status =
      isAbandoned || apart.length > 0
        ? {
            apart,
            isForked,
            isOutdated: isAbandoned,
            lacksWrites: this.#lacksWrites,
            sources: this.#sources(),
          }
        : null;
    if (JSON.stringify(status) === JSON.stringify(this.status)) return;
    this.status = status;
    this.deps.onChange();
  }

  /** The links from which the page can fetch a copy to replace this one, with the most up-to-date log first. */
  #sources(): string[] {
    return [...this.#links]
      .flatMap(([id, link]) =>
        link.summary && this.#isSource(link, link.summary) ? { id, ...link.summary } : [],
      )
      .sort((one, other) => compareEnds(other, one))
      .map(({ id }) => id);
  }

  /**
   * Whether the peer's copy can replace this one. In a fork, the peer must be on the other side. Otherwise, a diverged
   * peer must have won the comparison. A peer with the same history qualifies if this copy was abandoned as `behind`
   * and the peer's log is at least as up to date.
   */
  #isSource(link: ComparedLink, summary: CopySummary): boolean {
    if (summary.isAbandoned) return false;
    // List the other side of a fork even before this copy is abandoned, because the user may still choose that side.
    if (this.#reason === null || this.wasRejectedByUser) return link.verdict === 'forked';
    if (haveDiverged(this.own, summary, link.differenceFrom(summary))) return link.verdict === 'parted';
    return this.#reason === 'behind' && compareEnds(summary, this.own) >= 0;
  }
}
