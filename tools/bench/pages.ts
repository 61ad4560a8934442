import { baselinesOf } from './benchmark.ts';
import { HEADLINE_BENCHMARKS, HEADLINE_TABLES, summaryOf, type HeadlineTable } from './headlines.ts';
import { originOf, short, type SavedRow } from './report.ts';

const GENERATED = /(?<=<!-- figures:.*-->)[^]*(?=<!-- end of figures -->)/;

/** Replaces the generated tables of the performance page, and keeps the text around them. */
export function withHeadlines(page: string, rows: readonly SavedRow[]): string {
  const origins = rows.filter(({ benchmark }) => HEADLINE_BENCHMARKS.includes(benchmark)).map(originOf);
  const blocks = [...HEADLINE_TABLES.map((table) => markdownOf(table, rows)), ...new Set(origins)];
  return withGenerated(page, blocks.join('\n\n'));
}

/** Replaces the generated list in the project's README. */
export function withSummary(readme: string, rows: readonly SavedRow[]): string {
  const sentences = summaryOf((benchmark, figure) => {
    const row = findRow(rows, benchmark, figure);
    return row === undefined ? '(not measured)' : `${short(row.value)} ${row.unit}`;
  });
  return withGenerated(readme, sentences.map((sentence) => `- ${sentence}`).join('\n'));
}

function withGenerated(page: string, markdown: string): string {
  if (!GENERATED.test(page)) throw new Error('A page lacks the comments that mark its figures.');
  return page.replace(GENERATED, () => `\n\n${markdown}\n\n`);
}

function findRow(rows: readonly SavedRow[], benchmark: string, figure: string): SavedRow | undefined {
  return rows.find((row) => row.benchmark === benchmark && row.figure === figure);
}

function markdownOf({ title, comparesWith, headlines }: HeadlineTable, saved: readonly SavedRow[]): string {
  const lines = headlines.map(([label, benchmark, figure]) => ({
    label,
    row: findRow(saved, benchmark, figure),
  }));
  const baselines = lines.flatMap(({ row }) => (row === undefined ? [] : baselinesOf(row)));
  const columns =
    comparesWith === 'baseline'
      ? ['Baseline', 'Ratio (range)']
      : [...new Set(baselines.map(({ what }) => what))];
  const headings = [title, 'tabraft', ...columns];
  const body = lines.map(({ label, row }) => {
    if (row === undefined) return [label, 'not measured'];
    return [label, ...(comparesWith === 'products' ? productCellsOf(row, columns) : baselineCellsOf(row))];
  });
  return [headings, headings.map(() => '---'), ...body].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

function baselineCellsOf({ value, unit, baseline, ratio, ratios }: SavedRow): string[] {
  const own = `${short(value)} ${unit}`;
  if (baseline === undefined) return [own];
  const range = ratios === undefined ? '' : ` (${ratios.min.toFixed(2)}–${ratios.max.toFixed(2)})`;
  return [own, `${short(baseline.value)} ${unit} (${baseline.what})`, `${ratio?.toFixed(2)}${range}`];
}

/** The lowest figure is the best one, and is printed in bold. */
function productCellsOf(row: SavedRow, products: readonly string[]): string[] {
  const others = products.map((product) => baselinesOf(row).find(({ what }) => what === product)?.value);
  const best = Math.min(row.value, ...others.filter((value) => value !== undefined));
  return [row.value, ...others].map((value) => {
    if (value === undefined) return '';
    const text = `${short(value)} ${row.unit}`;
    return short(value) === short(best) ? `**${text}**` : text;
  });
}
