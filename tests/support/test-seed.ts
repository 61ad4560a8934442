/** The seed of every property test that names none. `.ci/run --all` sets `TEST_SEED` to a fresh one. */
export function testSeed(given = process.env['TEST_SEED'] ?? ''): number {
  if (given === '') return 1;
  // fast-check's seeds have 32 bits, and can be negative.
  const seed = Number(given);
  if (!/^-?\d+$/.test(given) || seed !== (seed | 0))
    throw new Error(
      `TEST_SEED: expected a 32-bit integer, or no value for the fixed seed, received "${given}"`,
    );
  return seed;
}
