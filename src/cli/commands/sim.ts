import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { algorithmOfMutant, profileOfMutant, sweptMutants } from '../../sim/mutants/selection.ts';
import type { Mutant } from '../../sim/common/mutant.ts';
import { ALGORITHMS, drawFaults, isOfTabs, type SimAlgorithm } from '../../sim/common/schedule.ts';
import {
  ROOM_CHOICES,
  SWEEP_PROFILES,
  type RoomChoice,
  type SweepProfile,
} from '../../sim/common/seed-profiles.ts';
import {
  MIN_SEEDS_FOR_FULL_COVERAGE,
  seedOptionsOf,
  sweep,
  sweepMutants,
  type MutantOptions,
  type MutantResult,
  type SweepResult,
} from '../../sim/sweep.ts';
import { SimTraces } from '../../sim/common/traces.ts';
import type { Workloads } from '../../sim/workloads.ts';
import { nameOf } from '../../sim/world/world.ts';
import { plural } from '../../shared/text/plural.ts';
import { print, printError } from '../common/print.mjs';
import { HOME } from './home/checkout.ts';
import { ProgressLine } from './output.ts';
import { exitStatusOf, integerOf, UsageError, usageOf } from './usage.ts';
import type { RunResult, SeedOptions } from '../../sim/invariants/result.ts';
import { describeFailure, describeInvariants, reportFailure, type FailureReport } from './sim-report.ts';

const USAGE = usageOf(
  'sim',
  '[--seeds N] [--from N] [--nodes 3|5] [--algorithm NAME] [--profile NAME] [--mutant NAME] [--json]',
  '[--trace] [--record DIR] [--from N] [--keep LIST] [--nodes 3|5] [--algorithm NAME] [--profile NAME] [--mutant NAME]',
  '--mutants [--sweeps N] [--max-seeds N] [--from N] [--profile NAME] [--json]',
  '--invariants | --mutant list',
);

const ABOUT_ROOMS = `
                  The other workloads always form a room.
  --rooms R       the rooms of those other workloads:
                    drawn         each seed draws the browsers, the keepers and the quorum (default)
                    own           each workload forms rooms that suit its faults (default with a mutant)`;

const helpOf = ({ descriptions }: Workloads): string => `${USAGE}

Runs the production code of a cluster with simulated time, network and disks. Each seed is one run with
its own faults. Raft's invariants are checked after every step. See ${HOME.doc('testing/simulator.md')}.

  --seeds N       the number of runs (default: 100)
  --from N        the first seed (default: 1)
  --keep LIST     run one seed with only these of its faults, such as 2,5, or "none"
  --nodes 3|5     the number of voters at the start (default: the seed chooses); for whole tabs, their limit
  --algorithm A   the workload (default: raft):
${Object.entries(descriptions)
  .map(([name, about]) => `                    ${name.padEnd(14)}${about}`)
  .join('\n')}
                    both          a mix: of eight seeds, one uses abd, one coordination and the others raft
  --profile P     the protocol options of raft, abd, coordination and both:
                    shipped       each seed chooses lab or room (default; a mutant may have its own)
                    lab           the lab's options
                    room          the options of an app's room; abd seeds use lab, since rooms have no registers${'tabs' in descriptions ? ABOUT_ROOMS : ''}
  --mutant NAME   run a mutant, which has a deliberate bug; "--mutant list" prints all names
  --trace         run one seed and print everything that happens
  --record DIR    run one seed and write what every node records: its events, for ${HOME.command('monitor')}, and
                  the inputs of its cores, for ${HOME.command('replay')}
  --mutants       run each mutant in turn and print how soon it is caught
  --sweeps N      with --mutants: the number of sweeps for each mutant, from different seeds (default: 5)
  --max-seeds N   with --mutants: the largest number of seeds in a sweep (default: 3000)
  --invariants    list the invariants, each with the mutants that must violate it
  --json          print one JSON object instead of text${HOME.aboutJson}
  --help          print this text

Exit status: 0 success; 1 an invariant was violated, a mutant survived, or a sweep of ${MIN_SEEDS_FOR_FULL_COVERAGE} seeds or
more had insufficient coverage; 2 bad usage; 130 interrupted. A failure prints the command that repeats it, and a
link to its moment in the lab.`;

let isInterrupted = false;

/** Runs the command, which reads `process.argv` and sets the exit code. */
export async function runSim(workloads: Workloads): Promise<void> {
  process.once('SIGINT', () => {
    isInterrupted = true;
  });
  process.exitCode = await exitStatusOf('sim', () => main(workloads));
}

interface Settings {
  readonly workloads: Workloads;
  readonly from: number;
  readonly seeds: number;
  readonly nodes: number | null;
  readonly algorithm: SimAlgorithm | null;
  readonly profile: SweepProfile;
  readonly rooms: RoomChoice | undefined;
  readonly mutant: Mutant | null;
  readonly keep: readonly number[] | undefined;
  readonly json: boolean;
}

async function main(workloads: Workloads): Promise<number> {
  const text = { type: 'string' } as const;
  const flag = { type: 'boolean', default: false } as const;
  const { values } = parseArgs({
    options: {
      seeds: text,
      from: text,
      keep: text,
      nodes: text,
      algorithm: text,
      profile: text,
      rooms: text,
      mutant: text,
      record: text,
      sweeps: text,
      'max-seeds': text,
      mutants: flag,
      invariants: flag,
      trace: flag,
      json: flag,
      help: { ...flag, short: 'h' },
    },
  });
  if (values.help) return printResult(helpOf(workloads));
  if (values.invariants) return printResult(describeInvariants(workloads));
  if (values.mutant === 'list')
    return printResult(workloads.mutants.map(({ name, bug }) => `${name.padEnd(25)} ${bug}`).join('\n'));
  if (!values.mutants && (values.sweeps !== undefined || values['max-seeds'] !== undefined))
    throw new UsageError('--sweeps and --max-seeds need --mutants');
  if (
    values.mutants &&
    (values.trace ||
      [values.record, values.seeds, values.mutant, values.rooms].some((value) => value !== undefined))
  )
    throw new UsageError('--mutants cannot be used with --seeds, --mutant, --rooms, --trace or --record');
  if (values.keep !== undefined && (values.mutants || (values.seeds ?? '1') !== '1'))
    throw new UsageError(
      '--keep names the faults of one seed, and cannot be used with more seeds or --mutants',
    );
  const isWatched = values.trace || values.record !== undefined;
  if (isWatched && values.json)
    throw new UsageError('--trace and --record print text and cannot be used with --json');
  const from = integerOf('--from', values.from ?? '1', 1);
  if (values.mutants) {
    const sweeps = integerOf('--sweeps', values.sweeps ?? '5', 1);
    const maxSeeds = integerOf('--max-seeds', values['max-seeds'] ?? '3000', 1);
    return runMutants(
      workloads,
      { sweeps, maxSeeds, from, profile: readProfile(values.profile, null) },
      values.json,
    );
  }
  const mutant = workloads.mutants.find(({ name }) => name === values.mutant) ?? null;
  if (values.mutant !== undefined && mutant === null)
    throw new UsageError(`--mutant: there is no "${values.mutant}"; "--mutant list" prints all names`);
  if (values.nodes !== undefined && values.nodes !== '3' && values.nodes !== '5')
    throw new UsageError(`--nodes: expected 3 or 5, received "${values.nodes}"`);
  const nodes = values.nodes === undefined ? null : Number(values.nodes);
  const algorithm = readAlgorithm(workloads, values.algorithm, mutant);
  if (isOfTabs(algorithm) && values.record !== undefined)
    throw new UsageError(`--record cannot be used with ${algorithm}: the nodes of apps keep no traces`);
  const seeds = integerOf(
    '--seeds',
    values.seeds ?? (isWatched || values.keep !== undefined ? '1' : '100'),
    1,
  );
  const profile = readProfile(values.profile, algorithm) ?? defaultProfile(mutant);
  const rooms = readRooms(values.rooms, algorithm);
  const chosen = { workloads, from, seeds, nodes, algorithm, profile, rooms, mutant };
  const settings = { ...chosen, keep: readKeep(values.keep, seedOptionsOf(from, chosen)) };
  if (!isWatched) return runSweep({ ...settings, json: values.json });
  return watchSeed(settings, values.trace, values.record ?? null);
}

/** Parses `--algorithm`. Returns null for `both`. With a mutant, the default is the algorithm that it modifies. */
function readAlgorithm(
  { descriptions }: Workloads,
  text: string | undefined,
  mutant: Mutant | null,
): SimAlgorithm | null {
  if (text === undefined) return mutant === null ? 'raft' : algorithmOfMutant(mutant);
  if (text === 'both') return null;
  const algorithm = ALGORITHMS.find((name) => name === text);
  if (algorithm === undefined)
    throw new UsageError(
      `--algorithm: expected ${Object.keys(descriptions).join(', ')} or both, received "${text}"`,
    );
  if (algorithm in descriptions) return algorithm;
  throw new UsageError(
    `--algorithm ${algorithm} tests tabraft itself, and needs "npm run sim" in a checkout of tabraft`,
  );
}

function readProfile(text: string | undefined, algorithm: SimAlgorithm | null): SweepProfile | undefined {
  if (text === undefined) return undefined;
  const profile = SWEEP_PROFILES.find((name) => name === text);
  if (profile === undefined)
    throw new UsageError(`--profile: expected one of ${SWEEP_PROFILES.join(', ')}, received "${text}"`);
  if (isOfTabs(algorithm) && profile === 'lab')
    throw new UsageError(
      `--profile ${profile} cannot be used with ${algorithm}: whole tabs always form a room`,
    );
  return profile;
}

function readRooms(text: string | undefined, algorithm: SimAlgorithm | null): RoomChoice | undefined {
  if (text === undefined) return undefined;
  const rooms = ROOM_CHOICES.find((name) => name === text);
  if (rooms === undefined) throw new UsageError(`--rooms: expected drawn or own, received "${text}"`);
  if (!isOfTabs(algorithm))
    throw new UsageError('--rooms needs a workload of whole tabs, such as --algorithm tabs');
  return rooms;
}

function defaultProfile(mutant: Mutant | null): SweepProfile {
  return mutant === null ? 'shipped' : profileOfMutant(mutant);
}

function readKeep(text: string | undefined, { seed, algorithm, profile }: SeedOptions): number[] | undefined {
  if (text === undefined) return undefined;
  if (text === 'none') return [];
  const { length } = drawFaults(seed, algorithm, profile);
  if (length === 0) throw new UsageError(`--keep: seed ${seed} of ${algorithm} has no scheduled faults`);
  const numbers = text.split(',').map((number) => integerOf('--keep', number, 1, length));
  return [...new Set(numbers)].sort((a, b) => a - b);
}

/**
 * Yields to the event loop, and returns false after Ctrl-C. A simulation runs only microtasks, so Node would otherwise
 * never handle SIGINT.
 */
async function mayGoOn(): Promise<boolean> {
  await new Promise(setImmediate);
  return !isInterrupted;
}

function printResult(text: string): number {
  print(text);
  return 0;
}

// ── A sweep ─────────────────────────────────────────────────────────────────────────────────────

async function runSweep({ json, ...settings }: Settings): Promise<number> {
  const began = performance.now();
  const progress = new ProgressLine();
  const result = await sweep(settings.workloads, {
    ...settings,
    onSeed: (done) => {
      progress.show(`${done} of ${settings.seeds} seeds`);
      return mayGoOn();
    },
  });
  const realMs = performance.now() - began;
  const failure = result.failure === null ? null : await explain(settings, result.failure, progress);
  progress.clear();
  if (json) printJson(result, realMs, failure);
  else printSweep(result, realMs, failure);
  if (isInterrupted) return 130;
  return result.failure !== null || coveredTooLittle(result) ? 1 : 0;
}

function coveredTooLittle({ seeds, shortcomings }: SweepResult): boolean {
  return shortcomings.length > 0 && seeds >= MIN_SEEDS_FOR_FULL_COVERAGE;
}

function explain(
  settings: Omit<Settings, 'json'>,
  failed: RunResult,
  progress: ProgressLine,
): Promise<FailureReport> {
  const { seed, violation } = failed;
  return reportFailure(
    settings.workloads,
    seedOptionsOf(seed, settings),
    violation?.invariant ?? '',
    (left) => {
      progress.show(`seed ${seed} failed; shrinking, ${plural(left, 'fault')} left`);
      return mayGoOn();
    },
  );
}

function printSweep(result: SweepResult, realMs: number, failure: FailureReport | null): void {
  const virtualS = result.virtualMs / 1000;
  const ratio = Math.round(virtualS / (realMs / 1000));
  print(`${plural(result.seeds, 'seed')}, ${plural(result.steps, 'step')}`);
  print(
    `${Math.round(virtualS)} s of virtual time in ${(realMs / 1000).toFixed(1)} s (${ratio} times real time)`,
  );
  print(
    `${plural(result.operations, 'operation')}, ${result.acknowledged} acknowledged, ${plural(result.committed, 'entry', 'entries')} committed, ${plural(result.elections, 'election')}`,
  );
  if (result.lost > 0) print(`${plural(result.lost, 'cluster')} permanently lost quorum`);
  print(`faults: ${counts(result.faults)}`);
  print(`coverage: ${counts(result.coverage)}`);
  const label = coveredTooLittle(result) ? 'INSUFFICIENT COVERAGE' : 'warning (short sweep)';
  for (const shortcoming of result.shortcomings) print(`${label}: ${shortcoming}`);
  if (failure !== null) print(`\n${describeFailure(failure)}`);
}

function counts(counters: Readonly<Record<string, number>>): string {
  return (
    Object.entries(counters)
      .map(([what, count]) => `${what} ${count}`)
      .join(', ') || 'none'
  );
}

function printJson(result: SweepResult, realMs: number, failure: FailureReport | null): void {
  const ratio = result.virtualMs / realMs;
  print(JSON.stringify({ ...result, failure: undefined, realMs, ratio, violation: failure }));
}

/** Runs one seed and prints or records it, whether it fails or not. */
async function watchSeed(
  settings: Omit<Settings, 'json'>,
  isTold: boolean,
  directory: string | null,
): Promise<number> {
  const traces = directory === null ? null : new SimTraces(nameOf);
  const { violation, hash } = await settings.workloads.run({
    ...seedOptionsOf(settings.from, settings),
    ...(isTold && { narrate: (line) => print(line) }),
    ...(traces !== null && { traces }),
  });
  if (traces !== null && directory !== null) writeFiles(directory, traces.files());
  print(violation === null ? `no violations, trace ${hash}` : `${violation.invariant}: ${violation.detail}`);
  return violation === null ? 0 : 1;
}

function writeFiles(
  directory: string,
  files: readonly { readonly name: string; readonly text: string }[],
): void {
  mkdirSync(directory, { recursive: true });
  for (const { name, text } of files) writeFileSync(join(directory, name), text);
  print(`${files.length} files written to ${directory}`);
}

// ── Mutants ─────────────────────────────────────────────────────────────────────────────────────

async function runMutants(
  workloads: Workloads,
  options: Omit<MutantOptions, 'onSeed' | 'onSweep'>,
  json: boolean,
): Promise<number> {
  const { sweeps, maxSeeds } = options;
  const progress = new ProgressLine();
  const swept = sweptMutants(workloads.mutants);
  const placeOf = (mutant: Mutant, count: number): string =>
    `${mutant.name} (${swept.indexOf(mutant) + 1} of ${swept.length}), sweep ${count + 1} of ${sweeps}`;
  const results = await sweepMutants(workloads, {
    ...options,
    onSeed: (mutant, count, done) => {
      progress.show(`${placeOf(mutant, count)}: ${done} of at most ${maxSeeds} seeds`);
      return mayGoOn();
    },
    onSweep: (mutant, count, seeds) => {
      const outcome =
        seeds === null ? `survived ${plural(maxSeeds, 'seed')}` : `caught after ${plural(seeds, 'seed')}`;
      progress.clear();
      printError(`${placeOf(mutant, count)}: ${outcome}`);
    },
  });
  progress.clear();
  if (json) print(JSON.stringify(results));
  else for (const result of results) print(row(result, sweeps));
  if (isInterrupted) return 130;
  return results.every(({ median }) => median !== null) ? 0 : 1;
}

function row({ name, bug, caughtBy, seedsNeeded, median }: MutantResult, sweeps: number): string {
  const caught =
    median === null
      ? `SURVIVED (${seedsNeeded.length} of ${plural(sweeps, 'sweep')})`
      : plural(median, 'seed');
  return `${name.padEnd(26)}${caught.padEnd(14)}${(caughtBy ?? '').padEnd(48)}${bug}`;
}
