import { REGRESSION_FACTOR } from './against.ts';
import type { Benchmark } from './benchmark.ts';
import { HEADLINE_BENCHMARKS, HEADLINES, type Headline } from './headlines.ts';
import { short, times, type MeasuredRow, type Results } from './report.ts';

/** A row keeps its machine and the start of its run, because the pages combine several runs. */
export type SavedRow = MeasuredRow & Pick<Results, 'machine' | 'startedAt'>;

const GENERATED = '<!-- `npm run bench -- --pages` writes this page. Edit bench/pages.ts. -->';

const SHORT_METHOD = `## Method

Each figure is a median, from real tabs of Chromium. A write has 100 bytes. A room has three voters, but only one where a member
joins or 100 guests answer. A busy page draws frames of 30 ms. Each baseline is measured in the same run. *Bare replication* only sends the
same bytes to three tabs and stores them, without Raft. Other machines give other figures.

In a checkout, this command repeats the run, in about 40 minutes. \`docs/performance/results.md\` there has many more figures, with their ranges.

\`\`\`sh
npm run bench -- ${HEADLINE_BENCHMARKS.join(' ')}
\`\`\``;

/** In targets.md, the generated tables follow this line. `pagesOf` keeps the text above it. */
export const TARGETS_MARK = '<!-- `npm run bench -- --pages` writes the rest of this page. -->';

const METHOD = `## Method

\`\`\`sh
npm run bench -- commit network                           # runs two benchmarks; --help lists all
npm run bench -- --against main commit network            # compares them with a commit, and fails on a regression
npm run bench -- --compare docs/performance/results.json  # compares this checkout with the figures of this page
npm run bench -- --save commit network                    # writes results.json and its pages
npm run bench -- --pages                                  # writes the pages from results.json
\`\`\`

The benchmarks run in real tabs of an installed Chromium. A figure is the median of its runs, and its row has their number
and range. Some rows have only one run. Figures of different runs or machines are not comparable, and neither are their
ratios. [results.json](results.json) has all numbers.

- A **baseline** is usually what the same tabs, channels and disks do without Raft. The benchmark measures the figure and its
  baseline alternately, in the same browser. The **ratio** is the figure divided by the baseline.
- A [**target**](targets.md) exists only for a figure that users feel. \`--against\` guards the others too: it fails if a figure is worse than
  the commit's by a factor of more than ${REGRESSION_FACTOR}, outside the commit's range, in two measurements. With \`--all\`, it runs every
  benchmark. Of \`commit\` and \`throughput\`, it compares only the library's rows.
- **Bare replication** is a loop without terms, elections or a log. One tab's worker writes a batch to IndexedDB with strict
  durability, and concurrently sends it to the other tabs. They write it and reply. A batch is committed when a majority has
  it. The requests that arrive meanwhile form the next batch.
- A baseline's requests start in that worker. **From the page**, they start and end in the page, as an app's calls do. The page
  sends one list of requests for each task.
- **Library** rows use three hidden tabs of an app that has only the library and draws nothing. \`watch\`, \`lock\`, \`compression\`
  and the network benchmarks use that app too.
- The other benchmarks with tabs use the lab, unless they say otherwise. Its page renders while it is in the **foreground**.
  The measurement starts after it has rendered what it missed in the background. The baseline's page renders nothing.
- **Hidden** tabs are behind an empty page, and so are the tabs of their baseline.`;

/** Returns the Markdown of the users' page, of all results and of the targets, by file name. */
export function pagesOf(
  rows: readonly SavedRow[],
  benchmarks: readonly Benchmark[],
  formerTargetsPage: string,
): Record<string, string> {
  const sections = benchmarks.flatMap((benchmark) =>
    sectionOf(
      benchmark,
      rows.filter((row) => row.benchmark === benchmark.name),
    ),
  );
  const intro = '[The users’ page](README.md) has the figures that matter most to an app.';
  return {
    'README.md': pageOf('Performance', ...summaryOf(rows), SHORT_METHOD),
    'results.md': pageOf('All results', intro, METHOD, ...sections),
    'targets.md': targetsPageOf(rows, formerTargetsPage),
  };
}

function summaryOf(rows: readonly SavedRow[]): string[] {
  const lines = Object.entries(HEADLINES).flatMap(([subject, headlines]) => [
    [`**${subject}**`, '', ''],
    ...headlines.map((headline) => headlineCellsOf(headline, rows)),
  ]);
  const shown = rows.filter(({ benchmark }) => HEADLINE_BENCHMARKS.includes(benchmark));
  const distinct = (field: 'measured' | 'machine'): string =>
    [...new Set(shown.map((row) => row[field]))].sort().join(' and ');
  return [
    tableOf(['', 'measured', 'baseline'], lines),
    `Measured on ${distinct('measured')}, on ${distinct('machine')}.`,
  ];
}

function headlineCellsOf([label, benchmark, figure]: Headline, rows: readonly SavedRow[]): string[] {
  const row = rows.find((each) => each.benchmark === benchmark && each.figure === figure);
  if (row === undefined) return [label, 'not measured', ''];
  const { baseline, unit } = row;
  const comparison = baseline === undefined ? '' : `${short(baseline.value)} ${unit}: ${baseline.what}`;
  return [label, valueOf(row), comparison];
}

function targetsPageOf(rows: readonly SavedRow[], formerPage: string): string {
  const [causes = ''] = formerPage.split(TARGETS_MARK);
  const tableWith = (met: boolean): string =>
    tableOf(
      ['benchmark', 'figure', 'measured', 'ratio to the baseline', 'target'],
      rows.filter((row) => row.met === met).map(targetCellsOf),
    );
  const blocks = [TARGETS_MARK, '## Missed', tableWith(false), '## Met', tableWith(true)];
  return `${causes}${blocks.join('\n\n')}\n`;
}

function targetCellsOf(row: SavedRow): string[] {
  const { benchmark, figure, ratio, target = '' } = row;
  return [`[${benchmark}](results.md#${benchmark})`, figure, valueOf(row), times(ratio), target];
}

function sectionOf({ name, about, note }: Benchmark, rows: readonly SavedRow[]): string[] {
  const start = [`## ${name}`, `${about.charAt(0).toUpperCase()}${about.slice(1)}.`];
  const [first] = rows;
  if (first === undefined)
    return [...start, `No figures are saved. \`npm run bench -- ${name}\` measures them.`];
  const time = first.startedAt === undefined ? '' : ` at ${first.startedAt.slice(11, 16)} UTC`;
  return [
    ...start,
    `Measured on ${first.measured}${time}, on ${first.machine}.`,
    tableOf(['', 'median', 'range', 'runs', 'baseline', 'ratio'], rows.map(cellsOf)),
    ...(note === undefined ? [] : [note]),
  ];
}

function cellsOf(row: SavedRow): string[] {
  const { figure, min, max, runs, baseline, ratio } = row;
  return [
    figure,
    valueOf(row),
    runs === 1 ? '' : `${short(min)} – ${short(max)}`,
    String(runs),
    baseline === undefined ? '' : `${short(baseline.value)} (${baseline.what})`,
    times(ratio),
  ];
}

function valueOf({ value, unit }: SavedRow): string {
  return `${short(value)} ${unit}`;
}

function tableOf(headings: readonly string[], lines: readonly (readonly string[])[]): string {
  return [headings, headings.map(() => '---'), ...lines]
    .map((cells) => `| ${cells.join(' | ')} |`)
    .join('\n');
}

function pageOf(title: string, ...blocks: string[]): string {
  return `${[`# ${title}`, GENERATED, ...blocks].join('\n\n')}\n`;
}
