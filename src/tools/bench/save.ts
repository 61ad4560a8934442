import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { barsOf } from './bars.ts';
import type { Benchmark } from './benchmark.ts';
import { membersCurve } from './curve.ts';
import { short, type MeasuredRow, type Results } from './report.ts';

/** A figure means little without its machine, and the benchmarks of one page may come from several. */
type SavedRow = MeasuredRow & Pick<Results, 'machine'>;

/** Writes the results, the charts and the page that shows them. Earlier results stay if they were not measured again. */
export async function save(
  directory: string,
  results: Results,
  benchmarks: readonly Benchmark[],
): Promise<void> {
  const file = join(directory, 'results.json');
  const kept = (await readEarlier(file)).filter(
    (row) => !results.rows.some(({ benchmark }) => benchmark === row.benchmark),
  );
  const all = [...kept, ...withMachine(results)];
  const rows = benchmarks
    .filter(({ recordedIn }) => recordedIn === undefined)
    .flatMap(({ name }) => all.filter(({ benchmark }) => benchmark === name));
  await writeFile(file, `${JSON.stringify({ ...results, rows }, null, 2)}\n`);
  const sections: string[] = [];
  for (const entry of benchmarks) {
    const { name, about } = entry;
    const own = rows.filter(({ benchmark }) => benchmark === name);
    const beside = own.filter(({ floor }) => floor !== undefined);
    if (beside.length > 0)
      await writeFile(join(directory, `${name}.svg`), barsOf(`${name}: ${about}`, beside));
    sections.push(own.length === 0 ? emptySectionOf(entry) : sectionOf(entry, own));
  }
  const members = rows.filter(({ benchmark }) => benchmark === 'members');
  if (members.length > 0) await writeFile(join(directory, 'members-curve.svg'), membersCurve(members));
  const text = [introduction(), ...sections].join('\n\n');
  await writeFile(join(directory, 'README.md'), `${text}\n`);
}

async function readEarlier(file: string): Promise<SavedRow[]> {
  const text = await readFile(file, 'utf8').catch(() => null); // The first run finds no results.
  return text === null ? [] : withMachine(JSON.parse(text) as Results);
}

/** A saved row keeps the machine that it names. */
function withMachine({ machine, rows }: Results): SavedRow[] {
  return rows.map((row) => ({ machine, ...row }));
}

function introduction(): string {
  return `# What the cluster costs

Written by \`npm run bench -- --save\`, which measures in real tabs of an installed browser. Each section names
its date and machine, and describes the code of that date. Where two sections differ in either, neither their times nor
their ratios are comparable, even for the same load.

Each figure is the median of the runs that its row counts, with the extremes. Some rows have only one run.
Beside most figures is a floor: what the same tabs, channels and
disks do without Raft, measured in turn with it in the same browser. The numbers are in [results.json](results.json).
\`npm run bench -- --compare docs/performance/results.json\` shows what has changed since.

In the pictures the upper bar is the figure, with a line from the least to the most of all runs. The lower bar is its
floor, and a dashed mark the aim. Each pair has its own scale.

- *Bare replication* is a loop without terms, elections or a log. The leading tab's worker writes a batch to IndexedDB,
  strictly, and sends it at once to the others, which write it and answer. A batch is committed once a majority has it.
  Requests that came meanwhile are the next batch.
- The floor's requests are made in that worker. *Asked from the page*, they come from the page and are answered there,
  through a port, as one list for each task.
- The tab that asks is in front, and draws all the while, as a cluster's page does. The measurement begins after it has
  drawn what it missed in the background. The floor has nothing to draw.
- *Hidden* figures are measured behind an empty page, and so are their floors. What is left is what Raft costs.
- The benchmarks \`watch\` and \`lock\` run in three tabs of an app that has only the library and draws nothing.

More about [the core](core.md), [the disk](storage.md), and [which aims are not met, and why](unmet.md).`;
}

function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

function emptySectionOf({ name, about, recordedIn }: Benchmark): string {
  const where =
    recordedIn === undefined
      ? 'No figures are saved'
      : `The figures are in [${recordedIn}](../../${recordedIn})`;
  return `## ${name}\n\n${capitalized(about)}.\n${where}. \`npm run bench -- ${name}\` measures them.`;
}

function sectionOf({ name, about, note }: Benchmark, rows: readonly SavedRow[]): string {
  const [first] = rows;
  const pictures = [
    ...(rows.some(({ floor }) => floor !== undefined)
      ? [`![${name}: each figure beside its floor, as in the table](${name}.svg)`]
      : []),
    ...(name === 'members' ? ['![The same as curves over the number of voters](members-curve.svg)'] : []),
  ];
  return [
    `## ${name}`,
    `${capitalized(about)} (${first?.measured ?? ''}; ${first?.machine ?? ''}).`,
    ...pictures,
    [
      '| | median | from – to | runs | floor | ratio | aim |',
      '| --- | --- | --- | --- | --- | --- | --- |',
      ...rows.map(lineOf),
    ].join('\n'),
    ...(note === undefined ? [] : [note]),
  ].join('\n\n');
}

function lineOf({ figure, unit, value, min, max, runs, floor, ratio, aim, met }: MeasuredRow): string {
  const cells = [
    figure,
    `${short(value)} ${unit}`,
    `${short(min)} – ${short(max)}`,
    String(runs),
    floor === undefined ? '' : `${short(floor.value)} (${floor.what})`,
    ratio === undefined ? '' : `${ratio.toFixed(2)} ×`,
    aim === undefined ? '' : `${aim}: ${met === true ? 'met' : 'not met'}`,
  ];
  return `| ${cells.join(' | ')} |`;
}
