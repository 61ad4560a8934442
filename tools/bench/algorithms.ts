import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { DEFAULT_SEEDS, type SweepReport } from '../../src/sim/module/sweep.ts';
import { rowOf, type BenchContext, type Benchmark, type Measured, type Row } from './benchmark.ts';
import { buildPackage, PACKAGED_COMMAND } from './package.ts';

const STARTS = 10;
const QUICK_SEEDS = 20;

interface Swept {
  readonly report: SweepReport;
  /** From the command's start to its end, including shrinking. */
  readonly seconds: number;
}

type Sweep = (name: string, text: string, from?: number) => Promise<Swept>;

export const algorithms: Benchmark = {
  name: 'algorithms',
  about: 'how many wrong modules `tabraft sim --algorithm` catches, and how quickly',
  note: `Each sweep is the packaged command with its default of ${DEFAULT_SEEDS} seeds, on all cores. The modules are in tests/fixtures/algorithms, and their bugs are model-labelled. The fault plan was never tuned on the held-out ones.`,
  isLong: true,
  importsSources: true,
  run: async (context) => {
    await buildPackage();
    const directory = await mkdtemp(join(tmpdir(), 'tabraft-algorithms-'));
    try {
      return await measure(context, (name, text, from = 1) =>
        sweep(context, join(directory, `${name}.js`), text, from),
      );
    } finally {
      await rm(directory, { recursive: true });
    }
  },
};

async function measure({ isQuick }: BenchContext, sweepOf: Sweep): Promise<Row[]> {
  // These read files beside their sources, which the tests' bundle of this command cannot find.
  const { HELD_OUT } = await import('../../tests/fixtures/algorithms/held-out.ts');
  const { CLASSIC, CORRECT, OTHER } = await import('../../tests/fixtures/algorithms/variants.ts');
  const sweepAll = async (modules: Record<string, string>, starts = 1): Promise<Map<string, Swept[]>> => {
    const all = new Map<string, Swept[]>();
    for (const [name, text] of Object.entries(modules)) {
      const swept: Swept[] = [];
      while (swept.length < starts) swept.push(await sweepOf(name, text, 1 + swept.length * DEFAULT_SEEDS));
      all.set(name, swept);
    }
    return all;
  };
  const share = (figure: string, all: Map<string, Swept[]>, verdict: string, limit: number): Measured => {
    const sweeps = [...all.values()].flat();
    const values = [(100 * sweeps.filter(({ report }) => report.verdict === verdict).length) / sweeps.length];
    return {
      figure: `${figure} (${sweeps.length} sweeps)`,
      unit: '%',
      values,
      target: { bound: 'at least', limit, of: 'value' },
    };
  };
  const secondsOf = (sweeps: readonly Swept[] = []): number[] => sweeps.map(({ seconds }) => seconds);
  const correct = await sweepAll(CORRECT);
  const classic = await sweepAll(CLASSIC, isQuick ? 1 : STARTS);
  const figures: Measured[] = [
    share('correct modules pass', correct, 'passed', 100),
    share('classic Raft bugs caught', classic, 'failed', 100),
    share('other bugs caught', await sweepAll(OTHER), 'failed', 90),
    share('held-out bugs caught', await sweepAll(HELD_OUT), 'failed', 90),
    {
      figure: 'until a classic bug is reported',
      unit: 's',
      values: secondsOf([...classic.values()].flat()),
      target: { bound: 'at most', limit: 3, of: 'value' },
    },
    ...Array.from(classic, ([name, sweeps]) => ({
      figure: `until ${name} is reported`,
      unit: 's',
      values: secondsOf(sweeps),
    })),
    {
      figure: 'the default sweep of raft.js',
      unit: 's',
      values: secondsOf(correct.get('raft')),
      target: { bound: 'at most', limit: 30, of: 'value' },
    },
    {
      figure: 'messages of register.js',
      unit: 'messages/s',
      values: (correct.get('register') ?? []).map(
        ({ report, seconds }) => report.tally.totals.messages / seconds,
      ),
      target: { bound: 'at least', limit: 120_000, of: 'value' },
    },
  ];
  return figures.map((measured) => rowOf('algorithms', measured));
}

async function sweep(context: BenchContext, file: string, text: string, from: number): Promise<Swept> {
  context.checkInterrupt();
  await writeFile(file, text);
  const args = [PACKAGED_COMMAND, 'sim', '--algorithm', file, '--from', String(from), '--json'];
  if (context.isQuick) args.push('--seeds', String(QUICK_SEEDS));
  const begun = performance.now();
  // The command's exit code repeats the verdict in its output.
  const json = await new Promise<string>((resolve) => {
    execFile(process.execPath, args, { maxBuffer: 2 ** 26 }, (_, output) => resolve(output));
  });
  const seconds = (performance.now() - begun) / 1000;
  const report = JSON.parse(json) as SweepReport;
  context.tell(
    `${basename(file)}, from ${from}: ${report.verdict} after ${report.tally.totals.seeds} seeds and ${seconds.toFixed(1)} s`,
  );
  return { report, seconds };
}
