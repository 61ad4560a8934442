import { describeOperation, lastOf } from '../../harness/workloads/clients.ts';
import { WORKLOADS } from '../../harness/workloads/all.ts';
import { plural } from '../../shared/text/plural.ts';
import { describeAct, describeEnd } from './diagram.ts';
import type { ModuleFailure } from './explain.ts';
import type { SweepReport } from './sweep.ts';
import { quantileOf, sumOf } from './tally.ts';

const MAX_ERRORS = 5;
const FAULT_NOUNS: Readonly<Record<string, readonly [string, string?]>> = {
  cut: ['partition'],
  crash: ['crash', 'crashes'],
  pause: ['pause'],
  noise: ['run with lost, duplicated or late messages', 'runs with lost, duplicated or late messages'],
};

/** The report of a sweep as lines of text. The caller adds how to repeat a failure. */
export function describeSweep(report: SweepReport): string[] {
  const { verdict, reason, seed, failure, traits, tally, realMs } = report;
  const label = verdict === 'failed' ? 'FAILED' : 'NO VERDICT';
  const errors = Object.entries(tally.errors).sort(([, a], [, b]) => b - a);
  const errorLines = section(
    'The module has thrown these errors. They do not fail it, because callers may expect them:',
    errors.slice(0, MAX_ERRORS).map(([text, runs]) => `${text} (${plural(runs, 'run')})`),
  );
  if (failure !== null)
    return [
      ...describeFailure(failure, traits !== null && WORKLOADS[traits.workload].isAvailable),
      ...errorLines,
      '',
      `${label}: ${headlineOf(failure)}`,
    ];
  if (reason !== null) return [...errorLines, `${label}: ${seed === null ? '' : `seed ${seed}: `}${reason}`];
  return [
    ...report.trace,
    ...describeEffort(report),
    ...errorLines,
    '',
    `PASSED: ${plural(tally.totals.seeds, 'seed')} in ${(realMs / 1000).toFixed(1)} s. This is no proof: other seeds may find a bug.`,
  ];
}

export function headlineOf({ seed, property, text }: ModuleFailure): string {
  return `seed ${seed} (${property}): ${text}`;
}

function describeEffort({ traits, tally }: SweepReport): string[] {
  const { totals, latenciesMs, agreementMs } = tally;
  const faults = Object.entries(tally.faults).map(([kind, count]) =>
    plural(count, ...(FAULT_NOUNS[kind] ?? [kind])),
  );
  const spread = (counts: Record<string, number>): string =>
    `median ${quantileOf(counts, 0.5)} ms, 99th percentile ${quantileOf(counts, 0.99)} ms, longest ${quantileOf(counts, 1)} ms`;
  const isEventual = traits !== null && WORKLOADS[traits.workload].isEventual === true;
  return [
    `Workload:   ${traits?.workload} (${traits?.methods.join(', ')})${traits?.hasInvariant === true ? ', and the module’s invariant' : ''}`,
    `Runs:       ${totals.seeds} on ${Object.keys(tally.nodes).join(' or ')} nodes, ${Math.round(totals.virtualMs / 1000)} simulated seconds in all`,
    `Faults:     ${faults.join(', ') || 'none'}`,
    `Operations: ${totals.operations}, of which ${sumOf(tally.methods)} succeeded`,
    `Messages:   ${totals.messages}, or ${(totals.messages / totals.operations).toFixed(1)} per operation`,
    `Latency:    ${spread(latenciesMs)}`,
    ...(isEventual ? [`Agreement:  ${spread(agreementMs)} after the faults and writes had ended`] : []),
  ];
}

function describeFailure(failure: ModuleFailure, isAvailable: boolean): string[] {
  const { script, nodes, operations = [], drawnSteps, atMs } = failure;
  const members = nodes.map(({ name }) => name);
  const steps = script.steps.map(
    (step) => `${String(step.atMs).padStart(6)} ms  ${describeAct(step.act, members)}`,
  );
  const end =
    atMs > script.endMs
      ? [`${String(script.endMs).padStart(6)} ms  ${describeEnd(isAvailable, script.setup)}`]
      : [];
  return [
    ...section(`Messages until ${Math.floor(atMs)} ms (x: lost):`, failure.diagram),
    ...section(
      steps.length === 0
        ? 'The final calls alone cause it:'
        : `The run needs ${steps.length} of its ${drawnSteps} faults and calls:`,
      lastOf([...steps, ...end]),
    ),
    ...section(
      `The nodes at ${Math.floor(atMs)} ms:`,
      nodes
        .filter(({ state, log }) => state !== '' || log.length > 0)
        .flatMap(({ name, state, log }) => [`${name}: ${state}`, ...log.map((line) => `   ${line}`)]),
    ),
    ...section('The operations that show it:', lastOf(operations.map(describeOperation))),
    ...(failure.isRepeatable
      ? []
      : [
          '',
          'A second run of this seed differed, so the diagram may show another run. The module uses time, chance or state that the simulator does not control.',
        ]),
  ];
}

function section(title: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : ['', title, ...lines.map((line) => `  ${line}`)];
}
