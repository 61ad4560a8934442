import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { BENCHMARKS } from '../../../../bench/catalog.ts';
import { HEADLINE_BENCHMARKS } from '../../../../bench/headlines.ts';
import { pagesOf, TARGETS_MARK } from '../../../../bench/pages.ts';
import { readSaved } from '../../../../bench/save.ts';

// A release needs these. Between two releases, a change may save one benchmark alone.
describe('the pages in docs/performance', () => {
  const docs = join(import.meta.dirname, '../../../../docs/performance');
  const page = (file: string): string => readFileSync(join(docs, file), 'utf8');

  it('are what `npm run bench -- --pages` writes', async () => {
    const pages = pagesOf(await readSaved(docs), BENCHMARKS, page('targets.md'));
    for (const [file, text] of Object.entries(pages)) expect(page(file)).toBe(text);
  });

  it('have all headlines, from one run', async () => {
    const rows = (await readSaved(docs)).filter(({ benchmark }) => HEADLINE_BENCHMARKS.includes(benchmark));
    expect(new Set(rows.map(({ startedAt }) => startedAt)).size).toBe(1);
    expect(page('README.md')).not.toContain('not measured');
  });

  it('give a cause for each benchmark that misses a target', async () => {
    const [causes = ''] = page('targets.md').split(TARGETS_MARK);
    const missed = (await readSaved(docs))
      .filter(({ met }) => met === false)
      .map(({ benchmark }) => benchmark);
    expect(missed.filter((name) => !causes.includes(`(results.md#${name})`))).toEqual([]);
  });
});
