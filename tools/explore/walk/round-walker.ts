import { createRandom, drawOne, nextFraction, type Random } from '../../../src/core/common/random.ts';
import type { OperationKind, StoringNode } from '../search/model.ts';
import type { Cluster, Pending } from './cluster.ts';
import { MAX_PER_KIND } from './walker.ts';

/** The chance that a walk uses an operation at all. */
const SHARE = 0.8;
/** The chance that a walk keeps messages of a given kind for later. */
const LATE_LABEL_CHANCE = 0.5;
/** The chance that a copy of such a message is kept although the message has arrived. */
const COPY_CHANCE = 0.3;
const LATE_MESSAGES_PER_ROUND = 3;
/** The chance that a node crashes if a round ends before its write is durable. */
const CRASH_CHANCE = 0.5;

/**
 * Walks in rounds. Each round starts one operation, lets it run as far as the round's faults allow, and then gives its
 * node some messages of earlier rounds. A `Walker` overlaps its operations, so few elections succeed, and its slow
 * messages rarely outlive a term. Here, a node leads again and again, and meets the answers to its old requests.
 */
export class RoundWalker {
  readonly #random: Random;
  readonly #operations: readonly OperationKind[];
  /** The chance that a round holds up one kind of event from one node. */
  readonly #stallChance: number;
  /** The chance that a round begins with a new partition. */
  readonly #partitionChance: number;
  /** The chance that a round goes to the first leader, instead of a random node. */
  readonly #focusChance: number;
  /** One side of the partition. */
  #side: readonly string[] = [];
  /** By sender and label, whether this round holds up such events. */
  readonly #stalls = new Map<string, boolean>();
  /** By label, whether the walk keeps such messages. */
  readonly #lateLabels = new Map<string, boolean>();
  /** The messages of earlier rounds that can still arrive. */
  readonly #late: Pending[] = [];

  constructor(
    private readonly cluster: Cluster,
    kinds: readonly OperationKind[],
    seed: number,
  ) {
    this.#random = createRandom(seed);
    const all = kinds.filter((kind) => kind !== 'duplicate');
    const drawn = all.filter(() => this.#happens(SHARE));
    this.#operations = (drawn.length > 1 ? drawn : all).flatMap((kind) =>
      Array<OperationKind>(this.#draw([1, 2])).fill(kind),
    );
    this.#stallChance = this.#draw([0, 0.1, 0.2, 0.3]);
    this.#partitionChance = this.#draw([0.1, 0.3]);
    this.#focusChance = this.#draw([0, 0.3]);
  }

  walk(steps: number): void {
    const { cluster } = this;
    const { nodes, model, moves } = cluster;
    for (let rounds = 0; rounds < steps && moves.length < steps; rounds += 1) {
      if (this.#happens(this.#partitionChance)) this.#side = model.ids.filter(() => this.#happens(0.5));
      const node = this.#draw(this.#happens(this.#focusChance) ? nodes.slice(0, 1) : nodes);
      if (!this.#operate(this.#draw(this.#operations), node)) continue;
      this.#stalls.clear();
      this.#settle(steps);
      this.#deliverLate(node, steps);
      this.#settle(steps);
      this.#late.push(...cluster.backlog.filter((pending) => this.#canBeLate(pending)));
      cluster.lose(() => true);
      if (moves.length < steps) this.#interruptWrite();
    }
  }

  /** Returns false if the node cannot start this operation. */
  #operate(kind: OperationKind, node: StoringNode): boolean {
    const { cluster } = this;
    if (cluster.used(kind) >= MAX_PER_KIND) return false;
    const event = drawOne(this.#random, cluster.choices(node, kind));
    if (event !== undefined) cluster.start(kind, event);
    return event !== undefined;
  }

  /** Delivers the events that this round does not hold up, in order. */
  #settle(steps: number): void {
    const { cluster } = this;
    while (cluster.moves.length < steps) {
      const pending = cluster.backlog.find((each) => !this.#isHeldUp(each));
      if (pending === undefined) return;
      if (this.#canBeLate(pending) && this.#happens(COPY_CHANCE)) {
        cluster.duplicate(pending);
        cluster.lose((each) => each === pending);
        this.#late.push(pending);
      } else cluster.deliver(pending);
    }
  }

  /** A correct node ignores most late messages, so each stays in flight for another try. */
  #deliverLate(node: StoringNode, steps: number): void {
    const { cluster } = this;
    const late = this.#late.filter(({ event }) => cluster.nodeOf(event) === node);
    for (let left = LATE_MESSAGES_PER_ROUND; left > 0 && cluster.moves.length < steps; left -= 1) {
      const pending = drawOne(this.#random, late);
      if (pending === undefined) return;
      late.splice(late.indexOf(pending), 1);
      cluster.duplicate(pending);
    }
  }

  #interruptWrite(): void {
    const write = this.cluster.backlog.find(({ event }) => event.kind === 'disk');
    if (write !== undefined && this.#operations.includes('crash') && this.#happens(CRASH_CHANCE))
      this.#operate('crash', this.cluster.nodeOf(write.event));
  }

  #isHeldUp({ event, label }: Pending): boolean {
    const sender = event.kind === 'message' ? event.from : event.at;
    if (this.#side.includes(sender) !== this.#side.includes(event.at)) return true;
    return this.#decide(this.#stalls, sender + label, this.#stallChance);
  }

  #canBeLate({ event, label }: Pending): boolean {
    return !this.cluster.model.isReliable(event) && this.#decide(this.#lateLabels, label, LATE_LABEL_CHANCE);
  }

  /** Draws once for each key. */
  #decide(decisions: Map<string, boolean>, key: string, chance: number): boolean {
    const decision = decisions.get(key) ?? this.#happens(chance);
    decisions.set(key, decision);
    return decision;
  }

  #happens(chance: number): boolean {
    return nextFraction(this.#random) < chance;
  }

  #draw<T>(list: readonly T[]): T {
    return drawOne(this.#random, list) as T;
  }
}
