import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Benchmark } from './benchmark.ts';
import { withHeadlines, withSummary } from './pages.ts';
import type { Results, SavedRow } from './report.ts';

const RESULTS_FILE = 'docs/performance/results.json';
const PAGES = { 'docs/performance/README.md': withHeadlines, 'README.md': withSummary };

/** Saves the results in the checkout at `root`, and updates its pages. The results of other benchmarks are kept. */
export async function save(root: string, results: Results, benchmarks: readonly Benchmark[]): Promise<void> {
  const { machine, startedAt } = results;
  const measured: SavedRow[] = results.rows.map((row) => ({ machine, startedAt, ...row }));
  const saved = await readSaved(root).catch(ifAbsent([]));
  const rows = benchmarks.flatMap(({ name }) => {
    const isOwn = ({ benchmark }: { benchmark: string }): boolean => benchmark === name;
    return (measured.some(isOwn) ? measured : saved).filter(isOwn);
  });
  await writeFile(join(root, RESULTS_FILE), `${JSON.stringify({ ...results, rows }, null, 2)}\n`);
  await writePages(root);
}

/** Updates the figures in the docs from the saved results. */
export async function writePages(root: string): Promise<void> {
  const rows = await readSaved(root);
  for (const [page, update] of Object.entries(PAGES)) {
    const file = join(root, page);
    await writeFile(file, update(await readFile(file, 'utf8'), rows));
  }
}

export async function readSaved(root: string): Promise<SavedRow[]> {
  const { machine, rows } = JSON.parse(await readFile(join(root, RESULTS_FILE), 'utf8')) as Results;
  // A row that names its own machine keeps it.
  return rows.map((row) => ({ machine, ...row }));
}

function ifAbsent<T>(fallback: T): (error: unknown) => T {
  return (error) => {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return fallback;
    throw error;
  };
}
