import { createRandom, drawOne, nextFraction, type Random } from '../../../src/core/common/random.ts';
import type { Event, OperationKind, StoringNode } from '../search/model.ts';
import type { Cluster, Pending } from './cluster.ts';

/** The chance that a walk uses an operation at all. Removals are rare, because a removed member never returns. */
const SHARES: Record<OperationKind, number> = {
  campaign: 0.7,
  write: 0.6,
  read: 0.6,
  timeout: 0.3,
  crash: 0.3,
  snapshot: 0.2,
  change: 0.25,
  toggle: 0.35,
  remove: 0.1,
  transfer: 0.2,
  duplicate: 0.3,
  repeatable: 0.3,
  delete: 0.3,
  hurry: 0.2,
  busy: 0.3,
  tick: 0.2,
};

/** Keeps a history small enough to check after every call. */
export const MAX_PER_KIND = 40;
/** How many times a walk tries to make a step, for each step that it should make. */
const MAX_TRIES_PER_STEP = 4;

/**
 * Makes random steps. Uniform choices would produce similar runs, in which few operations complete. So each walk first
 * draws its own mix of operations and faults, and omits some entirely (swarm testing, Groce et al. 2012).
 */
export class Walker {
  readonly #random: Random;
  readonly #operations: readonly OperationKind[];
  /** The chance of an operation, compared with 1 for each event on a fast channel. */
  readonly #operationWeight: number;
  readonly #slowChance: number;
  readonly #lossChance: number;
  readonly #reorderChance: number;
  /** The chance at each step that the channels get new speeds. */
  readonly #changeChance: number;
  /** By channel. */
  #speeds: number[] = [];
  /** By label. One kind of message, such as the acknowledgements, can be slow on all links. */
  readonly #labelSpeeds = new Map<string, number>();
  readonly #slowLabelChance: number;
  readonly #duplicateChance: number;
  /** By label, the operation that often follows at once on the same node. Many bugs need such a narrow window. */
  readonly #reactions = new Map<string, OperationKind | undefined>();
  readonly #reactionChance: number;

  constructor(
    private readonly cluster: Cluster,
    kinds: readonly OperationKind[],
    seed: number,
  ) {
    this.#random = createRandom(seed);
    const drawn = kinds.filter((kind) => this.#happens(SHARES[kind]));
    const used = drawn.length > 1 ? drawn : kinds;
    this.#operations = used
      .filter((kind) => kind !== 'duplicate')
      .flatMap((kind) => Array<OperationKind>(this.#draw([1, 2, 5])).fill(kind));
    this.#duplicateChance = used.includes('duplicate') ? this.#draw([0.1, 0.4]) : 0;
    this.#slowLabelChance = this.#draw([0, 0.15, 0.3]);
    this.#reactionChance = this.#draw([0, 0.15, 0.3]);
    this.#operationWeight = this.#draw([0.1, 0.3, 1]);
    this.#slowChance = this.#draw([0.1, 0.2, 0.4]);
    this.#lossChance = this.#draw([0, 0, 0.1]);
    this.#reorderChance = this.#draw([0, 0.2, 1]);
    this.#changeChance = this.#draw([0.01, 0.03, 0.1]);
    this.#changeSpeeds();
  }

  walk(steps: number): void {
    const { moves } = this.cluster;
    for (let tries = MAX_TRIES_PER_STEP * steps; tries > 0 && moves.length < steps; tries -= 1) {
      if (this.#happens(this.#changeChance)) this.#changeSpeeds();
      const pending = this.#drawPending();
      if (pending === null) this.#operate(drawOne(this.#random, this.#operations), this.cluster.nodes);
      else if (this.#happens(this.#lossChance)) this.cluster.lose((each) => each === pending);
      else if (pending.event.kind === 'message' && this.#happens(this.#duplicateChance))
        this.cluster.duplicate(pending);
      else this.#deliver(pending);
    }
  }

  #deliver(pending: Pending): void {
    const { cluster } = this;
    cluster.deliver(pending);
    if (!this.#reactions.has(pending.label))
      this.#reactions.set(
        pending.label,
        this.#happens(this.#reactionChance) ? drawOne(this.#random, this.#operations) : undefined,
      );
    const kind = this.#reactions.get(pending.label);
    if (kind !== undefined && this.#happens(0.5)) this.#operate(kind, [cluster.nodeOf(pending.event)]);
  }

  #operate(kind: OperationKind | undefined, nodes: readonly StoringNode[]): void {
    const { cluster } = this;
    if (kind === undefined || cluster.used(kind) >= MAX_PER_KIND) return;
    const event = this.#drawChoice(kind, [...nodes]);
    if (event !== undefined) cluster.start(kind, event);
  }

  /** Draws one of the nodes that can start the operation, and then one of its choices. */
  #drawChoice(kind: OperationKind, nodes: StoringNode[]): Event | undefined {
    while (nodes.length > 0) {
      const node = this.#draw(nodes);
      const choices = this.cluster.choices(node, kind);
      if (choices.length > 0) return this.#draw(choices);
      nodes.splice(nodes.indexOf(node), 1);
    }
    return undefined;
  }

  /** Draws an event by its speed, or null if an operation comes next. */
  #drawPending(): Pending | null {
    const { backlog } = this.cluster;
    let total = this.#operationWeight;
    for (const pending of backlog) total += this.#speedOf(pending);
    let left = nextFraction(this.#random) * total;
    for (const pending of backlog) {
      left -= this.#speedOf(pending);
      if (left >= 0) continue;
      if (this.#happens(this.#reorderChance)) return pending;
      return (
        backlog.find(
          (each) => each.channel === pending.channel && this.#speedOf(each) >= this.#speedOf(pending),
        ) ?? pending
      );
    }
    return null;
  }

  #speedOf({ channel, label }: Pending): number {
    let speed = this.#labelSpeeds.get(label);
    if (speed === undefined) {
      speed = this.#happens(this.#slowLabelChance) ? 0.02 : 1;
      this.#labelSpeeds.set(label, speed);
    }
    return Math.min(speed, this.#speeds[channel] ?? 0);
  }

  /** Slows or stalls some channels, and may partition the nodes. The messages that were held up may be lost. */
  #changeSpeeds(): void {
    const { nodes } = this.cluster;
    if (this.#happens(0.5)) this.cluster.lose((pending) => this.#speedOf(pending) < 1);
    this.#labelSpeeds.clear();
    const sides = nodes.map(() => this.#happens(this.#slowChance));
    const isOneWay = this.#happens(0.5);
    this.#speeds = sides.flatMap((from) =>
      sides.map((to) =>
        (from !== to && (to || !isOneWay)) || this.#happens(this.#slowChance / 2) ? this.#draw([0, 0.02]) : 1,
      ),
    );
  }

  #happens(chance: number): boolean {
    return nextFraction(this.#random) < chance;
  }

  #draw<T>(list: readonly T[]): T {
    return drawOne(this.#random, list) as T;
  }
}
