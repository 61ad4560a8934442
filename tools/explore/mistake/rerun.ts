import { isDeepStrictEqual } from 'node:util';
import type { Replay } from '../search/counterexample.ts';
import { channelOf, Violation, type Event, type Model, type OperationKind } from '../search/model.ts';
import { Cluster, violationOf, type Pending } from '../walk/cluster.ts';

/** Runs a counterexample's steps again, on a model whose rules may return other results than they did. */
export class Rerun {
  /** The counterexample's step that is running. A setup that succeeds is step 0. */
  step = 0;

  constructor(
    private readonly replay: Replay,
    private readonly operations: readonly OperationKind[],
  ) {}

  /** Returns the violation with which the run ends, or null. */
  run(model: Model): Violation | null {
    const { start, events, violation, healsAfter } = this.replay;
    // A cluster that was stuck gets the time to recover, which may take other steps than its failed attempts.
    const heals = violation?.invariant === 'liveness';
    let isCounting = start === null;
    let history = model.emptyHistory;
    this.step = 0;
    return violationOf(() => {
      const cluster = new Cluster({
        ...model,
        run: (node, event) => {
          if (isCounting) this.step += 1;
          return model.run(node, event);
        },
        record: (current, fact) => model.record((history = current), fact),
      });
      if (!model.hasStarted(history)) throw new Violation('liveness', 'the cluster does not start');
      if (start === null) return;
      const delivered: Pending[] = [];
      for (const event of heals ? events.slice(0, healsAfter) : events) {
        this.step += 1;
        repeat(cluster, event, delivered);
      }
      isCounting = true;
      if (heals) cluster.restore(this.operations, []).heal();
    });
  }
}

/**
 * A corrected result can change what a node sends. The latest message of the same kind on the same link then stands for
 * the original one. If there is none, the step is skipped.
 */
function repeat(cluster: Cluster, event: Event, delivered: Pending[]): void {
  if (event.kind === 'action' || event.kind === 'crash') {
    cluster.restore([], [event]);
    return;
  }
  const { model, backlog } = cluster;
  const isEqual = (each: Pending): boolean => isDeepStrictEqual(each.event, event);
  const isSimilar = ({ channel, label }: Pending): boolean =>
    channel === channelOf(model, event) && label === model.labelOf(event);
  const equal = backlog.find(isEqual);
  const copied = equal === undefined && event.kind === 'message' ? delivered.find(isEqual) : undefined;
  const pending = equal ?? backlog.findLast(isSimilar);
  if (copied !== undefined) cluster.duplicate(copied);
  else if (pending !== undefined) {
    delivered.push(pending);
    cluster.deliver(pending);
  }
}
