import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { version } from '../../../package.json';
import { HEADLINE_BENCHMARKS } from '../../../tools/bench/headlines.ts';
import { withHeadlines, withSummary } from '../../../tools/bench/pages.ts';
import { readSaved } from '../../../tools/bench/save.ts';

// A release needs these: run `npm run bench -- --headlines --save` after raising the version.
describe('the performance page', () => {
  const root = join(import.meta.dirname, '../../..');
  const page = readFileSync(join(root, 'docs/performance/README.md'), 'utf8');

  it('has the figures that `npm run bench -- --pages` writes', async () => {
    expect(page).toBe(withHeadlines(page, await readSaved(root)));
  });

  it('agrees with the README', async () => {
    const readme = readFileSync(join(root, 'README.md'), 'utf8');
    expect(readme).toBe(withSummary(readme, await readSaved(root)));
    expect(readme).not.toContain('(not measured)');
  });

  it('has all headline figures, measured with this release on one machine', async () => {
    const rows = (await readSaved(root)).filter(({ benchmark }) => HEADLINE_BENCHMARKS.includes(benchmark));
    expect(new Set(rows.map(({ release }) => release))).toEqual(new Set([version]));
    expect(new Set(rows.map(({ machine }) => machine)).size).toBe(1);
    expect(page).not.toContain('| not measured |');
  });

  it('gives a cause for each benchmark that misses a target', async () => {
    const [, causes = ''] = page.split('## Known costs');
    const missed = (await readSaved(root))
      .filter(({ met }) => met === false)
      .map(({ benchmark }) => benchmark);
    expect(missed.filter((name) => !causes.includes(`\`${name}\``))).toEqual([]);
  });
});
