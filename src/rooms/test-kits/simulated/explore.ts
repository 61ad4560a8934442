import { env } from 'node:process';
import { messageOf } from '../../../core/common/error-text.ts';
import { checkOptions, countOf } from '../conductor/conductor.ts';
import type { Milliseconds } from '../contract/types.ts';
import { runSeed, type SeedRun } from './run-seed.ts';
import { shrink } from './shrink.ts';
import type { Explored, ExploreOptions, Scenario } from './types.ts';

const DEFAULT_SEEDS = 50;
/** The seeds cycle through these one-way latencies, which range from a LAN to an intercontinental link. */
const LATENCIES: readonly Milliseconds[] = [
  [80, 120],
  [2, 20],
  [30, 80],
  [1, 4],
  [10, 50],
];

/**
 * Runs a scenario once for each seed, each time on a new network. The nemesis injects random faults once two tabs are
 * ready, until the scenario ends or calls `heal`. Then the history is verified. Rejects at the first seed that fails,
 * after replays have shown which faults the failure needs.
 *
 * Each fault lasts 1 to 3.5 virtual seconds, so longer scenarios cover more kinds. Call `heal` before you use the
 * `cluster` of a `tab.run` tab outside its app. The call also fails if a scenario exceeds ten virtual minutes, or if no
 * fault had an effect in any seed.
 *
 * The error has the properties `seed`, `keep` and `cause`. Its timeline lists the remaining faults and the last 20
 * calls by start time, where `executor` marks the writes of actions and timers. Leave the other options unchanged when
 * you repeat a failure.
 */
export async function explore(scenario: Scenario, options: ExploreOptions = {}): Promise<Explored> {
  if (typeof scenario !== 'function') throw new TypeError('explore: expected a function');
  checkOptions('explore', options, [
    'seeds',
    'seed',
    'keep',
    'shrink',
    'faults',
    'latencyMs',
    'unevenLatency',
    'uplink',
    'virtualTimers',
  ]);
  const { seeds = DEFAULT_SEEDS, shrink: shrinks = true, ...rest } = withVariable(options);
  const { seed: only, keep } = rest;
  if (typeof shrinks !== 'boolean') throw new TypeError('shrink: expected true or false');
  if (keep !== undefined && (only === undefined || !Array.isArray(keep)))
    throw new TypeError('keep: expected a list of fault numbers, together with seed');
  for (const number of keep ?? []) countOf('keep', number, 1);
  const all =
    only === undefined ? Array.from({ length: countOf('seeds', seeds, 1) }, (_, at) => at + 1) : [only];
  const total = { seeds: all.length, faults: 0, operations: 0 };
  let hasHadEffect = false;
  for (const seed of all) {
    const latencyMs = rest.latencyMs ?? LATENCIES[seed % LATENCIES.length] ?? 0;
    const own = { ...rest, seed, latencyMs };
    const run = await runSeed(scenario, own);
    if (run.failure !== null) {
      const replay = (kept: readonly number[]): Promise<SeedRun> => runSeed(scenario, { ...own, keep: kept });
      throw await errorOf(run, own, shrinks && keep === undefined ? replay : null);
    }
    const missing = rest.keep?.find((number) => !run.numbers.includes(number));
    if (missing !== undefined)
      throw new Error(`keep: seed ${seed} ended without fault ${missing}, so it does not reproduce the run.`);
    total.operations += run.operations;
    total.faults += run.injected.length;
    hasHadEffect ||= run.hasHadEffect;
  }
  if (hasHadEffect || only !== undefined) return total;
  throw new Error(
    `No fault hit anything in ${all.length} seeds. Faults start once two tabs are ready, so the scenario must continue after that.`,
  );
}

/** `TABRAFT_SEED=7:2,5` stands for `{ seed: 7, keep: [2, 5] }`. */
function withVariable(options: ExploreOptions): ExploreOptions {
  const given = env['TABRAFT_SEED'] ?? '';
  if (given === '') return options;
  const [, seed, kept] = /^(\d+)(?::((?:\d+(?:,\d+)*)?))?$/.exec(given) ?? [];
  if (seed === undefined)
    throw new TypeError(
      `TABRAFT_SEED: expected an integer, or one with faults such as 7:2,5, received ${given}`,
    );
  return { ...options, seed: Number(seed), keep: kept?.split(',').filter(Boolean).map(Number) };
}

async function errorOf(
  failed: SeedRun,
  { seed, latencyMs }: { readonly seed: number; readonly latencyMs: Milliseconds },
  replay: ((keep: readonly number[]) => Promise<SeedRun>) | null,
): Promise<Error> {
  const shrunk = replay && (await shrink(failed, replay, (run) => kindOf(run) === kindOf(failed)));
  const { failure, injected, numbers } = shrunk?.smallest ?? failed;
  const count = failed.numbers.length;
  const notes = [
    ...(numbers.length < count ? [`Shrunk from ${count} to ${numbers.length}.`] : []),
    ...(shrunk?.isMinimal === false ? ['Fewer may be enough.'] : []),
    `One-way latency: ${[latencyMs].flat().join(' to ')} ms.`,
  ];
  const lines = [
    `Seed ${seed} fails: ${messageOf(failure?.error)}`,
    `Faults: ${injected.join(', ') || 'none'}. ${notes.join(' ')}`,
    `To repeat it, pass { seed: ${seed}, keep: [${numbers.join(', ')}] } to explore, or set TABRAFT_SEED=${seed}:${numbers.join()}`,
    ...(failure?.timeline ?? []),
  ];
  return Object.assign(new Error(lines.join('\n'), { cause: failure?.error }), { seed, keep: numbers });
}

/** Classifies a failure by its first line, ignoring numbers, so that shrinking stays with the same failure. */
function kindOf({ failure }: SeedRun): string | null {
  return failure && messageOf(failure.error).replace(/\n.*/s, '').replace(/\d+/g, '0');
}
