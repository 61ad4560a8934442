import type { MemberId } from '../../../../core/common/ids.ts';
import { differenceOf, type CopySummary, type CopyVerdict, type MarkDifference } from './comparison.ts';
import type { LeaderMark } from './marks.ts';
import type { OwnHistory } from './own-history.ts';
import { encodeSummary } from './summary-codec.ts';

/**
 * The exchange of summaries on one peer link. A summary describes a node's log by its end and its marks: the first
 * entry of each leader, which identifies that leader's run. `CopyGuard` compares the summaries, and sets `verdict`.
 */
export class ComparedLink {
  /** True once this node's page has accepted the peer's greeting. It never is for a tab that is too old. */
  isGreeted = false;
  /** The other node's newest summary. */
  summary: CopySummary | null = null;
  verdict: CopyVerdict = 'shared';
  /** Callbacks that deliver the messages held back while waiting for the peer's first summary. */
  readonly early: (() => void)[] = [];
  #difference: { readonly of: readonly object[]; readonly value: MarkDifference } | null = null;
  #lastSent: CopySummary | null = null;

  /** `send` transmits an encoded summary to the peer, and returns false if the link rejects it. */
  constructor(
    private readonly own: OwnHistory,
    readonly member: MemberId,
    private readonly send: (summary: Uint8Array) => boolean,
  ) {}

  /** True until the peer's greeting and first summary have arrived. Its Raft messages are held back until then. */
  get isPending(): boolean {
    return !this.isGreeted || this.summary === null;
  }

  /**
   * Compares this node's marks with those in `summary`. Every message needs the result, so it is cached until the marks
   * or the summary change.
   */
  differenceFrom(summary: CopySummary): MarkDifference {
    const marks: readonly LeaderMark[] = this.own.marks;
    if (this.#difference?.of[0] !== marks || this.#difference.of[1] !== summary)
      this.#difference = { of: [marks, summary], value: differenceOf(this.own, summary) };
    return this.#difference.value;
  }

  /** Sends a summary if this node's marks have changed since the last one. Returns false if the link rejects it. */
  sendIfMarksChanged(isAbandoned: boolean): boolean {
    return this.#lastSent?.marks === this.own.marks || this.#sendSummary(isAbandoned);
  }

  /**
   * Sends a summary if this node's term, commit index, last index, marks or `isAbandoned` has changed since the last
   * one. `CopyGuard` calls this when the verdict has changed or may change, because the peer's verdict then depends on
   * all these fields.
   */
  sendIfChanged(isAbandoned: boolean): void {
    const lastSent = this.#lastSent;
    const fields = ['term', 'commitIndex', 'lastIndex', 'marks'] as const;
    if (lastSent?.isAbandoned !== isAbandoned || fields.some((name) => lastSent[name] !== this.own[name]))
      this.#sendSummary(isAbandoned);
  }

  /**
   * Sends a summary, and returns false if the link rejects it. Nothing is sent before the peer's greeting. The result
   * is then true, so that Raft messages are still sent.
   */
  #sendSummary(isAbandoned: boolean): boolean {
    if (!this.isGreeted) return true;
    const summary = this.own.summaryFor(this.member, isAbandoned);
    if (!this.send(encodeSummary(summary))) return false;
    this.#lastSent = summary;
    return true;
  }
}
