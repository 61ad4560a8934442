import { rowOf, type Row } from '../benchmark.ts';
import { rangeOf, times } from '../report.ts';
import type { Timing } from './job.ts';

/** The large size divided by the small one. */
export const SCALE = 8;
/** Noise and sorting can take a linear job above `SCALE`. A quadratic one would reach its square. */
const TARGET = { bound: 'at most', limit: 1.5 * SCALE } as const;

/** One run of a job, with the name of its interface. */
export interface Sample extends Timing {
  readonly through: string;
}

/** Returns each job's growth, and then each job's cost next to its neighbor's, with the highest ratio last. */
export function rowsOf(small: readonly Sample[], large: readonly Sample[]): Row[] {
  const jobs = [...new Map(large.map((sample) => [idOf(sample), sample]))];
  const growth = jobs.map(([id, { size }]) =>
    rowOf('interfaces', {
      figure: id.replace(/\bN\b/, size.toLocaleString('en')),
      unit: 'ms',
      values: runsOf(id, large).map(({ ms }) => ms),
      baseline: { what: `1/${SCALE} of the size`, values: runsOf(id, small).map(({ ms }) => ms) },
      target: TARGET,
    }),
  );
  const costsOf = (id: string): number[] =>
    runsOf(id, large).map(({ ms, size, per }) => ms / (per?.count ?? size));
  const costs = jobs.map(([id, { through, neighbor, per }]) => {
    const other = neighbor.includes(': ') ? neighbor : idOf({ through, name: neighbor });
    const baseline = { what: neighbor, values: costsOf(other) };
    return rowOf('interfaces', { figure: id, unit: per?.unit ?? 'ms each', values: costsOf(id), baseline });
  });
  return [...growth, ...costs.sort((a, b) => (a.ratio ?? 0) - (b.ratio ?? 0))];
}

/** Names the three jobs that cost the most next to their neighbors. Only the rows of growth have a target. */
export function worstOf(rows: readonly Row[]): string[] {
  const worst = rows
    .filter(({ target }) => target === undefined)
    .slice(-3)
    .reverse();
  const lines = worst.map(
    ({ figure, baseline, ratio, ratios }) =>
      `  ${times(ratio)} (${rangeOf(ratios)})  ${figure}, next to ${baseline?.what}`,
  );
  return lines.length === 0 ? [] : ['The three highest costs next to a neighbor:', ...lines];
}

function idOf({ through, name }: Pick<Sample, 'through' | 'name'>): string {
  return `${through}: ${name}`;
}

function runsOf(id: string, samples: readonly Sample[]): Sample[] {
  const runs = samples.filter((sample) => idOf(sample) === id);
  if (runs.length === 0) throw new Error(`There is no job "${id}".`);
  return runs;
}
