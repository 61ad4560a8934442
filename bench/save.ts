import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Benchmark } from './benchmark.ts';
import { pagesOf, type SavedRow } from './pages.ts';
import type { Results } from './report.ts';

/** Writes the results and their pages. The saved results of other benchmarks stay. */
export async function save(
  directory: string,
  results: Results,
  benchmarks: readonly Benchmark[],
): Promise<void> {
  const { machine, startedAt } = results;
  const measured: SavedRow[] = results.rows.map((row) => ({ machine, startedAt, ...row }));
  const saved = await readSaved(directory).catch(ifAbsent([]));
  const rows = benchmarks.flatMap(({ name }) => {
    const isOwn = ({ benchmark }: { benchmark: string }): boolean => benchmark === name;
    return (measured.some(isOwn) ? measured : saved).filter(isOwn);
  });
  await writeFile(join(directory, 'results.json'), `${JSON.stringify({ ...results, rows }, null, 2)}\n`);
  await writePages(directory, benchmarks);
}

/** Writes the pages from the saved results. */
export async function writePages(directory: string, benchmarks: readonly Benchmark[]): Promise<void> {
  const targetsPage = await readFile(join(directory, 'targets.md'), 'utf8').catch(ifAbsent(''));
  const pages = pagesOf(await readSaved(directory), benchmarks, targetsPage);
  for (const [file, text] of Object.entries(pages)) await writeFile(join(directory, file), text);
}

export async function readSaved(directory: string): Promise<SavedRow[]> {
  const { machine, rows } = JSON.parse(await readFile(join(directory, 'results.json'), 'utf8')) as Results;
  // A row that names its own machine keeps it.
  return rows.map((row) => ({ machine, ...row }));
}

function ifAbsent<T>(fallback: T): (error: unknown) => T {
  return (error) => {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return fallback;
    throw error;
  };
}
