import type { Benchmark } from './benchmark.ts';
import { HEADLINES, type Headline } from './headlines.ts';
import { short, type MeasuredRow, type Results } from './report.ts';

/** A row keeps its machine and the start of its run, because a page may combine several runs. */
export type SavedRow = MeasuredRow & Pick<Results, 'machine' | 'startedAt'>;

const METHOD = `## Method

\`\`\`sh
npm run bench -- commit network                           # runs two benchmarks; --help lists all
npm run bench -- --against main                           # this checkout and a commit, in alternating runs
npm run bench -- --compare docs/performance/results.json  # this checkout and the figures of this page
npm run bench -- --save                                   # writes this page, its charts and results.json
\`\`\`

The benchmarks run in real tabs of an installed Chromium. A figure is the median of its runs, and its row has their number
and range. Some rows have only one run. Figures of different runs or machines are not comparable, and neither are their
ratios. Use \`--against\` to find a slowdown.

- A **baseline** is usually what the same tabs, channels and disks do without Raft. The benchmark measures the figure and its
  baseline alternately, in the same browser. The **ratio** is the figure divided by the baseline.
- **Bare replication** is a loop without terms, elections or a log. One tab's worker writes a batch to IndexedDB with strict
  durability, and concurrently sends it to the other tabs. They write it and reply. A batch is committed when a majority has
  it. The requests that arrive meanwhile form the next batch.
- A baseline's requests start in that worker. **From the page**, they start and end in the page, as an app's calls do. The page
  sends one list of requests for each task.
- **Library** rows use three hidden tabs of an app that has only the library and draws nothing. \`watch\`, \`lock\`, \`compression\`
  and the network benchmarks use that app too.
- The other benchmarks with tabs use the lab, unless they say otherwise. Its page renders while it is in the **foreground**.
  The measurement starts after it has rendered what it missed in the background. The baseline's page renders nothing.
- **Hidden** tabs are behind an empty page, and so are the tabs of their baseline.

In a chart, the upper bar is the figure, and its line is the range. The lower bar is the baseline. A dashed mark is the target.
Each pair of bars has its own scale. [results.json](results.json) has all numbers; its fields \`baseline\` and \`target\` are the baseline
and the target.`;

/** Returns the page as Markdown: the headline figures, the method, and a section for each benchmark. */
export function pageOf(rows: readonly SavedRow[], benchmarks: readonly Benchmark[]): string {
  // The page's run is the one that measured its first figure.
  const [main] = rows;
  const sections = benchmarks.map((benchmark) => {
    const own = rows.filter((row) => row.benchmark === benchmark.name);
    return own.length === 0 ? emptySectionOf(benchmark) : sectionOf(benchmark, own, main);
  });
  return `${[summaryOf(rows, main), METHOD, ...sections].join('\n\n')}\n`;
}

function isSameRun(a: SavedRow, b: SavedRow | undefined): boolean {
  return a.machine === b?.machine && timeOf(a) === timeOf(b);
}

function timeOf({ startedAt, measured }: SavedRow): string {
  return startedAt ?? measured;
}

function dateOf({ startedAt, measured }: SavedRow): string {
  return startedAt === undefined ? measured : `${startedAt.slice(0, 10)} at ${startedAt.slice(11, 16)} UTC`;
}

function summaryOf(rows: readonly SavedRow[], main: SavedRow | undefined): string {
  return [
    '# Performance',
    [
      '| three voters | measured | ratio to the baseline | target |',
      '| --- | --- | --- | --- |',
      ...HEADLINES.map((headline) => headlineOf(headline, rows, main)),
    ].join('\n'),
    ...(main === undefined
      ? []
      : [`Measured on ${dateOf(main)}, on ${main.machine}. Figures from another run say so.`]),
    'Other pages explain [the missed targets](unmet.md), [the cost of the core](core.md) and [the cost of storage](storage.md).',
  ].join('\n\n');
}

function headlineOf(
  { label, benchmark, figure }: Headline,
  rows: readonly SavedRow[],
  main: SavedRow | undefined,
): string {
  const row = rows.find((other) => other.benchmark === benchmark && other.figure === figure);
  const link = `[${label}](#${benchmark})`;
  if (row === undefined) return tableLine([link, 'not measured', '', '']);
  return tableLine([
    link,
    `${short(row.value)} ${row.unit}${isSameRun(row, main) ? '' : ' (another run)'}`,
    row.baseline === undefined ? '' : `${ratioOf(row)} ${row.baseline.what}`,
    targetOf(row),
  ]);
}

function emptySectionOf({ name, about, recordedIn }: Benchmark): string {
  const where =
    recordedIn === undefined
      ? 'No figures are saved'
      : `The figures are in [${recordedIn}](../../${recordedIn})`;
  return `## ${name}\n\n${capitalized(about)}.\n${where}. \`npm run bench -- ${name}\` measures them.`;
}

function sectionOf(
  { name, about, note }: Benchmark,
  rows: readonly SavedRow[],
  main: SavedRow | undefined,
): string {
  const [first] = rows;
  const machine = first?.machine === main?.machine ? 'the same machine' : first?.machine;
  return [
    `## ${name}`,
    `${capitalized(about)}.`,
    ...(first === undefined || isSameRun(first, main)
      ? []
      : [`**From another run:** ${dateOf(first)}, on ${machine}. The code may differ.`]),
    ...(rows.some(({ baseline }) => baseline !== undefined)
      ? [`![${name}: each figure beside its baseline, as in the table](${name}.svg)`]
      : []),
    ...(name === 'members' ? ['![The figures as curves over the number of voters](members-curve.svg)'] : []),
    [
      '| | median | range | runs | baseline | ratio | target |',
      '| --- | --- | --- | --- | --- | --- | --- |',
      ...rows.map(lineOf),
    ].join('\n'),
    ...(note === undefined ? [] : [note]),
  ].join('\n\n');
}

function lineOf(row: SavedRow): string {
  const { figure, unit, value, min, max, runs, baseline } = row;
  return tableLine([
    figure,
    `${short(value)} ${unit}`,
    runs === 1 ? '' : `${short(min)} – ${short(max)}`,
    String(runs),
    baseline === undefined ? '' : `${short(baseline.value)} (${baseline.what})`,
    ratioOf(row),
    targetOf(row),
  ]);
}

function ratioOf({ ratio }: SavedRow): string {
  // JSON has null for the ratio to a baseline of zero.
  return ratio !== undefined && Number.isFinite(ratio) ? `${ratio.toFixed(2)} ×` : '';
}

function targetOf({ target, met }: SavedRow): string {
  return target === undefined ? '' : `${target}: ${met === true ? 'met' : 'not met'}`;
}

function tableLine(cells: readonly string[]): string {
  return `| ${cells.join(' | ')} |`;
}

function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
