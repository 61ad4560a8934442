import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { barsOf } from './bars.ts';
import type { Benchmark } from './benchmark.ts';
import { membersCurve } from './curve.ts';
import type { Results } from './report.ts';
import { pageOf, type SavedRow } from './saved-page.ts';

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
  const { machine, startedAt } = results;
  const all = [
    ...kept,
    ...results.rows.map((row) => ({ machine, ...(startedAt !== undefined && { startedAt }), ...row })),
  ];
  const rows = benchmarks
    .filter(({ recordedIn }) => recordedIn === undefined)
    .flatMap(({ name }) => all.filter(({ benchmark }) => benchmark === name));
  await writeFile(file, `${JSON.stringify({ ...results, rows }, null, 2)}\n`);
  for (const { name, about } of benchmarks) {
    const beside = rows.filter(({ benchmark, baseline }) => benchmark === name && baseline !== undefined);
    if (beside.length > 0)
      await writeFile(join(directory, `${name}.svg`), barsOf(`${name}: ${about}`, beside));
  }
  const members = rows.filter(({ benchmark }) => benchmark === 'members');
  if (members.length > 0) await writeFile(join(directory, 'members-curve.svg'), membersCurve(members));
  await writeFile(join(directory, 'README.md'), pageOf(rows, benchmarks));
}

async function readEarlier(file: string): Promise<SavedRow[]> {
  const text = await readFile(file, 'utf8').catch(() => null); // The first run finds no results.
  if (text === null) return [];
  const { machine, rows } = JSON.parse(text) as Results;
  // A saved row that names its own machine keeps it.
  return rows.map((row) => ({ machine, ...row }));
}
