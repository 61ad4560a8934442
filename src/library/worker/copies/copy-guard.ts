import type { Clock } from '../../../shared/base/clock.ts';
import type { MemberId } from '../../../core/common/ids.ts';
import type { Message } from '../../../core/message.ts';
import type { CopiesStatus } from '../../contract/room-contract.ts';
import type { Replica } from '../../../node/replica/replica.ts';
import { ComparedLink } from './compared-link.ts';
import { compareEnds, hasWrittenSince, haveDiverged, judgeCopy, type CopySummary } from './comparison.ts';
import { OwnHistory } from './own-history.ts';
import { decodeSummary } from './summary-codec.ts';

/** While two logs differ, their nodes renew their summaries this often. */
const REVIEW_MS = 250;
/** How many messages may wait for a link's first summary. More are dropped. */
const MAX_EARLY = 1000;

/**
 * Why a node abandons its copy. `parted`: its history contradicts another node's, and has no writes of its own.
 * `behind`: it has forgotten a vote or an entry, or another node runs the same member. `rejected`: the user chose the
 * other side of a fork.
 */
type AbandonReason = 'parted' | 'behind' | 'rejected';

interface GuardDeps extends Pick<Replica, 'raft' | 'driver' | 'values'> {
  readonly clock: Clock;
  /** The random number of this run. */
  readonly run: number;
  /** `isApart` or `status` has changed. */
  onChange(): void;
}

/**
 * Lets a node communicate only with nodes that share its history. A copied or reverted browser profile can put
 * different entries at one index and term, and Raft would mix such logs. On a conflict, one node abandons its copy (its
 * stored log and state). If both have writes of their own, that is a fork, and the user chooses
 * (docs/decisions/copied-replicas.md).
 *
 * Nodes compare summaries, which list their marks: the first entry of each leader. A summary precedes the first message
 * on a peer link, and the first one after each new mark. Links keep their order, so each message is judged by the
 * history that it is from. Each `id` below names a peer link.
 */
export class CopyGuard {
  readonly own: OwnHistory;
  /** The status reported to the page. Null if all peers share this node's history and it keeps its copy. */
  status: CopiesStatus | null = null;
  readonly #links = new Map<string, ComparedLink>();
  #reason: AbandonReason | null = null;
  /**
   * Another history has had writes that this one will never get. The page reports a fork if it then cannot fetch a
   * copy.
   */
  #lacksWrites = false;
  #cancelReview: (() => void) | null = null;

  constructor(private readonly deps: GuardDeps) {
    this.own = new OwnHistory(deps, deps.run);
  }

  /** This node no longer takes part in Raft. It runs only until its page has fetched another copy. */
  get isAbandoned(): boolean {
    return this.#reason !== null;
  }

  /** The copy is abandoned because the user chose the other side of a fork. */
  get wasRejectedByUser(): boolean {
    return this.#reason === 'rejected';
  }

  /** Whether the link is barred from carrying Raft messages. It still carries summaries. */
  isApart(id: string): boolean {
    const link = this.#links.get(id);
    return this.isAbandoned || link?.verdict !== 'shared' || link.member === this.deps.raft.id;
  }

  /** The other nodes that have sent a summary. `Adoption` finds out from them which voters are lost. */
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

  /**
   * Records whether the other node compares copies, which earlier releases do not. Its page's capabilities or its first
   * summary tell that, whichever comes first. If so, it gets this node's summary. The messages that were held back are
   * handled once no summary is awaited.
   */
  setCompares(id: string, compares: boolean): void {
    const link = this.#links.get(id);
    if (link === undefined) return;
    link.compares ??= compares;
    link.sendIfMarksChanged(this.isAbandoned);
    this.#updateStatus();
    if (!link.awaitsSummary) for (const deliver of link.early.splice(0)) deliver();
  }

  /**
   * Judges the other node's copy by its new summary. A summary proves that its sender compares copies, so `setCompares`
   * then replies if needed, and handles the messages that were held back. Throws `DecodeError`.
   */
  onSummary(id: string, bytes: Uint8Array): void {
    const link = this.#links.get(id);
    if (link === undefined) return;
    link.summary = decodeSummary(bytes);
    this.#judge(link);
    this.setCompares(id, true);
  }

  /**
   * Call it before each message: it first sends a summary if the marks have changed. False: the message must be
   * dropped.
   */
  maySend(id: string): boolean {
    // While a snapshot replaces the state, the marks cannot be read. Only replies to observers are sent then.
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
   * is a callback because a message that precedes the link's first summary must wait for it. A sender of an earlier
   * release has no summary, and is assumed to share the history. If the message shows that this node has lost entries,
   * the node withdraws from Raft instead.
   */
  receive(id: string, message: Message, deliver: () => void): void {
    const link = this.#links.get(id);
    if (link === undefined) return;
    if (link.awaitsSummary) {
      if (link.early.length < MAX_EARLY) link.early.push(() => this.receive(id, message, deliver));
      return;
    }
    this.#judge(link);
    if (this.isApart(id)) return;
    if (!this.hasForgotten(link, message)) deliver();
    // A leader of an earlier release cannot send a copy. The page then wipes this member, as if it had been removed.
    else if (link.summary === null) this.deps.driver.withdraw();
    else this.abandon('behind');
  }

  /**
   * Whether the message proves that this node has lost entries. A heartbeat commits only entries that its receiver has
   * acknowledged, so this log must have them. It lacks them if it ends earlier, or differs from the leader's by then. A
   * heartbeat of an old term is ignored, as in Raft.
   */
  hasForgotten(link: ComparedLink, message: Message): boolean {
    if (message.type !== 'heartbeat' || message.term < this.own.term) return false;
    const differsAt = link.summary === null ? Infinity : link.differenceFrom(link.summary).index;
    return message.commitIndex > this.own.lastIndex || message.commitIndex >= differsAt;
  }

  /** The node permanently stops voting, leading and writing. The review tells the other nodes and the page. */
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
   * Renews the link's verdict, and abandons this copy if the verdict demands it. Schedules a review while it is in
   * doubt. `shared`: both nodes have one history. `prevails`: the other node must abandon its copy. `forked`: both have
   * writes of their own. For `parted` and `behind`, see `AbandonReason`.
   */
  #judge(link: ComparedLink): void {
    const { summary, member, verdict: before } = link;
    if (summary === null) return;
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

  /** Judges all links again, and sends a current summary on those in doubt. It runs on a timer, and from `abandon`. */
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
   * link that awaits its first summary has not been judged, so it is not listed as apart.
   */
  #updateStatus(): void {
    const apart = [...this.#links].flatMap(([id, { awaitsSummary }]) =>
      !awaitsSummary && this.isApart(id) ? id : [],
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
   * Whether the other node's copy can replace this one. In a fork, it must be of the other side. Otherwise it must have
   * prevailed over this history, or, if this copy is `behind`, share the history and be at least as up to date.
   */
  #isSource(link: ComparedLink, summary: CopySummary): boolean {
    if (summary.isAbandoned) return false;
    // A copy that is not abandoned has sources too: the user may yet choose the other side.
    if (this.#reason === null || this.wasRejectedByUser) return link.verdict === 'forked';
    if (haveDiverged(this.own, summary, link.differenceFrom(summary))) return link.verdict === 'parted';
    return this.#reason === 'behind' && compareEnds(summary, this.own) >= 0;
  }
}
