import { shellWord } from '../../shared/text/shell.mjs';
import type { ScheduledFault } from '../../sim/common/fault-kinds.ts';
import { isOfNodes, isOfTabs, keptFaults } from '../../sim/common/schedule.ts';
import type { Violation } from '../../sim/invariants/invariants.ts';
import type { RunResult, SeedOptions } from '../../sim/invariants/result.ts';
import { COORDINATION_INVARIANTS, INVARIANTS, NODE_INVARIANTS } from '../../sim/common/invariant-names.ts';
import { linkOf } from '../../sim/steered/link.ts';
import { shrink } from '../../sim/sweep.ts';
import type { Workloads } from '../../sim/workloads.ts';
import { HOME } from './home/checkout.ts';
import { LAB_URL } from './output.ts';

const LAST_EVENTS = 40;

/** Every field describes the same run: the seed with only the faults in `keep`. */
export interface FailureReport extends Violation {
  readonly seed: number;
  readonly hash: string;
  readonly keep: readonly number[];
  readonly faults: readonly ScheduledFault[];
  readonly lastEvents: readonly string[];
  readonly command: string;
  /** A link that opens the lab at the violation. Null for simulations of whole tabs, which the lab cannot show. */
  readonly link: string | null;
}

/** Reduces the faults of a failing seed, unless `options.keep` has chosen them, and reports the resulting run. */
export async function reportFailure(
  workloads: Workloads,
  options: SeedOptions,
  invariant: string,
  onTry: (faults: number) => Promise<boolean>,
): Promise<FailureReport> {
  const { seed } = options;
  const faults = workloads.faultsOf(options);
  const keep = options.keep ?? (await shrink(workloads, options, invariant, onTry));
  const lastEvents: string[] = [];
  const narrate = (line: string): void => {
    lastEvents.push(line);
    if (lastEvents.length > LAST_EVENTS) lastEvents.shift();
  };
  const result = await workloads.run({ ...options, keep, narrate });
  if (result.violation === null)
    throw new Error(`Seed ${seed} violated "${invariant}", but passed when it was repeated.`);
  return {
    seed,
    ...result.violation,
    hash: result.hash,
    keep,
    faults: keptFaults(faults, keep),
    lastEvents,
    command: commandFor(options, faults.length === 0 ? null : keep),
    link: linkFor(options, keep, result),
  };
}

export function describeFailure(report: FailureReport): string {
  const { seed, keep, faults, command, link } = report;
  const schedule = faults.map((fault, at) => `  ${keep[at]}: ${JSON.stringify(fault)}`);
  return [
    `VIOLATED: ${report.invariant}: ${report.detail}`,
    ...(faults.length === 0 ? [] : ['', `Remaining faults of seed ${seed}:`, ...schedule]),
    '',
    `The last events of seed ${seed}, whose trace hash is ${report.hash}:`,
    ...report.lastEvents.map((line) => `  ${line}`),
    '',
    `To repeat it: ${command}`,
    `To see every event: ${command} --trace`,
    ...(link === null ? [] : [`To see that moment, start the lab and open ${link}`]),
  ].join('\n');
}

export function describeInvariants({ descriptions, mutants }: Workloads): string {
  const groups = {
    'Nodes (raft, abd and coordination)': NODE_INVARIANTS,
    'Locks, sessions and watches (coordination)': COORDINATION_INVARIANTS,
    ...('tabs' in descriptions && { 'Public API (whole-tab workloads)': Object.values(INVARIANTS) }),
  };
  return Object.entries(groups)
    .map(([title, names]) =>
      [`${title}:`, ...names.map((name) => describeInvariant(name, mutants))].join('\n'),
    )
    .join('\n\n');
}

function describeInvariant(invariant: string, all: Workloads['mutants']): string {
  const mutants = all.filter(({ breaks }) => breaks === invariant).map(({ name }) => name);
  return mutants.length === 0 ? `  ${invariant}` : `  ${invariant} (mutants: ${mutants.join(', ')})`;
}

/** `keep` is null if the seed has no fault schedule. */
function commandFor(
  { seed, algorithm, profile = 'lab', rooms = 'drawn', nodes, mutant }: SeedOptions,
  keep: readonly number[] | null,
): string {
  const options = [`--from ${seed} --seeds 1 --algorithm ${algorithm}`];
  options.push(isOfTabs(algorithm) ? `--rooms ${rooms}` : `--profile ${profile}`);
  if (nodes !== null) options.push(`--nodes ${nodes}`);
  if (mutant !== null) options.push(`--mutant ${mutant.name}`);
  if (keep !== null) options.push(`--keep ${shellWord(keep.join() || 'none')}`);
  return HOME.command('sim', options.join(' '));
}

function linkFor(
  { seed, algorithm, profile = 'lab', nodes, mutant }: SeedOptions,
  keep: readonly number[],
  { steps, virtualMs, hash }: RunResult,
): string | null {
  if (!isOfNodes(algorithm)) return null;
  const fragment = linkOf({
    setup: {
      kind: 'seed',
      seed,
      nodes: nodes as 3 | 5 | null,
      algorithm,
      profile,
      mutant: mutant?.name ?? null,
      keep: [...keep],
    },
    steps: [],
    at: [steps, virtualMs],
    hash,
  });
  return LAB_URL + fragment;
}
