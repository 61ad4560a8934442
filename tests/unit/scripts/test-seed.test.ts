import { expect, it } from 'vitest';
import { seededProperties } from '../../contracts/seeded-properties.ts';
import { testSeed } from '../../support/test-seed.ts';

seededProperties();

it.each([
  ['', 1],
  ['0', 0],
  ['564448165', 564_448_165],
  ['-2147483648', -(2 ** 31)],
])('TEST_SEED=%j selects the seed %i', (given, seed) => {
  expect(testSeed(given)).toBe(seed);
});

it.each(['fresh', '1.5', ' ', '1e3', '2147483648'])('TEST_SEED=%j is rejected', (given) => {
  expect(() => testSeed(given)).toThrow('TEST_SEED: expected a 32-bit integer');
});
