import type { MemberId } from '../../../core/common/ids.ts';

/**
 * The maximum number of other nodes in a vector clock. Beyond this limit, the node added first is dropped. Some events
 * may then appear concurrent, but never in the wrong order.
 */
const MAX_OTHERS = 100;

/** A node's own vector clock. */
export class RunningClock {
  /** The clock's nodes, starting with its owner. The array is never mutated, because the results of `read` share it. */
  #nodes: readonly MemberId[];
  #counts: number[];
  #places: Map<MemberId, number>;

  constructor(owner: MemberId, seq: number) {
    this.#nodes = [owner];
    this.#counts = [seq];
    this.#places = new Map([[owner, 0]]);
  }

  /** Increments the owner's component, and returns it as the next event's sequence number. */
  tick(): number {
    const seq = (this.#counts[0] ?? 0) + 1;
    this.#counts[0] = seq;
    return seq;
  }

  get seq(): number {
    return this.#counts[0] ?? 0;
  }

  /** Returns an immutable snapshot of the clock. */
  read(): ClockReading {
    return { nodes: this.#nodes, counts: this.#counts.slice() };
  }

  /** Merges one component of a received clock. The owner's component is ignored, as the local one is authoritative. */
  learn(node: MemberId, seq: number): void {
    const place = this.#places.get(node);
    if (place === 0) return;
    if (place === undefined) this.#add(node, seq);
    else if (seq > (this.#counts[place] ?? 0)) this.#counts[place] = seq;
  }

  #add(node: MemberId, seq: number): void {
    const surplus = this.#nodes.length > MAX_OTHERS ? 1 : 0;
    this.#nodes = [...this.#nodes.slice(0, 1), ...this.#nodes.slice(1 + surplus), node];
    this.#counts = [...this.#counts.slice(0, 1), ...this.#counts.slice(1 + surplus), seq];
    this.#places = new Map(this.#nodes.map((known, place) => [known, place]));
  }
}

/** A snapshot of a vector clock. `counts[i]` is the sequence number of the latest known event of `nodes[i]`. */
export interface ClockReading {
  readonly nodes: readonly MemberId[];
  readonly counts: readonly number[];
}

/** Converts a reading to the vector clock of an event. */
export function countsOf({ nodes, counts }: ClockReading): Record<MemberId, number> {
  const told: Record<MemberId, number> = {};
  for (const [place, node] of nodes.entries()) told[node] = counts[place] ?? 0;
  return told;
}
