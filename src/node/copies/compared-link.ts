import type { MemberId } from '../../core/common/ids.ts';
import { differenceOf, type CopySummary, type CopyVerdict, type MarkDifference } from './comparison.ts';
import type { LeaderMark } from './marks.ts';
import type { OwnHistory } from './own-history.ts';
import { encodeSummary } from './summary-codec.ts';

/** What the two ends of one link know of each other's copy. */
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

  get awaitsSummary(): boolean {
    return this.summary === null && this.compares !== false;
  }

  /** Each message needs the difference, so it is kept until the marks of either side change. */
  differenceFrom(summary: CopySummary): MarkDifference {
    const marks: readonly LeaderMark[] = this.own.marks;
    if (this.#difference?.of[0] !== marks || this.#difference.of[1] !== summary)
      this.#difference = { of: [marks, summary], value: differenceOf(this.own, summary) };
    return this.#difference.value;
  }

  /** Sends a summary unless the other node has this one's marks. False: it still lacks them. */
  sendIfMarksChanged(isAbandoned: boolean): boolean {
    return this.#lastSent?.marks === this.own.marks || this.#sendSummary(isAbandoned);
  }

  /** Sends a summary if anything in it has changed. */
  sendIfChanged(isAbandoned: boolean): void {
    const lastSent = this.#lastSent;
    const fields = ['term', 'commitIndex', 'lastIndex', 'marks'] as const;
    if (lastSent?.isAbandoned !== isAbandoned || fields.some((name) => lastSent[name] !== this.own[name]))
      this.#sendSummary(isAbandoned);
  }

  #sendSummary(isAbandoned: boolean): boolean {
    if (this.compares !== true) return true;
    const summary = this.own.summaryFor(this.member, isAbandoned);
    if (!this.send(encodeSummary(summary))) return false;
    this.#lastSent = summary;
    return true;
  }
}
