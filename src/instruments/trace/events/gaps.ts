import type { MemberId } from '../../../core/common/ids.ts';
import { countOf, RUN_LENGTH, runOf, type TraceEvent } from './event.ts';

/** An inclusive range of missing events in one run of a node. Events are numbered from 1 within the run. */
export interface Gap {
  readonly node: MemberId;
  readonly run: number;
  readonly from: number;
  readonly to: number;
}

/** The highest event numbers known for one run of a node. */
interface Run {
  /** The number of the run's last event that is present in the trace. */
  last: number;
  /** The run's highest event number that any vector clock or `receive` event refers to. */
  mentioned: number;
}

/**
 * Finds missing events in a trace: skipped sequence numbers, and absent events that other events refer to. Events
 * before a node's first recorded one are not reported, because its bounded buffer is expected to drop old events.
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

  /** Returns all gaps, including those of nodes that are referred to but have no events in the trace. */
  list(): Gap[] {
    const tails: Gap[] = [];
    for (const [node, runs] of this.#runs)
      for (const [run, { last, mentioned }] of runs)
        // Ignore runs before the node's first recorded event, because its bounded buffer is expected to drop old
        // events.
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
