import type { MemberId } from '../../../core/common/ids.ts';
import { countOf, RUN_LENGTH, runOf, type TraceEvent } from './event.ts';

/** Events `from` to `to` of a node's run are missing. They are counted from 1. */
export interface Gap {
  readonly node: MemberId;
  readonly run: number;
  readonly from: number;
  readonly to: number;
}

/** The highest event numbers known for one run of a node. */
interface Run {
  /** The newest event in the trace. */
  last: number;
  /** The newest event that any event mentions. */
  mentioned: number;
}

/**
 * Finds missing events in a trace: skipped numbers, and absent events on which others depend. Events before a node's
 * first one are not a gap, because the node's bounded buffer has dropped them.
 */
export class Gaps {
  readonly #gaps: Gap[] = [];
  readonly #runs = new Map<MemberId, Map<number, Run>>();
  readonly #firstRun = new Map<MemberId, number>();

  /**
   * Adds the next event. The events of each node must come in increasing order. The order between nodes does not
   * matter.
   */
  add(event: TraceEvent): void {
    const { node, seq, clock } = event;
    const isFirst = !this.#firstRun.has(node);
    if (isFirst) this.#firstRun.set(node, runOf(seq));
    const run = this.#run(node, runOf(seq));
    const count = countOf(seq);
    if (count > run.last + 1 && !isFirst)
      this.#gaps.push({ node, run: runOf(seq), from: run.last + 1, to: count - 1 });
    run.last = Math.max(run.last, count);
    for (const other in clock) this.#mention(other as MemberId, clock[other as MemberId] ?? 0);
    if (event.kind === 'receive' && event.sent !== null) this.#mention(event.from, event.sent);
  }

  /** All gaps, also those of nodes without any event in the trace. */
  list(): Gap[] {
    const tails: Gap[] = [];
    for (const [node, runs] of this.#runs)
      for (const [run, { last, mentioned }] of runs)
        // Ignore runs before the node's first event in the trace. Its buffer has dropped them, which is not a gap.
        if (mentioned > last && run >= (this.#firstRun.get(node) ?? 0))
          tails.push({ node, run, from: last + 1, to: mentioned });
    return [...this.#gaps, ...tails];
  }

  #mention(node: MemberId, seq: number): void {
    if (seq < RUN_LENGTH) return;
    const run = this.#run(node, runOf(seq));
    if (countOf(seq) > run.mentioned) run.mentioned = countOf(seq);
  }

  #run(node: MemberId, number: number): Run {
    let runs = this.#runs.get(node);
    if (runs === undefined) this.#runs.set(node, (runs = new Map<number, Run>()));
    let run = runs.get(number);
    if (run === undefined) runs.set(number, (run = { last: 0, mentioned: 0 }));
    return run;
  }
}
