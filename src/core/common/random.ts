/**
 * A seeded random generator (mulberry32). The core and the proxy have no other source of randomness, so a run can be
 * repeated from its seed. The state is one plain number, which is stored with its owner.
 */
export interface Random {
  state: number;
}

export function createRandom(seed: number): Random {
  return { state: seed >>> 0 };
}

/** A fraction in [0, 1). */
export function nextFraction(random: Random): number {
  random.state = (random.state + 0x6d2b79f5) >>> 0;
  let mixed = random.state;
  mixed = Math.imul(mixed ^ (mixed >>> 15), mixed | 1);
  mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
  return ((mixed ^ (mixed >>> 14)) >>> 0) / 0x1_0000_0000;
}

/** An integer from `min` to `max`, both included. */
export function nextInteger(random: Random, min: number, max: number): number {
  return min + Math.floor(nextFraction(random) * (max - min + 1));
}

/** Returns a random element, or undefined if the list is empty. */
export function drawOne<T>(random: Random, list: readonly T[]): T | undefined {
  return list[nextInteger(random, 0, Math.max(0, list.length - 1))];
}

/** Derives a new seed from `seed` and a string such as an id, using the FNV-1a hash. */
export function mixSeed(seed: number, text: string): number {
  let hash = seed;
  for (let position = 0; position < text.length; position += 1) {
    hash = Math.imul(hash ^ text.charCodeAt(position), 0x01000193);
  }
  return hash;
}
