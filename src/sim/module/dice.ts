import { createRandom, mixSeed, nextFraction, type Random } from '../../core/common/random.ts';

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

function scramble(value: number): number {
  return nextFraction(createRandom(value)) * 2 ** 32;
}
