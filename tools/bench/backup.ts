import { rowOf, type BenchContext, type Benchmark, type Row } from './benchmark.ts';
import { collectGarbage } from './garbage.ts';
import { tabBytesUnder } from './processes.ts';

const SIZES_MB = [10, 100] as const;
const SIZES_MB_IF_QUICK = [1, 10] as const;
const SAMPLE_MS = 20;

interface Cost {
  readonly ms: number;
  readonly peakMb: number;
}
type Costs = Record<'restore' | 'export', Cost>;

export const backup: Benchmark = {
  name: 'backup',
  about: 'restoring and exporting a backup of 1 KB values, compared with one a tenth of the size',
  isLong: true,
  note: `A ratio of 10 is linear growth. Memory is the peak growth of the anonymous memory of the browser's renderers, sampled every
${SAMPLE_MS} ms. It includes garbage and, for a restore, the new state itself.`,
  run: async (context) => {
    const [smallMb, largeMb] = context.isQuick ? SIZES_MB_IF_QUICK : SIZES_MB;
    const small: Costs[] = [];
    const large: Costs[] = [];
    while (large.length < context.runs) {
      small.push(await measure(context, smallMb));
      large.push(await measure(context, largeMb));
    }
    const rowFor = (step: keyof Costs, of: keyof Cost): Row =>
      rowOf('backup', {
        figure: `${step} of ${largeMb} MB: ${of === 'ms' ? 'time' : 'memory'}`,
        unit: of === 'ms' ? 'ms' : 'MB',
        values: large.map((costs) => costs[step][of]),
        baseline: { what: `${smallMb} MB`, values: small.map((costs) => costs[step][of]) },
      });
    return (['restore', 'export'] as const).flatMap((step) => [rowFor(step, 'ms'), rowFor(step, 'peakMb')]);
  },
};

/** Each measurement gets a browser of its own, which has no memory to reuse. */
async function measure({ testbed, checkInterrupt }: BenchContext, megabytes: number): Promise<Costs> {
  checkInterrupt();
  const browser = await testbed.browser();
  const page = await browser.newPage('about:blank');
  await page.goto(await testbed.urlOf('app'));
  const usedMb = async (): Promise<number> => (await tabBytesUnder(browser.pid)) / 1e6;
  const costOf = async (work: () => Promise<number>): Promise<Cost> => {
    const before = await usedMb();
    const state = { isDone: false };
    let peak = before;
    const sampling = (async (): Promise<void> => {
      for (; !state.isDone; await new Promise((resolve) => setTimeout(resolve, SAMPLE_MS)))
        peak = Math.max(peak, await usedMb());
    })();
    const ms = await work().finally(() => (state.isDone = true));
    await sampling;
    return { ms, peakMb: peak - before };
  };
  await page.evaluate((size) => window.app.makeBackup(size), megabytes);
  const restore = await costOf(() => page.evaluate(() => window.app.restore()));
  await collectGarbage(page);
  const exported = await costOf(() => page.evaluate(() => window.app.export()));
  await page.close();
  await testbed.endBrowser();
  return { restore, export: exported };
}
