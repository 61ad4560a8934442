import type { MemberId } from '../../../core/common/ids.ts';
import { differenceOf, type CopySummary, type CopyVerdict, type MarkDifference } from './comparison.ts';
import type { LeaderMark } from './marks.ts';
import type { OwnHistory } from './own-history.ts';
import { encodeSummary } from './summary-codec.ts';

/**
 * The exchange of summaries on one peer link. A summary describes a node's log by its end and its marks: the first
 * entry of each leader, which identifies that leader's run. `CopyGuard` compares the summaries, and sets `verdict`.
 */
export class ComparedLink {
  /** Whether the other node compares copies. Null: its page has not said so yet. */
  compares: boolean | null = null;
  /** The other node's newest summary. */
  summary: CopySummary | null = null;
  verdict: CopyVerdict = 'shared';
  /** Each function delivers a message that has arrived before the first summary. */
  readonly early: (() => void)[] = [];
  #difference: { readonly of: readonly object[]; readonly value: MarkDifference } | null = null;
  #lastSent: CopySummary | null = null;

  /** `send` returns false if the link has not taken the summary. */
  constructor(
    private readonly own: OwnHistory,
    readonly member: MemberId,
    private readonly send: (summary: Uint8Array) => boolean,
  ) {}

  /** The other node's first summary may still come, so its messages cannot be judged yet. */
  get awaitsSummary(): boolean {
    return this.summary === null && this.compares !== false;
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

  /** Sends a summary unless the last one had the current marks. False: the link has refused it. */
  sendIfMarksChanged(isAbandoned: boolean): boolean {
    return this.#lastSent?.marks === this.own.marks || this.#sendSummary(isAbandoned);
  }

  /**
   * Sends a summary if its term, commit index, last index, marks or `isAbandoned` has changed. The guard calls this
   * when the verdict changes or is in doubt, because the other node then needs more than the marks to reach its own.
   */
  sendIfChanged(isAbandoned: boolean): void {
    const lastSent = this.#lastSent;
    const fields = ['term', 'commitIndex', 'lastIndex', 'marks'] as const;
    if (lastSent?.isAbandoned !== isAbandoned || fields.some((name) => lastSent[name] !== this.own[name]))
      this.#sendSummary(isAbandoned);
  }

  /**
   * False: the link has refused the summary. A node that is not known to compare copies may run an earlier release, and
   * gets none. That counts as success, so that Raft's messages still go to it.
   */
  #sendSummary(isAbandoned: boolean): boolean {
    if (this.compares !== true) return true;
    const summary = this.own.summaryFor(this.member, isAbandoned);
    if (!this.send(encodeSummary(summary))) return false;
    this.#lastSent = summary;
    return true;
  }
}
