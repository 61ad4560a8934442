import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { InvalidArgumentError, Option } from 'commander';
import { algorithmOfMutant, profileOfMutant, sweptMutants } from '../../sim/mutants/selection.ts';
import type { Mutant } from '../../sim/common/mutant.ts';
import { isOfTabs } from '../../sim/common/schedule.ts';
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
import { duration, integer, oneOf, parse, parseValue } from '../common/flags.ts';
import { print, printError } from '../common/print.mjs';
import { DEFAULT_SEEDS } from '../../sim/module/sweep.ts';
import { PROGRESS_LIMIT_MS } from '../../harness/workloads/workload.ts';
import { simulateModule } from './sim-module.ts';
import { HOME } from './home/checkout.ts';
import { ProgressLine } from './output.ts';
import { exitStatusOf, toolCommand, UsageError } from './usage.ts';
import type { RunResult, SeedOptions } from '../../sim/invariants/result.ts';
import { describeFailure, describeInvariants, reportFailure, type FailureReport } from './sim-report.ts';

const DESCRIPTION = `Runs the production code of a cluster with simulated time, network and disks. Each seed is one run with its own faults. Raft's invariants are checked after every step. See ${HOME.doc('testing/simulator.md')}. With --algorithm FILE, it runs your own module instead. See ${HOME.doc('own-algorithm.md')}.`;

const ABOUT_ROOMS = `

The other workloads always form a room. Rooms:
  drawn         each seed draws the browsers, the keepers and the quorum (default)
  own           each workload forms rooms that suit its faults (default with a mutant)`;

const notesOf = ({ descriptions }: Workloads): string => `Workloads:
${Object.entries(descriptions)
  .map(([name, about]) => `  ${name.padEnd(14)}${about}`)
  .join('\n')}
  both          a mix: of eight seeds, one uses abd, one coordination and the others raft

Profiles, for raft, abd, coordination and both:
  shipped       each seed chooses lab or room (default; a mutant may have its own)
  lab           the lab's options
  room          the options of an app's room; abd seeds use lab, since rooms have no registers${'tabs' in descriptions ? ABOUT_ROOMS : ''}

Exit status: 0 success; 1 an invariant was violated, a mutant survived, or a sweep of ${MIN_SEEDS_FOR_FULL_COVERAGE} seeds or
more had insufficient coverage; 2 bad usage, or no verdict on a module; 130 interrupted. A failure prints the
command that repeats it, and a link to its moment in the lab.`;

const MAX_NODES = 25;
const MUTANT_DEFAULTS = { sweeps: 5, maxSeeds: 3000 };

function commandOf(workloads: Workloads) {
  const hasTabs = 'tabs' in workloads.descriptions;
  return toolCommand('sim', DESCRIPTION, notesOf(workloads))
    .option('--seeds <n>', `the number of runs (default: 100; for a module, ${DEFAULT_SEEDS})`, integer(1))
    .option('--from <n>', 'the first seed', integer(1), 1)
    .option('--keep <list>', 'run one seed with only these of its faults, such as 2,5, or "none"')
    .option(
      '--nodes <n>',
      `the number of voters at the start: 3 or 5, or up to ${MAX_NODES} for a module (default: the seed chooses)${hasTabs ? '; for whole tabs, their limit' : ''}`,
      integer(1, MAX_NODES),
    )
    .option('--algorithm <name|file>', 'one of the workloads below (default: raft), or your module', (text) =>
      readAlgorithm(workloads, text),
    )
    .option('--no-faults', 'for a module: inject no faults, to compare messages and latencies')
    .option(
      '--latency <time>',
      'for a module: the time that every message takes, such as 100ms',
      duration(1, 60_000),
    )
    .option(
      '--progress-limit <seconds>',
      `for a module: the simulated time within which it must answer after the faults (default: ${PROGRESS_LIMIT_MS / 1000})`,
      integer(1, 86_400),
    )
    .option('--profile <name>', 'the protocol options: one of the profiles below', oneOf(SWEEP_PROFILES))
    .addOption(
      new Option('--rooms <name>', 'one of the kinds of room below').choices(ROOM_CHOICES).hideHelp(!hasTabs),
    )
    .option('--mutant <name>', 'run a mutant, which has a deliberate bug; "--mutant list" prints all names')
    .option('--trace', 'run one seed and print everything that happens')
    .option(
      '--record <dir>',
      `run one seed and write what every node records: its events, for ${HOME.command('monitor')}, and the inputs of its cores, for ${HOME.command('replay')}`,
    )
    .addOption(
      new Option('--mutants', 'run each mutant in turn and print how soon it is caught').conflicts([
        'seeds',
        'keep',
        'mutant',
        'rooms',
        'trace',
        'record',
      ]),
    )
    .option(
      '--sweeps <n>',
      `with --mutants: the number of sweeps for each mutant, from different seeds (default: ${MUTANT_DEFAULTS.sweeps})`,
      integer(1),
    )
    .option(
      '--max-seeds <n>',
      `with --mutants: the largest number of seeds in a sweep (default: ${MUTANT_DEFAULTS.maxSeeds})`,
      integer(1),
    )
    .option('--invariants', 'list the invariants, each with the mutants that must violate it')
    .addOption(
      new Option('--json', `print one JSON object instead of text${HOME.aboutJson}`).conflicts([
        'trace',
        'record',
      ]),
    );
}

const interruption = new AbortController();

/** Runs the command, which reads `process.argv` and sets the exit code. */
export async function runSim(workloads: Workloads): Promise<void> {
  process.once('SIGINT', () => interruption.abort());
  process.exitCode = await exitStatusOf('sim', () => main(workloads));
}

interface Settings {
  readonly workloads: Workloads;
  readonly from: number;
  readonly seeds: number;
  readonly nodes: number | null;
  readonly algorithm: string | null;
  readonly profile: SweepProfile;
  readonly rooms: RoomChoice | undefined;
  readonly mutant: Mutant | null;
  readonly keep: readonly number[] | undefined;
  readonly json: boolean;
}

async function main(workloads: Workloads): Promise<number> {
  const command = parse(commandOf(workloads));
  const flags = command.opts();
  const given = (names: readonly string[]): string | undefined =>
    command.options.find(
      (one) => names.includes(one.name()) && command.getOptionValueSource(one.attributeName()) === 'cli',
    )?.long;
  if (typeof flags.algorithm === 'object') {
    const other = given([
      'keep',
      'profile',
      'rooms',
      'mutant',
      'record',
      'mutants',
      'sweeps',
      'max-seeds',
      'invariants',
    ]);
    if (other !== undefined) throw new UsageError(`${other} cannot be used with a module`);
    if (flags.trace && (flags.seeds ?? 1) > 1)
      throw new UsageError('--trace prints one seed, and cannot be used with more');
    // The default action of SIGTERM would leave a hanging worker behind.
    process.once('SIGTERM', () => interruption.abort());
    return simulateModule(flags.algorithm.file, flags, interruption.signal);
  }
  const ofModules = given(['no-faults', 'latency', 'progress-limit']);
  if (ofModules !== undefined) throw new UsageError(`${ofModules} needs your own module: --algorithm FILE`);
  const { nodes = null } = flags;
  if (nodes !== null && nodes !== 3 && nodes !== 5)
    throw new UsageError('--nodes: expected 3 or 5, except for a module');
  const { from, rooms, trace = false, record = null, json = false } = flags;
  if (flags.invariants) return printResult(describeInvariants(workloads));
  if (flags.mutant === 'list')
    return printResult(workloads.mutants.map(({ name, bug }) => `${name.padEnd(25)} ${bug}`).join('\n'));
  if (flags.mutants) {
    const { sweeps = MUTANT_DEFAULTS.sweeps, maxSeeds = MUTANT_DEFAULTS.maxSeeds, profile } = flags;
    return runMutants(workloads, { sweeps, maxSeeds, from, profile }, json);
  }
  if (flags.sweeps !== undefined || flags.maxSeeds !== undefined)
    throw new UsageError('--sweeps and --max-seeds need --mutants');
  const isWatched = trace || record !== null;
  const seeds = flags.seeds ?? (isWatched || flags.keep !== undefined ? 1 : 100);
  if (flags.keep !== undefined && seeds > 1)
    throw new UsageError('--keep names the faults of one seed, and cannot be used with more seeds');
  const mutant = workloads.mutants.find(({ name }) => name === flags.mutant) ?? null;
  if (flags.mutant !== undefined && mutant === null)
    throw new UsageError(
      `--mutant: there is no "${flags.mutant}"; "--mutant list" prints all names, which include those of whole tabs only in a checkout`,
    );
  const workload = flags.algorithm ?? (mutant === null ? 'raft' : algorithmOfMutant(mutant));
  const algorithm = workload === 'both' ? null : workload;
  if (isOfTabs(algorithm) && record !== null)
    throw new UsageError(`--record cannot be used with ${algorithm}: the nodes of apps keep no traces`);
  if (isOfTabs(algorithm) && flags.profile === 'lab')
    throw new UsageError(`--profile lab cannot be used with ${algorithm}: whole tabs always form a room`);
  if (!isOfTabs(algorithm) && rooms !== undefined)
    throw new UsageError('--rooms needs a workload of whole tabs, such as --algorithm tabs');
  const profile = flags.profile ?? defaultProfile(mutant);
  const chosen = { workloads, from, seeds, nodes, algorithm, profile, rooms, mutant };
  const settings = { ...chosen, keep: readKeep(workloads, flags.keep, seedOptionsOf(from, chosen)) };
  return isWatched ? watchSeed(settings, trace, record) : runSweep({ ...settings, json });
}

function readAlgorithm({ descriptions }: Workloads, text: string): string | { file: string } {
  if (text === 'both') return text;
  if (/[./\\]/.test(text)) return { file: text };
  if (Object.hasOwn(descriptions, text)) return text;
  const ofTabs = 'tabs' in descriptions ? '' : ' Workloads of whole tabs need "npm run sim" in a checkout.';
  throw new InvalidArgumentError(
    `Expected ${Object.keys(descriptions).join(', ')}, both, or a file such as raft.js.${ofTabs}`,
  );
}

function defaultProfile(mutant: Mutant | null): SweepProfile {
  return mutant === null ? 'shipped' : profileOfMutant(mutant);
}

function readKeep(
  workloads: Workloads,
  text: string | undefined,
  options: SeedOptions,
): number[] | undefined {
  if (text === undefined) return undefined;
  if (text === 'none') return [];
  const { seed, algorithm } = options;
  const { length } = workloads.faultsOf(options);
  if (length === 0) throw new UsageError(`--keep: seed ${seed} of ${algorithm} has no scheduled faults`);
  const numbers = text.split(',').map((number) => parseValue('--keep', number, integer(1, length)));
  return [...new Set(numbers)].sort((a, b) => a - b);
}

/**
 * Yields to the event loop, and returns false after Ctrl-C. A simulation runs only microtasks, so Node would otherwise
 * never handle SIGINT.
 */
async function mayGoOn(): Promise<boolean> {
  await new Promise(setImmediate);
  return !interruption.signal.aborted;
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
  if (interruption.signal.aborted) return 130;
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
  if (interruption.signal.aborted) return 130;
  return results.every(({ median }) => median !== null) ? 0 : 1;
}

function row({ name, bug, caughtBy, seedsNeeded, median }: MutantResult, sweeps: number): string {
  const caught =
    median === null
      ? `SURVIVED (${seedsNeeded.length} of ${plural(sweeps, 'sweep')})`
      : plural(median, 'seed');
  return `${name.padEnd(26)}${caught.padEnd(14)}${(caughtBy ?? '').padEnd(48)}${bug}`;
}
