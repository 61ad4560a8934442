import { describe, expect, it } from 'vitest';
import { run } from '../../src/sim/run.ts';
import { algorithmOf } from '../../src/sim/sweep.ts';

// Each seed is a test of its own, so that mutation testing can choose the seeds that reach an edit.

describe.each([
  { algorithm: 'tabs', nodes: 3, from: 101, seeds: 36 },
  { algorithm: 'tabs', nodes: 5, from: 201, seeds: 24 },
  { algorithm: 'days', nodes: 3, from: 301, seeds: 60 },
  { algorithm: 'days', nodes: 5, from: 401, seeds: 20 },
  { algorithm: 'guests', nodes: 3, from: 501, seeds: 18 },
  { algorithm: 'guests', nodes: 5, from: 601, seeds: 6 },
  { algorithm: 'waits', nodes: 3, from: 701, seeds: 20 },
  { algorithm: 'waits', nodes: 5, from: 801, seeds: 5 },
  { algorithm: 'both', nodes: 3, from: 2001, seeds: 16 },
  { algorithm: 'both', nodes: 5, from: 2017, seeds: 16 },
] as const)(
  'the simulator with --algorithm $algorithm --nodes $nodes',
  ({ algorithm, nodes, from, seeds }) => {
    it.each(Array.from({ length: seeds }, (_, at) => from + at))(
      'keeps every invariant with seed %i',
      async (seed) => {
        const chosen = algorithmOf(seed, algorithm === 'both' ? null : algorithm);
        const { violation, acknowledged } = await run({ seed, nodes, algorithm: chosen, mutant: null });
        expect(violation).toBeNull();
        expect(acknowledged).toBeGreaterThan(0);
      },
    );
  },
);
