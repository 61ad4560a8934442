import { isDeepStrictEqual } from 'node:util';
import { broken } from '../../../src/core/common/assert.ts';
import {
  channelOf,
  requestIdOf,
  Violation,
  type Event,
  type HealingCluster,
  type Model,
  type OperationKind,
  type StoringNode,
} from '../search/model.ts';
import { EndlessExchange, MAX_CHAIN } from '../search/transitions.ts';

/** One step of a walk. */
export interface Move {
  readonly event: Event;
  /** The operation that the step uses up, or null if it takes its event from the backlog. */
  readonly operation: OperationKind | null;
  /** The step that sent the message or started the write. */
  readonly cause: Move | null;
}

/** A message or a write in the backlog. */
export interface Pending {
  readonly event: Event;
  readonly cause: Move | null;
  /** Identifies a disk, or one direction of a link. */
  readonly channel: number;
  readonly label: string;
}

/**
 * One run of a model, which changes its nodes in place. A walk rarely meets a state twice, so it would gain nothing
 * from the copies that a search keeps. Every method that makes a step throws a `Violation` if the step causes one.
 */
export class Cluster implements HealingCluster<StoringNode, Event> {
  readonly nodes: readonly StoringNode[];
  /** The steps since the setup, including one that caused a violation. */
  readonly moves: Move[] = [];
  /** Oldest first. */
  backlog: Pending[] = [];
  readonly #history: object;
  readonly #used = new Map<OperationKind, number>();

  constructor(readonly model: Model) {
    this.nodes = model.ids.map((id) => model.createNode(id));
    this.#history = structuredClone(model.emptyHistory);
    for (const event of model.setup) {
      this.#apply({ event, operation: null, cause: null });
      this.settle();
    }
    this.moves.length = 0;
  }

  nodeOf({ at }: Event): StoringNode {
    return this.nodes[this.model.ids.indexOf(at)] ?? broken(`the cluster has a node ${at}`);
  }

  used(kind: OperationKind): number {
    return this.#used.get(kind) ?? 0;
  }

  choices(node: StoringNode, kind: OperationKind): Event[] {
    return this.model.choices(node, kind, requestIdOf(kind, this.used(kind)));
  }

  /** Starts an operation with one of its `choices`. */
  start(operation: OperationKind, event: Event): void {
    this.#apply({ event, operation, cause: null });
  }

  deliver(pending: Pending): void {
    this.backlog.splice(this.backlog.indexOf(pending), 1);
    this.#apply({ event: pending.event, operation: null, cause: pending.cause });
  }

  /** Delivers a copy, and leaves the message in flight. */
  duplicate({ event, cause }: Pending): void {
    this.#apply({ event, operation: 'duplicate', cause });
  }

  /** Repeats the events of a run that used these operations. */
  restore(operations: readonly OperationKind[], events: readonly Event[]): this {
    for (const event of events) {
      const pending = this.backlog.find((each) => isDeepStrictEqual(each.event, event));
      if (pending === undefined) this.#apply({ event, operation: null, cause: null });
      else this.deliver(pending);
    }
    for (const kind of operations) this.#used.set(kind, this.used(kind) + 1);
    return this;
  }

  /** Drops the selected messages, unless they are reliable. */
  lose(isLost: (pending: Pending) => boolean): void {
    this.backlog = this.backlog.filter((each) => this.model.isReliable(each.event) || !isLost(each));
  }

  /** Loses the messages in flight, and checks that the cluster recovers if there are no more faults. */
  heal(): void {
    this.lose(() => true);
    this.model.heal(this);
  }

  perform(node: StoringNode, kind: OperationKind): void {
    this.start(kind, this.choices(node, kind)[0] ?? broken(`a ${kind} can always start`));
  }

  settle(isLost?: (event: Event) => boolean): void {
    for (let count = 0; this.backlog[0] !== undefined; count += 1) {
      if (count === MAX_CHAIN) throw new EndlessExchange();
      if (isLost?.(this.backlog[0].event) === true) this.backlog.shift();
      else this.deliver(this.backlog[0]);
    }
  }

  #apply(move: Move): void {
    const { model } = this;
    const { event, operation } = move;
    this.moves.push(move);
    if (operation !== null) this.#used.set(operation, this.used(operation) + 1);
    if (event.kind === 'crash')
      this.backlog = this.backlog.filter((each) => each.event.kind !== 'disk' || each.event.at !== event.at);
    const node = this.nodeOf(event);
    const { disk } = node;
    const { events, facts } = model.run(node, event);
    for (const each of events)
      this.backlog.push({
        event: each,
        cause: move,
        channel: channelOf(model, each),
        label: model.labelOf(each),
      });
    for (const fact of facts) model.record(this.#history, fact);
    if (facts.length > 0 || node.disk !== disk)
      model.checkDisks(
        this.nodes.map((each) => each.disk),
        this.#history,
      );
  }
}

/** The violation that `run` throws, or null. */
export function violationOf(run: () => void): Violation | null {
  try {
    run();
    return null;
  } catch (error) {
    if (error instanceof Violation) return error;
    throw error;
  }
}
