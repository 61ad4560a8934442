import { REGRESSION_FACTOR } from './against.ts';
import type { Benchmark } from './benchmark.ts';
import { HEADLINES, type Headline } from './headlines.ts';
import { short, times, type MeasuredRow, type Results } from './report.ts';

/** A row keeps its machine and the start of its run, because the pages combine several runs. */
export type SavedRow = MeasuredRow & Pick<Results, 'machine' | 'startedAt'>;

const GENERATED = '<!-- `npm run bench -- --pages` writes this page. Edit bench/pages.ts. -->';

const SHORT_METHOD = `## Method

The benchmarks run in real tabs of Chromium, on one machine. A write has 100 bytes, unless its row says otherwise. Each figure is
a median. Its baseline is measured in the same run, and is usually what the same tabs, channels and disks do without Raft.
Other machines give other figures and other ratios. In a checkout, \`npm run bench -- NAME\` repeats a benchmark.

[All results](results.md) have the ranges, the dates and the whole method. Other pages explain [the cost of the core](core.md)
and [the cost of storage](storage.md).`;

const METHOD = `## Method

\`\`\`sh
npm run bench -- commit network                           # runs two benchmarks; --help lists all
npm run bench -- --against main commit network            # compares them with a commit, and fails on a regression
npm run bench -- --compare docs/performance/results.json  # compares this checkout with the figures of this page
npm run bench -- --save commit network                    # writes results.json, this page and the short one
npm run bench -- --pages                                  # writes the two pages from results.json
\`\`\`

The benchmarks run in real tabs of an installed Chromium. A figure is the median of its runs, and its row has their number
and range. Some rows have only one run. Figures of different runs or machines are not comparable, and neither are their
ratios. [results.json](results.json) has all numbers.

- A **baseline** is usually what the same tabs, channels and disks do without Raft. The benchmark measures the figure and its
  baseline alternately, in the same browser. The **ratio** is the figure divided by the baseline.
- A **target** exists only for a figure that users feel. \`--against\` guards the others too: it fails if a figure is worse than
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

/** Returns the Markdown of the short page and of the page with all results, by file name. */
export function pagesOf(rows: readonly SavedRow[], benchmarks: readonly Benchmark[]): Record<string, string> {
  const sections = benchmarks.flatMap((benchmark) =>
    sectionOf(
      benchmark,
      rows.filter((row) => row.benchmark === benchmark.name),
    ),
  );
  const intro = '[The short page](README.md) has the figures that matter most to an app.';
  return {
    'README.md': pageOf('Performance', ...summaryOf(rows), SHORT_METHOD),
    'results.md': pageOf('All results', intro, METHOD, ...sections),
  };
}

/** The headlines, and every other missed target. */
function summaryOf(rows: readonly SavedRow[]): string[] {
  const matchesOf = ([, benchmark, figure]: Headline): SavedRow[] =>
    rows.filter(
      (row) =>
        row.benchmark === benchmark &&
        (typeof figure === 'string' ? row.figure === figure : figure.test(row.figure)),
    );
  const lines = Object.entries(HEADLINES).flatMap(([subject, headlines]) => [
    [`**${subject}**`, '', '', ''],
    ...headlines.map((headline) => {
      const [largest] = matchesOf(headline).sort((a, b) => b.value - a.value);
      return summaryCellsOf(headline[0], headline[1], largest);
    }),
  ]);
  const shown = Object.values(HEADLINES).flat().flatMap(matchesOf);
  const misses = rows
    .filter((row) => row.met === false && !shown.includes(row))
    .map((row) => summaryCellsOf(`\`${row.benchmark}\`: ${row.figure}`, row.benchmark, row));
  const distinct = (field: 'measured' | 'machine'): string =>
    [...new Set(rows.map((row) => row[field]))].sort().join(' and ');
  const headings = ['', 'measured', 'ratio to the baseline', 'target'];
  return [
    `A cluster has three voters, unless its row says otherwise. [Missed targets](unmet.md) explains each miss.
Measured on ${distinct('measured')}, on ${distinct('machine')}.`,
    tableOf(headings, [
      ...lines,
      ...(misses.length === 0 ? [] : [['**Other missed targets**', '', '', '']]),
      ...misses,
    ]),
  ];
}

function summaryCellsOf(label: string, benchmark: string, row: SavedRow | undefined): string[] {
  const link = `[${label}](results.md#${benchmark})`;
  if (row === undefined) return [link, 'not measured', '', ''];
  const ratio = row.baseline === undefined ? '' : `${times(row.ratio)} (${row.baseline.what})`;
  return [link, `${short(row.value)} ${row.unit}`, ratio, targetOf(row)];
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
    tableOf(['', 'median', 'range', 'runs', 'baseline', 'ratio', 'target'], rows.map(cellsOf)),
    ...(note === undefined ? [] : [note]),
  ];
}

function cellsOf(row: SavedRow): string[] {
  const { figure, unit, value, min, max, runs, baseline, ratio } = row;
  return [
    figure,
    `${short(value)} ${unit}`,
    runs === 1 ? '' : `${short(min)} – ${short(max)}`,
    String(runs),
    baseline === undefined ? '' : `${short(baseline.value)} (${baseline.what})`,
    times(ratio),
    targetOf(row),
  ];
}

function targetOf({ target, met }: SavedRow): string {
  return target === undefined ? '' : `${target}: ${met === true ? 'met' : '**not met**'}`;
}

function tableOf(headings: readonly string[], lines: readonly (readonly string[])[]): string {
  return [headings, headings.map(() => '---'), ...lines]
    .map((cells) => `| ${cells.join(' | ')} |`)
    .join('\n');
}

function pageOf(title: string, ...blocks: string[]): string {
  return `${[`# ${title}`, GENERATED, ...blocks].join('\n\n')}\n`;
}
