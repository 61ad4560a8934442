import { createRandom, mixSeed, type Random } from '../../core/common/random.ts';

/**
 * Randomness that depends on the time, and not on how much was drawn earlier. Removing a fault or a call then leaves the
 * rest of a run as it was, which lets a failure shrink much further.
 */
export class Dice {
  readonly #key: number;
  readonly #random = createRandom(0);
  #nowMs = -1;

  constructor(seed: number, name: string) {
    this.#key = scramble(mixSeed(scramble(seed), name));
  }

  at(nowMs: number): Random {
    const wholeMs = Math.floor(nowMs);
    if (wholeMs !== this.#nowMs) this.#random.state = scramble(this.#key + scramble(wholeMs));
    this.#nowMs = wholeMs;
    return this.#random;
  }
}

/** MurmurHash3's finalizer. It maps no two values to the same one, so no two instants share their randomness. */
function scramble(value: number): number {
  let mixed = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  return (mixed ^ (mixed >>> 16)) >>> 0;
}
