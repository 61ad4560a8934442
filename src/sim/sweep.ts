import { shrinkList } from '../shared/base/shrink.ts';
import { algorithmOfMutant, profileOfMutant, sweptMutants } from './mutants/selection.ts';
import type { Mutant } from './common/mutant.ts';
import { profileOf, type RoomChoice, type SweepProfile } from './common/seed-profiles.ts';
import type { SeedOptions, RunResult } from './invariants/result.ts';
import type { Workloads } from './workloads.ts';

/** Whether to continue. A promise lets the caller return to the event loop, which a run never does. */
type GoOn = boolean | Promise<boolean>;

export interface SweepOptions {
  readonly from: number;
  readonly seeds: number;
  readonly nodes: number | null;
  /** Null: one seed in eight uses `abd`, another uses `coordination`, and the rest use `raft`. */
  readonly algorithm: string | null;
  readonly profile: SweepProfile;
  /** The rooms of whole tabs. Defaults to `own` with a mutant, and otherwise to `drawn`. */
  readonly rooms?: RoomChoice | undefined;
  readonly mutant: Mutant | null;
  readonly keep?: SeedOptions['keep'];
  /** Called after every seed. False ends the sweep. */
  onSeed(done: number, result: RunResult): GoOn;
}

export interface SweepResult {
  readonly seeds: number;
  readonly steps: number;
  readonly virtualMs: number;
  readonly operations: number;
  readonly acknowledged: number;
  readonly elections: number;
  readonly committed: number;
  /** How many clusters lost their quorum permanently. Their liveness was not checked. */
  readonly lost: number;
  readonly faults: Readonly<Record<string, number>>;
  readonly coverage: Readonly<Record<string, number>>;
  /** The first run that violated an invariant. It ends the sweep. */
  readonly failure: RunResult | null;
  /** The expected events that the sweep never produced. If there are any, passing proves little. */
  readonly shortcomings: readonly string[];
}

/** Coverage is checked only in sweeps of at least this many seeds. Shorter sweeps are for reproducing a run. */
const MIN_SEEDS_FOR_COVERAGE = 30;
/** A shorter sweep may miss a rare event by chance, so its shortcomings are only warnings. */
export const MIN_SEEDS_FOR_FULL_COVERAGE = 100;

function roomsOf({ rooms, mutant }: Pick<SweepOptions, 'rooms' | 'mutant'>): RoomChoice {
  return rooms ?? (mutant === null ? 'drawn' : 'own');
}

export async function sweep(workloads: Workloads, options: SweepOptions): Promise<SweepResult> {
  const faults = new Map<string, number>();
  const coverage = new Map<string, number>();
  const total = { seeds: 0, steps: 0, virtualMs: 0, operations: 0, acknowledged: 0 };
  const more = { elections: 0, committed: 0, lost: 0 };
  let failure: RunResult | null = null;
  for (let seed = options.from; seed < options.from + options.seeds; seed += 1) {
    const result = await workloads.run(seedOptionsOf(seed, options));
    total.seeds += 1;
    total.steps += result.steps;
    total.virtualMs += result.virtualMs;
    total.operations += result.operations;
    total.acknowledged += result.acknowledged;
    more.elections += result.elections;
    more.committed += result.committed;
    more.lost += Number(result.isLost);
    addTo(faults, result.faults);
    addTo(coverage, result.coverage);
    if (result.violation !== null) failure = result;
    if (!(await options.onSeed(total.seeds, result)) || failure !== null) break;
  }
  const seen = new Map([...faults, ...coverage]);
  const runs = { ...options, rooms: roomsOf(options) };
  const missing = workloads.mustHappen(runs).filter((what) => !seen.has(what));
  return {
    ...total,
    ...more,
    faults: sorted(faults),
    coverage: sorted(coverage),
    failure,
    shortcomings:
      total.seeds < MIN_SEEDS_FOR_COVERAGE
        ? []
        : shortcomings(total, more.lost, missing, workloads.minOperations(runs)),
  };
}

/** The run that a sweep makes for one of its seeds. */
export function seedOptionsOf(
  seed: number,
  options: Omit<SweepOptions, 'from' | 'seeds' | 'onSeed'>,
): SeedOptions {
  const { nodes, mutant, keep } = options;
  const algorithm = algorithmOf(seed, options.algorithm);
  const profile = profileOf(seed, algorithm, options.profile);
  return { seed, nodes, mutant, keep, algorithm, profile, rooms: roomsOf(options) };
}

export function algorithmOf(seed: number, wanted: string | null): string {
  return wanted ?? (seed % 8 === 0 ? 'abd' : seed % 8 === 2 ? 'coordination' : 'raft');
}

function addTo(counters: Map<string, number>, more: ReadonlyMap<string, number>): void {
  for (const [what, count] of more) counters.set(what, (counters.get(what) ?? 0) + count);
}

function sorted(counters: ReadonlyMap<string, number>): Record<string, number> {
  return Object.fromEntries([...counters].sort(([a], [b]) => a.localeCompare(b)));
}

function shortcomings(
  { seeds, acknowledged }: { readonly seeds: number; readonly acknowledged: number },
  lost: number,
  missing: readonly string[],
  minOperations: number,
): string[] {
  const found = missing.map((what) => `"${what}" never happened`);
  if (acknowledged < minOperations * seeds)
    found.push(`only ${acknowledged} operations were answered in ${seeds} runs`);
  if (lost > seeds / 10) found.push(`${lost} of ${seeds} runs lost their quorum for good`);
  return found;
}

// ── Shrinking ───────────────────────────────────────────────────────────────────────────────────

/** Removes faults from a schedule while the same invariant still breaks. Returns the numbers of the remaining faults. */
export function shrink(
  workloads: Workloads,
  options: Omit<SeedOptions, 'faults' | 'keep' | 'narrate'>,
  invariant: string,
  onTry: (faults: number) => GoOn,
): Promise<readonly number[]> {
  const faults = workloads.faultsOf(options).map((_, at) => at + 1);
  const fails = async (keep: readonly number[]): Promise<boolean> =>
    (await workloads.run({ ...options, keep })).violation?.invariant === invariant;
  return shrinkList(faults, fails, onTry);
}

// ── Mutants ─────────────────────────────────────────────────────────────────────────────────────

export interface MutantResult {
  readonly name: string;
  readonly bug: string;
  /** The invariant that caught the bug most often. Null: the bug survived. */
  readonly caughtBy: string | null;
  /** How many seeds each sweep needed to catch the bug. Sweeps that did not catch it are left out. */
  readonly seedsNeeded: readonly number[];
  readonly median: number | null;
}

export interface MutantOptions {
  /** Sweeps per mutant. Each starts at a different seed and runs at most `maxSeeds`. */
  readonly sweeps: number;
  readonly maxSeeds: number;
  /** The name of a single mutant to run. */
  readonly only?: string;
  /** The profile to run. Defaults to each mutant's own. */
  readonly profile?: SweepProfile | undefined;
  readonly from: number;
  /** Called after every seed. False ends all sweeps, and the result leaves this mutant out. */
  onSeed(mutant: Mutant, sweep: number, done: number): GoOn;
  /** `seeds`: how many the sweep needed. Null: the mutant survived. */
  onSweep(mutant: Mutant, sweep: number, seeds: number | null): void;
}

/** The distance between the first seeds of two sweeps. It is so large that they never overlap. */
const STRIDE = 100_000;

/** Runs each mutant in turn and counts the seeds until it is caught. */
export async function sweepMutants(workloads: Workloads, options: MutantOptions): Promise<MutantResult[]> {
  const results: MutantResult[] = [];
  for (const mutant of sweptMutants(workloads.mutants).filter(
    (m) => options.only === undefined || m.name === options.only,
  )) {
    const seedsNeeded: number[] = [];
    const catchers = new Map<string, number>();
    for (let count = 0; count < options.sweeps; count += 1) {
      const from = options.from + count * STRIDE;
      const algorithm = algorithmOfMutant(mutant);
      const wanted = { from, seeds: options.maxSeeds, nodes: null, algorithm, mutant };
      const last = { goesOn: true };
      const found = await sweep(workloads, {
        ...wanted,
        profile: options.profile ?? profileOfMutant(mutant),
        onSeed: async (done) => (last.goesOn = await options.onSeed(mutant, count, done)),
      });
      if (!last.goesOn) return results;
      const caught = found.failure?.violation?.invariant;
      if (caught !== undefined) {
        seedsNeeded.push(found.seeds);
        catchers.set(caught, (catchers.get(caught) ?? 0) + 1);
      }
      options.onSweep(mutant, count, caught === undefined ? null : found.seeds);
    }
    results.push({ name: mutant.name, bug: mutant.bug, ...summary(seedsNeeded, catchers, options.sweeps) });
  }
  return results;
}

function summary(
  seedsNeeded: readonly number[],
  catchers: ReadonlyMap<string, number>,
  sweeps: number,
): Pick<MutantResult, 'caughtBy' | 'seedsNeeded' | 'median'> {
  const [first] = [...catchers].sort(([, a], [, b]) => b - a);
  const ordered = [...seedsNeeded].sort((a, b) => a - b);
  // A sweep that did not catch the bug ranks after all that did.
  const median = ordered[Math.floor((sweeps - 1) / 2)] ?? null;
  return { caughtBy: first?.[0] ?? null, seedsNeeded, median };
}
