import { assert } from '../../../../src/core/common/assert.ts';
import {
  createRandom,
  drawOne,
  nextFraction,
  nextInteger,
  type Random,
} from '../../../../src/core/common/random.ts';
import type { DurationRange } from '../../../../src/sim/threads/virtual-time.ts';
import type { TabNetwork } from '../../../../src/rooms/simulated-browser/network.ts';

/**
 * Randomness and time for a scenario's script. The script has its own random numbers, so the network's draws do not
 * shift them.
 */
export abstract class SeededRoom {
  abstract readonly network: TabNetwork;
  readonly #random: Random;

  constructor(seed: number) {
    this.#random = createRandom(seed);
  }

  draw([min, max]: DurationRange): number {
    return nextInteger(this.#random, min, max);
  }

  pick<T>(items: readonly T[]): T {
    const item = drawOne(this.#random, items);
    assert(item !== undefined, 'there is something to pick');
    return item;
  }

  chance(share: number): boolean {
    return nextFraction(this.#random) < share;
  }

  /** Returns `count` of the items, in a random order. */
  some<T>(items: readonly T[], count: number): T[] {
    const left = [...items];
    return items.slice(0, count).flatMap(() => left.splice(this.draw([0, left.length - 1]), 1));
  }

  get now(): number {
    return this.network.time.now;
  }

  sleep(forMs: number): Promise<void> {
    return this.network.time.sleep(forMs);
  }
}
