import { describe, expect, it } from 'vitest';
import { run } from '../run.ts';
import { seedOptionsOf } from '../../../src/sim/sweep.ts';
import { flagsOf, type SeedRange } from '../../../tools/coverage/seed-ranges.ts';

/** The part of a range that the gate runs. It is empty for a short range of slow seeds. */
export function gatePartOf(range: SeedRange): SeedRange {
  return { ...range, seeds: Math.round(range.seeds / 10) };
}

/** Each seed is a test of its own, so that mutation testing can choose the seeds that reach an edit. */
export function describeSeeds(ranges: readonly SeedRange[]): void {
  describe.each(ranges.filter(({ seeds }) => seeds > 0).map((range) => [flagsOf(range), range] as const))(
    'the simulator with %s',
    (_flags, { algorithm, rooms, nodes, from, seeds }) => {
      it.each(Array.from({ length: seeds }, (_, at) => from + at))(
        'keeps every invariant with --from %i --seeds 1',
        async (seed) => {
          const chosen = algorithm === 'both' ? null : algorithm;
          const { violation, acknowledged } = await run(
            seedOptionsOf(seed, { nodes, algorithm: chosen, profile: 'shipped', rooms, mutant: null }),
          );
          expect(violation, JSON.stringify(violation)).toBeNull();
          expect(acknowledged).toBeGreaterThan(0);
        },
      );
    },
  );
}
