import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { version } from '../../../package.json';
import { against, inPairs } from '../../../tools/bench/against.ts';
import { interleave, rowOf, type Row } from '../../../tools/bench/benchmark.ts';
import { BENCHMARKS } from '../../../tools/bench/catalog.ts';
import type { Testbed } from '../../../tools/bench/testbed.ts';
import { comparisonRow, Samples } from '../../../tools/bench/peers/comparison.ts';
import { findMissingPeers, PRODUCTS } from '../../../tools/bench/peers/installation.ts';
import {
  comparisonOf,
  savedResultsOf,
  savedTargetsOf,
  tableOf,
  type Results,
} from '../../../tools/bench/report.ts';
import { readSaved, save } from '../../../tools/bench/save.ts';
import { COMMAND_LIMIT_MS, runCommand, type CommandResult } from '../../e2e/support/command.ts';

const LIMIT = { timeout: COMMAND_LIMIT_MS };

const bench = (...args: string[]): Promise<CommandResult> => runCommand('bench', args);

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'tabraft-results-'));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

// What it measures in tabs is in tests/e2e.
describe('npm run bench', () => {
  it('--help prints the usage', LIMIT, async () => {
    const { status, out } = await bench('--help');
    expect(out).toMatch(
      /^Usage: npm run bench[^]*--compare <file>[^]*commit {2}[^]*size {2}[^]*Exit status:/,
    );
    expect(status).toBe(0);
  });

  it.each<[string[], RegExp]>([
    [['speed'], /There is no benchmark "speed", only commit, /],
    [['--runs', '0'], /--runs .*'0'.*Expected a number of at least 1/],
    [['--duration', '5'], /--duration .*Expected a time such as 500ms/],
    [['--compare', 'nowhere.json'], /--compare .*nowhere.json.* cannot be read/],
    [['--compare', 'package.json'], /--compare .*package.json.* holds no results/],
    [['--quick', '--save'], /--save' cannot be used with .*--quick/],
    [['--results', '--save'], /--results takes only benchmark names/],
    [['--headlines', '--all'], /--all cannot be combined with --headlines/],
    [['--against', 'HEAD', '--save'], /--against .* cannot be used with .*--save/],
    // The last two reasons are for a copy of the sources without git or its history.
    [
      ['--against', 'no-such-commit'],
      /--against(: there is no commit "no-such-commit"| needs git| needs the history)/,
    ],
    [['--verbose'], /--verbose/],
  ])('the command rejects %j and measures nothing', LIMIT, async (args, reason) => {
    const { status, out, err } = await bench(...args);
    expect(err).toMatch(reason);
    expect(out).toBe('');
    expect(status).toBe(2);
  });

  it.each(['--results', '--targets'])(
    '%s prints the saved figures of the named benchmarks',
    LIMIT,
    async (flag) => {
      const { status, out } = await bench(flag, 'peers');
      expect(out).toMatch(/^peers: .* ms .* met$/m);
      expect(out).not.toContain('throughput:');
      expect(status).toBe(0);
    },
  );

  // Two commands, one after the other.
  it('--json prints results, and --compare reads them', { timeout: 2 * COMMAND_LIMIT_MS }, async () => {
    const first = await bench('--quick', '--json', 'check');
    expect(first.status).toBe(0);
    expect(first.err).toMatch(/^check: starting\n/);
    const results = JSON.parse(first.out) as Results;
    expect(results.isQuick).toBe(true);
    expect(results.rows.length).toBeGreaterThan(0);
    for (const row of results.rows)
      expect(row).toMatchObject({ benchmark: 'check', unit: 'µs each', runs: 3, release: version });
    const file = join(directory, 'earlier.json');
    writeFileSync(file, first.out);
    const { status, out } = await bench('--quick', '--compare', file, 'check');
    expect(out).toMatch(/check: one client, one key, only writes: 1,000 operations {2}.* µs each .* ×$/m);
    expect(status).toBe(0);
  });
});

describe('benchmark figures', () => {
  const measured = { figure: 'p50', unit: 'ms', values: [5, 3, 4, 9] };
  const baseline = { what: 'bare', values: [3, 2, 4] };

  it('a figure reports the median, minimum and maximum', () => {
    expect(rowOf('commit', measured)).toEqual({
      benchmark: 'commit',
      figure: 'p50',
      unit: 'ms',
      value: 4.5,
      min: 3,
      max: 9,
      runs: 4,
    });
  });

  it('a figure is judged by its ratio to the baseline or by its absolute value', () => {
    const limit = 1.4;
    expect(rowOf('commit', { ...measured, baseline, target: { bound: 'at most', limit } })).toMatchObject({
      ratio: 1.5,
      target: '≤ 1.4 ×',
      met: false,
    });
    expect(rowOf('commit', { ...measured, baseline, target: { bound: 'at least', limit } }).met).toBe(true);
    expect(
      rowOf('commit', { ...measured, target: { bound: 'at most', limit: 5, of: 'value' } }),
    ).toMatchObject({
      target: '≤ 5 ms',
      met: true,
    });
  });

  it('a ratio is the median of the pairs, rather than the ratio of the medians', () => {
    expect(rowOf('commit', { ...measured, baseline: { ...baseline, values: [2, 4, 3] } }).ratio).toBe(4 / 3);
  });

  it('the baseline is measured before and after each run', async () => {
    const order: string[] = [];
    const measure = async (what: string): Promise<number> => Promise.resolve(order.push(what));
    const counts = await interleave(
      { runs: 2, checkInterrupt: () => undefined },
      () => measure('baseline'),
      () => measure('figure'),
    );
    expect(order).toEqual(['baseline', 'figure', 'baseline', 'figure', 'baseline']);
    expect(counts).toEqual({ baselines: [1, 3, 5], values: [2, 4] });
  });

  it('two builds take turns at running first', async () => {
    let calls = 0;
    const measure = (sign: number) => async (): Promise<number> => Promise.resolve(sign * (calls += 1));
    const pairs = await inPairs({ runs: 3, checkInterrupt: () => undefined }, measure(1), measure(-1));
    expect(pairs.flat()).toEqual([1, -2, 4, -3, 5, -6]);
  });

  it('a comparison shows both figures and their ratio, each with its range', () => {
    const ratios = { value: 1.5, min: 1.25, max: 2, runs: 3 };
    const [headings, line] = comparisonOf(
      [{ ...rowOf('commit', { ...measured, baseline }), ratios }],
      'main',
    );
    expect(headings).toMatch(/this checkout +range +main +range +ratio +range$/);
    expect(line).toMatch(/^commit: p50 +4.5 ms +3 – 9 +3 ms +2 – 4 +1.50 × +1.25 – 2.00$/);
  });

  it('a figure that the earlier results lack is marked as new', () => {
    const before = { machine: 'this', isQuick: false, rows: [] };
    expect(tableOf([rowOf('commit', measured)], before)[1]).toMatch(/commit: p50 {2}4.5 ms .* new$/);
  });
});

describe('--against', () => {
  /** Each list has the runs of one measurement, in the order: commit, checkout, checkout, commit. */
  async function compare(unit: string, ...measurements: number[][]): Promise<Row[]> {
    const endBrowser = (): Promise<void> => Promise.resolve();
    const testbed = { endBrowser, earlier: () => Promise.resolve({ endBrowser }) } as unknown as Testbed;
    const run = (): Promise<Row[]> =>
      Promise.resolve([rowOf('any', { figure: 'one', unit, values: measurements.shift() ?? [] })]);
    const context = { isQuick: false, runs: 1, durationMs: 0, testbed };
    const rows = await against(
      { ...context, tell: () => undefined, checkInterrupt: () => undefined },
      { name: 'any', about: '', run },
      { name: 'main', hash: '' },
    );
    expect(measurements).toEqual([]);
    return rows;
  }

  it.each<[string, boolean, string, number[][]]>([
    ['a longer time in both measurements', true, 'ms', [[10], [13], [13], [10]]],
    ['a lower rate in both measurements', true, 'writes/s', [[13], [10], [10], [13]]],
    ['a count that rises from zero', true, 'terms', [[0], [1], [1], [0]]],
    ['a longer time in only one measurement', false, 'ms', [[10], [13], [10], [10]]],
    ['a small difference', false, 'ms', [[10], [12]]],
    ['a higher rate', false, 'writes/s', [[10], [20]]],
    ['a difference within the baseline’s range', false, 'ms', [[9, 10, 21], [20]]],
  ])('%s is a regression: %s', async (_, isRegression, unit, measurements) => {
    const rows = await compare(unit, ...measurements);
    expect(rows.map((row) => row.isRegression === true)).toEqual([isRegression]);
    expect(comparisonOf(rows, 'main')[1]?.endsWith('regression')).toBe(isRegression);
  });
});

describe('the packages used for comparison', () => {
  it('a missing package or wrong version is reported with the install command', () => {
    const install = (name: string, installed: string): void => {
      const folder = join(directory, 'node_modules', name);
      mkdirSync(folder, { recursive: true });
      writeFileSync(join(folder, 'package.json'), JSON.stringify({ version: installed }));
    };
    writeFileSync(join(directory, 'package.json'), '{"dependencies": {"a": "1.0.0", "b": "2.0.0"}}');
    install('b', '1.0.0');
    expect(findMissingPeers(directory)).toBe(
      'These packages are not installed: a 1.0.0, b 2.0.0. Run: npm ci --prefix tools/bench/peers/products',
    );
    install('a', '1.0.0');
    install('b', '2.0.0');
    expect(findMissingPeers(directory)).toBeNull();
  });

  it('the lock file names no registry', () => {
    expect(readFileSync(join(PRODUCTS, 'package-lock.json'), 'utf8')).not.toContain('"resolved"');
  });
});

describe('saved results', () => {
  const resultsOf = (machine: string, ...rows: Row[]): Results => ({
    machine,
    isQuick: false,
    rows: rows.map((row) => ({ ...row, measured: '2026-11-25', release: '0.2.0' })),
  });
  const row = (benchmark: string, value: number, figure = 'p50'): Row =>
    rowOf(benchmark, {
      figure,
      unit: 'ms',
      values: [value],
      baseline: { what: 'bare', values: [1] },
      target: { bound: 'at most', limit: 2 },
    });
  const PAGE = 'docs/performance/README.md';
  const RESULTS = 'docs/performance/results.json';
  const page = (file: string): string => readFileSync(join(directory, file), 'utf8');

  beforeEach(() => {
    mkdirSync(join(directory, 'docs/performance'), { recursive: true });
    writeFileSync(join(directory, PAGE), 'Intro\n<!-- figures: -->\nstale\n<!-- end of figures -->\nMethod');
    writeFileSync(join(directory, 'README.md'), '<!-- figures: -->\n<!-- end of figures -->');
  });

  it('saving keeps results that were not measured again, along with their machine details', async () => {
    await save(directory, resultsOf('this', row('read', 1), row('lock', 2)), BENCHMARKS);
    await save(directory, resultsOf('another', row('commit', 3), row('read', 4)), BENCHMARKS);
    const saved = await readSaved(directory);
    expect(saved.map(({ benchmark, value, machine }) => `${benchmark} ${value} ${machine}`)).toEqual([
      'commit 3 another',
      'read 4 another',
      'lock 2 this',
    ]);
  });

  it('each results section shows its release, date and machine, or says that it has no results', async () => {
    await save(directory, resultsOf('this', row('lock', 3)), BENCHMARKS);
    const text = savedResultsOf(await readSaved(directory), BENCHMARKS).join('\n');
    expect(text).toContain('Release 0.2.0, measured on 2026-11-25 (this).');
    expect(text).toMatch(/^lock: p50 +3 ms +3 +3 +1 +1 +\(bare\) +3.00 ×/m);
    expect(text).toContain('No saved results. To measure them: npm run bench -- form');
  });

  it('the page shows only headline figures with their baselines, and keeps its prose', async () => {
    await save(directory, resultsOf('another', row('idle', 5)), BENCHMARKS);
    await save(
      directory,
      resultsOf(
        'this',
        row('etcd', 7),
        row('etcd', 3, 'one write: p50, against bare replication'),
        row('read', 8, 'guest'),
      ),
      BENCHMARKS,
    );
    expect(page(PAGE).match(/^.* \| \d.*/gm)).toEqual([
      '| Write latency on the leader | 3 ms | 1 ms (bare) | 3.00 (3.00–3.00) |',
    ]);
    expect(page(PAGE)).toContain('| Read latency on a follower | not measured |');
    expect(page(PAGE).match(/^\w.*/gm)).toEqual([
      'Intro',
      'Release 0.2.0, measured on 2026-11-25 (this).',
      'Method',
    ]);
  });

  it('saving updates the size in the README', async () => {
    const size = rowOf('size', { figure: 'library and worker together', unit: 'KB', values: [207.4] });
    await save(directory, resultsOf('this', size), BENCHMARKS);
    expect(page('README.md')).toContain('The library adds 207 KB gzipped.');
  });

  it('the user-facing page has a column for each compared library and marks each row’s best value', async () => {
    const samples = (product: string, ...values: number[]): Samples<'time'> => {
      const all = new Samples<'time'>(product);
      for (const value of values) all.add('time', value);
      return all;
    };
    const common = { kind: 'time', own: samples('tabraft', 3, 4, 9), limit: 0.6 } as const;
    const slow = samples('Slow', 8);
    const quick = samples('Quick', 2);
    const won = comparisonRow('peers', {
      ...common,
      figure: 'a member’s link, until its data shows',
      peers: [slow],
    });
    const lost = comparisonRow('peers', {
      ...common,
      figure: 'a guest’s link, until its data shows',
      peers: [quick, slow],
    });
    expect([won.met, lost.met]).toEqual([true, false]);
    await save(directory, resultsOf('this', won, lost), BENCHMARKS);
    expect(page(PAGE)).toContain('| tabraft | Slow | Quick |');
    expect(page(PAGE)).toContain('| First visit, member | **4 ms** | 8 ms |  |');
    expect(page(PAGE)).toContain('| First visit, guest | 4 ms | 8 ms | **2 ms** |');
  });

  it('saving does not overwrite an unreadable results file', async () => {
    writeFileSync(join(directory, RESULTS), '{"rows": [');
    await expect(save(directory, resultsOf('this', row('read', 1)), BENCHMARKS)).rejects.toThrow(SyntaxError);
    expect(page(RESULTS)).toBe('{"rows": [');
  });

  it('each target is listed as met or not met, with its release', async () => {
    const untargeted = rowOf('idle', { figure: 'other', unit: 'ms', values: [9] });
    await save(
      directory,
      resultsOf('this', row('idle', 5, 'slow'), row('idle', 1, 'fast'), untargeted),
      BENCHMARKS,
    );
    const [, ...lines] = savedTargetsOf(await readSaved(directory));
    expect(lines.map((line) => line.replace(/ +/g, ' '))).toEqual([
      'idle: fast 1 ms 1.00 × ≤ 2 × 0.2.0 met',
      'idle: slow 5 ms 5.00 × ≤ 2 × 0.2.0 not met',
      '',
      '1 met, 1 not met',
    ]);
  });
});
