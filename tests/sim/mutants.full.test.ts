import { readFileSync, writeFileSync } from 'node:fs';
import { integer, minValue, number, parse, pipe, record, string } from 'valibot';
import { afterAll, expect, it } from 'vitest';
import type { Violation } from '../../src/sim/invariants/invariants.ts';
import { MUTANTS } from './catalog.ts';
import { algorithmOfMutant, profileOfMutant, sweptMutants } from '../../src/sim/mutants/selection.ts';
import { run } from './run.ts';
import type { SeedOptions } from '../../src/sim/invariants/result.ts';
import { seedOptionsOf } from '../../src/sim/sweep.ts';

/** The search ends after so many seeds. A seed of whole tabs takes several times as long as another. */
const maxSeeds = (algorithm: string): number =>
  ['raft', 'abd', 'coordination'].includes(algorithm) ? 1500 : 300;

const FIRST_SEEDS_FILE = new URL('first-seeds.json', import.meta.url);
/**
 * The seed at which each search starts, if not 1. After a change of the simulator, the search continues with the next seeds.
 * `npm run test:mutants -- --save` stores the seeds that it has found.
 */
const firstSeeds = readFirstSeeds();

function readFirstSeeds(): Map<string, number> {
  try {
    const seeds = parse(
      record(string(), pipe(number(), integer(), minValue(1))),
      JSON.parse(readFileSync(FIRST_SEEDS_FILE, 'utf8')),
    );
    return new Map(Object.entries(seeds));
  } catch (error) {
    const advice = 'Restore any earlier version of it, and run npm run test:mutants -- --save';
    throw new Error(`tests/sim/first-seeds.json cannot be read. ${advice}\n${String(error)}`, {
      cause: error,
    });
  }
}

afterAll(() => {
  if (process.env['SAVE_FIRST_SEEDS'] !== '1') return;
  const saved = sweptMutants(MUTANTS)
    .map(({ name }) => [name, firstSeeds.get(name) ?? 1] as const)
    .filter(([, seed]) => seed > 1);
  writeFileSync(FIRST_SEEDS_FILE, `${JSON.stringify(Object.fromEntries(saved), null, 2)}\n`);
});

const controls = new Map<string, Violation | null>();

/** The violation of a seed without a mutant. Many mutants share a seed. */
async function control(options: SeedOptions): Promise<Violation | null | undefined> {
  const key = `${options.algorithm} ${options.profile} ${options.seed}`;
  if (!controls.has(key)) controls.set(key, (await run({ ...options, mutant: null })).violation);
  return controls.get(key);
}

it.each(sweptMutants(MUTANTS))(
  '$name breaks its invariant, on a seed that passes without it',
  async (mutant) => {
    const { name, breaks: invariant } = mutant;
    const profile = profileOfMutant(mutant);
    const algorithm = algorithmOfMutant(mutant);
    const first = firstSeeds.get(name) ?? 1;
    const others = new Set<string>();
    let seed = first;
    for (let left = maxSeeds(algorithm); left > 0; left -= 1, seed += 1) {
      while (mutant.suits?.(seed) === false) seed += 1;
      const options = seedOptionsOf(seed, { nodes: null, algorithm, profile, mutant });
      const { violation } = await run(options);
      if (violation === null) continue;
      if (violation.invariant !== invariant) {
        others.add(violation.invariant);
        continue;
      }
      expect(await control(options), `${algorithm} seed ${seed} without the mutant`).toBeNull();
      firstSeeds.set(name, seed);
      return;
    }
    expect.fail(
      `No seed from ${first} to ${seed - 1} breaks "${invariant}". They break: ${[...others].join('; ') || 'nothing'}.`,
    );
  },
);
