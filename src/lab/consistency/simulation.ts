import type { TestReport } from '../../harness/engine/report.ts';
import type { TestOptions, TestProgress } from '../../harness/engine/test-run.ts';
import { linkOfFailure } from '../../sim/module/link.ts';
import { describeSweep, headlineOf } from '../../sim/module/report.ts';
import type { Assignment, News } from '../../sim/module/service.ts';
import { DEFAULT_SEEDS, sweepModule } from '../../sim/module/sweep.ts';
import { sumOf } from '../../sim/module/tally.ts';

const MAX_WORKERS = 8;
/** A sweep reports every seed, and the page renders every report. */
const PROGRESS_EVERY_MS = 500;

/** The test `simulation`: the sweep of `tabraft sim`, in this page's workers. `path` is that of the module's bundle. */
export async function simulate(
  path: string,
  { seed: from, progressLimitMs }: TestOptions,
  signal: AbortSignal,
  onProgress: (progress: TestProgress) => void,
): Promise<TestReport> {
  let shown = { fraction: 0, text: 'loading the module' };
  const timer = setInterval(() => onProgress(shown), PROGRESS_EVERY_MS);
  const sweep = await sweepModule({
    path,
    url: new URL(path, document.baseURI).href,
    setup: { nodes: null, latencyMs: null, hasFaults: true, progressLimitMs },
    isTraced: false,
    from,
    seeds: DEFAULT_SEEDS,
    workers: Math.min(navigator.hardwareConcurrency, MAX_WORKERS),
    startWorker,
    onProgress: (text, fraction) => (shown = { fraction, text }),
    signal,
  }).finally(() => clearInterval(timer));
  const { verdict, reason, failure, tally } = sweep;
  const error = failure === null ? reason : headlineOf(failure);
  return {
    name: 'simulation',
    algorithm: 'custom',
    passed: verdict === 'passed',
    ...(error !== null && { error }),
    ...(verdict === 'none' && (signal.aborted ? { cancelled: true } : { inconclusive: true })),
    ...(verdict === 'failed' &&
      failure !== null && {
        violations: [{ property: failure.property, section: null, detail: failure.text }],
      }),
    ...(failure !== null && { link: linkOfFailure(failure, path) }),
    operations: tally.totals.operations,
    completed: sumOf(tally.methods),
    durationMs: sweep.realMs,
    // The last line of a failure's text repeats `error`.
    steps: describeSweep(sweep)
      .slice(0, error === null ? undefined : -1)
      .join('\n')
      .trim()
      .split('\n'),
    seed: sweep.seed ?? from,
    verdict: null,
    faults: tally.faults,
    figures: [],
  };
}

function startWorker(assignment: Assignment, onNews: (news: News) => void): () => void {
  const worker = new Worker(new URL('./sweep-worker.ts', import.meta.url), {
    type: 'module',
    name: 'tabraft-simulation',
  });
  worker.addEventListener('message', ({ data }: MessageEvent<News>) => onNews(data));
  worker.addEventListener('error', ({ message }) =>
    onNews({
      kind: 'unusable',
      reason: `The simulator’s worker failed: ${message || 'it could not be loaded'}.`,
    }),
  );
  worker.postMessage(assignment);
  return () => worker.terminate();
}
