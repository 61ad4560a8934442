import { cpus, type as systemType } from 'node:os';
import { baselinesOf, type Benchmark, type Row } from './benchmark.ts';
import type { Spread } from './statistics.ts';

export interface MeasuredRow extends Row {
  /** The day of the measurement. */
  readonly measured: string;
  /** The release that the measured code was written for. */
  readonly release: string;
}

/** The format that `--json` prints and `--compare` reads. */
export interface Results {
  readonly machine: string;
  /** When the run started, in ISO format. */
  readonly startedAt?: string | undefined;
  readonly isQuick: boolean;
  readonly rows: readonly MeasuredRow[];
}

/** A row keeps its machine and the start of its run, because the saved results combine several runs. */
export type SavedRow = MeasuredRow & Pick<Results, 'machine' | 'startedAt'>;

/** Describes the kind of machine, without anything that identifies it. */
export function machine(): string {
  return `${cpus().length} cores, ${cpus()[0]?.model ?? 'an unknown CPU'}, ${systemType()}, Node ${process.version}`;
}

const HEADINGS = ['', 'median', 'min', 'max', 'runs', 'baseline', 'ratio', 'range', 'target', ''];

/** `before`: earlier results. Their ratios get a separate column. */
export function tableOf(rows: readonly Row[], before: Results | null): string[] {
  const headings = before === null ? HEADINGS : [...HEADINGS, 'vs. earlier'];
  return aligned([headings, ...rows.map((row) => cellsOf(row, before))]);
}

export function conclusionOf({ name, conclude }: Benchmark, rows: readonly Row[]): string[] {
  const lines = conclude?.(rows.filter(({ benchmark }) => benchmark === name)) ?? [];
  return lines.length === 0 ? [] : ['', ...lines];
}

export function originOf({ release, measured, machine }: SavedRow): string {
  return `Release ${release}, measured on ${measured} (${machine}).`;
}

/** The output of `--results`: the saved table and the method of each benchmark. */
export function savedResultsOf(saved: readonly SavedRow[], benchmarks: readonly Benchmark[]): string[] {
  return benchmarks.flatMap((chosen) => {
    const { name, about, note } = chosen;
    const rows = saved.filter(({ benchmark }) => benchmark === name);
    const figures =
      rows[0] === undefined
        ? [`No saved results. To measure them: npm run bench -- ${name}`]
        : [originOf(rows[0]), '', ...tableOf(rows, null), ...conclusionOf(chosen, rows)];
    return [`${name}: ${about}`, ...figures, '', ...(note === undefined ? [] : [note, ''])];
  });
}

/** The output of `--targets`. Missed targets come last, where a terminal still shows them. */
export function savedTargetsOf(saved: readonly SavedRow[]): string[] {
  const met = saved.filter((row) => row.met === true);
  const missed = saved.filter((row) => row.met === false);
  const lines = [...met, ...missed].map((row) => [
    `${row.benchmark}: ${row.figure}`,
    `${short(row.value)} ${row.unit}`,
    times(row.ratio),
    row.target ?? '',
    row.release,
    row.met ? 'met' : 'not met',
  ]);
  const table = aligned([['', 'median', 'ratio', 'target', 'release', ''], ...lines]);
  return [...table, '', `${met.length} met, ${missed.length} not met`];
}

/** The table of `--against`. Each row's baseline is the figure of the commit. */
export function comparisonOf(rows: readonly Row[], commit: string): string[] {
  const range = ({ min, max }: Spread): string => `${short(min)} – ${short(max)}`;
  const lines = rows.map((row) => {
    const { benchmark, figure, unit, value, baseline, ratio, ratios, isRegression } = row;
    return [
      `${benchmark}: ${figure}`,
      `${short(value)} ${unit}`,
      range(row),
      baseline === undefined ? 'new' : `${short(baseline.value)} ${unit}`,
      baseline === undefined ? '' : range(baseline),
      times(ratios?.value ?? ratio),
      rangeOf(ratios),
      isRegression ? 'regression' : '',
    ];
  });
  return aligned([['', 'this checkout', 'range', commit, 'range', 'ratio', 'range', ''], ...lines]);
}

/** The first line has the headings. */
function aligned(lines: readonly (readonly string[])[]): string[] {
  const [headings = []] = lines;
  const widths = headings.map((_, column) => Math.max(...lines.map((cells) => cells[column]?.length ?? 0)));
  return lines.map((cells) =>
    cells
      .map((cell, column) =>
        column === 0 ? cell.padEnd(widths[0] ?? 0) : cell.padStart(widths[column] ?? 0),
      )
      .join('  ')
      .trimEnd(),
  );
}

function cellsOf(row: Row, before: Results | null): string[] {
  const { benchmark, figure, unit, value, min, max, runs, ratio, ratios, target, met } = row;
  const cells = [
    `${benchmark}: ${figure}`,
    `${short(value)} ${unit}`,
    short(min),
    short(max),
    String(runs),
    baselinesOf(row)
      .map((each) => `${short(each.value)}  (${each.what})`)
      .join(', '),
    times(ratio),
    rangeOf(ratios),
    target ?? '',
    met === undefined ? '' : met ? 'met' : 'not met',
  ];
  if (before === null) return cells;
  const earlier = findSame(before.rows, row);
  return [...cells, earlier === undefined ? 'new' : times(value / earlier.value)];
}

/** Finds the same figure in earlier results. */
export function findSame(earlier: readonly Row[], row: Row): Row | undefined {
  return earlier.find(({ benchmark, figure }) => benchmark === row.benchmark && figure === row.figure);
}

/** Formats a ratio. A baseline of zero has none: the ratio is then infinite, or null in JSON. */
export function times(ratio: number | undefined): string {
  return ratio !== undefined && Number.isFinite(ratio) ? `${ratio.toFixed(2)} ×` : '';
}

/** Formats the range of a ratio. */
export function rangeOf(ratios: Spread | undefined): string {
  if (ratios === undefined || !Number.isFinite(ratios.max)) return '';
  return `${ratios.min.toFixed(2)} – ${ratios.max.toFixed(2)}`;
}

/** Rounds to three digits, because the measurements are less precise than that. */
export function short(value: number): string {
  const digits = value === 0 ? 0 : Math.max(0, 2 - Math.floor(Math.log10(Math.abs(value))));
  return value.toLocaleString('en', { maximumFractionDigits: digits });
}
