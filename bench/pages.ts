import { REGRESSION_FACTOR } from './against.ts';
import { baselinesOf, type Benchmark } from './benchmark.ts';
import { HEADLINE_BENCHMARKS, HEADLINES, type Headline } from './headlines.ts';
import { peers } from './peers/devices.ts';
import { INSTALL_COMMAND } from './peers/installation.ts';
import { peersLocal } from './peers/one-browser.ts';
import { short, times, type MeasuredRow, type Results } from './report.ts';
import { rest } from './rest.ts';

/** A row keeps its machine and the start of its run, because the pages combine several runs. */
export type SavedRow = MeasuredRow & Pick<Results, 'machine' | 'startedAt'>;

const GENERATED = '<!-- `npm run bench -- --pages` writes this page. Edit bench/pages.ts. -->';

const SHORT_METHOD = `## Method

Each figure is a median, from real tabs of Chromium. A write has 100 bytes. A room has three voters, but only one where a member
joins or 100 guests answer. A busy page draws frames of 30 ms. Each baseline is measured in the same run. *Bare replication* only sends the
same bytes to three tabs and stores them, without Raft. Other machines give other figures.

In a checkout, this command repeats the run, in about 20 minutes. \`docs/performance/results.md\` there has many more figures, with their ranges.

\`\`\`sh
npm run bench -- ${HEADLINE_BENCHMARKS.join(' ')}
\`\`\``;

const PEERS_INTRO = `## Beside other products

The same small app runs on tabraft, and on three products that you could pick instead. They guarantee different things.
If your app needs only what another product guarantees, that product is often quicker.

| | a confirmed write is | concurrent writes | it can write while | you run |
| --- | --- | --- | --- | --- |
| tabraft | on the disks of a majority of the voters | have one order, with transactions and locks | a majority of the voters is connected | a signaling server that cannot read the data; none for one browser |
| Yjs with y-webrtc and y-indexeddb | (Yjs confirms no write) | are merged, so two people can both take the last seat | its own page is open, also offline | a signaling server, and TURN for devices without a direct path |
| a Durable Object | in the server's storage | have one order, with transactions | the server is reachable | your code on a server that has the data |
| Dexie | in this browser's IndexedDB, by default perhaps not yet on disk | have one order, with transactions, in one browser only | its own page is open | nothing |

After a reload, Yjs, a member and a guest with \`cache: true\` first show their own copy, which may be old. tabraft marks it as \`stale\`.
The Durable Object's page keeps no copy, so its first data is current.`;

const PEERS_METHOD = `Less is better, and the best figure of each row is bold. A room has three devices or tabs. Members have direct paths. Guests use the relay, and one member serves them.
The set-up differs from that at the top of the page. A link or a reload includes the loading of the page. A write is a single one, while each tab has a view open.
The other products have no roles, so their first device stands for the leader. The Durable Object runs in a local workerd, without
Cloudflare's replication. In a checkout, these commands repeat the comparison, in about 6 minutes:

\`\`\`sh
${INSTALL_COMMAND}
npm run bench -- ${peers.name} ${peersLocal.name}
npm run bench -- ${rest.name}   # the idle rooms: 40 minutes more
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
    'README.md': pageOf('Performance', ...summaryOf(rows), SHORT_METHOD, ...peersSectionOf(rows)),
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

function peersSectionOf(rows: readonly SavedRow[]): string[] {
  const tables = [peers, peersLocal, rest].flatMap(({ name, about }) => {
    const own = rows.filter(({ benchmark }) => benchmark === name);
    const [first] = own;
    if (first === undefined) return [notSaved(name)];
    const products = [...new Set(own.flatMap(baselinesOf).map(({ what }) => what))];
    return [
      `### ${capitalized(about)}`,
      tableOf(
        ['', 'tabraft', ...products],
        own.map((row) => peerCellsOf(row, products)),
      ),
      `Measured on ${first.measured}, on ${first.machine}.`,
    ];
  });
  return [PEERS_INTRO, PEERS_METHOD, ...tables];
}

function peerCellsOf(row: SavedRow, products: readonly string[]): string[] {
  const others = products.map((product) => baselinesOf(row).find(({ what }) => what === product)?.value);
  const best = Math.min(row.value, ...others.filter((value) => value !== undefined));
  const cells = [row.value, ...others].map((value) => {
    if (value === undefined) return '';
    const text = valueOf({ ...row, value });
    return short(value) === short(best) ? `**${text}**` : text;
  });
  return [capitalized(row.figure), ...cells];
}

function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

function targetsPageOf(rows: readonly SavedRow[], formerPage: string): string {
  const [causes = ''] = formerPage.split(TARGETS_MARK);
  const tableWith = (met: boolean): string =>
    tableOf(
      ['benchmark', 'figure', 'measured', 'ratio to the baseline', 'target', 'release'],
      rows.filter((row) => row.met === met).map(targetCellsOf),
    );
  const blocks = [TARGETS_MARK, '## Missed', tableWith(false), '## Met', tableWith(true)];
  return `${causes}${blocks.join('\n\n')}\n`;
}

function targetCellsOf(row: SavedRow): string[] {
  const { benchmark, figure, ratio, target = '', release = '' } = row;
  return [`[${benchmark}](results.md#${benchmark})`, figure, valueOf(row), times(ratio), target, release];
}

function sectionOf({ name, about, note }: Benchmark, rows: readonly SavedRow[]): string[] {
  const start = [`## ${name}`, `${capitalized(about)}.`];
  const [first] = rows;
  if (first === undefined) return [...start, notSaved(name)];
  const time = first.startedAt === undefined ? '' : ` at ${first.startedAt.slice(11, 16)} UTC`;
  return [
    ...start,
    `Measured on ${first.measured}${time}, on ${first.machine}.`,
    tableOf(['', 'median', 'range', 'runs', 'baseline', 'ratio'], rows.map(cellsOf)),
    ...(note === undefined ? [] : [note]),
  ];
}

function notSaved(name: string): string {
  return `No figures are saved. \`npm run bench -- ${name}\` measures them.`;
}

function cellsOf(row: SavedRow): string[] {
  const { figure, min, max, runs, ratio } = row;
  return [
    figure,
    valueOf(row),
    runs === 1 ? '' : `${short(min)} – ${short(max)}`,
    String(runs),
    baselinesOf(row)
      .map(({ value, what }) => `${short(value)} (${what})`)
      .join(', '),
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
