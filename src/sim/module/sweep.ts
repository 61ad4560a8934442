import type { Finding } from '../../harness/workloads/workload.ts';
import type { ModuleFailure } from './explain.ts';
import type { Traits } from './run.ts';
import type { Assignment, News } from './service.ts';
import { addTally, emptyTally, type Tally } from './tally.ts';

export const DEFAULT_SEEDS = 2000;
/** A worker that has been in one event for this many seconds is taken to hang. */
export const HANG_S = 5;

export interface SweepOptions extends Omit<Assignment, 'first' | 'stride' | 'end'> {
  readonly from: number;
  readonly seeds: number;
  readonly workers: number;
  /** Starts a worker that calls `work` (service.ts). Returns a function that ends it. */
  startWorker(assignment: Assignment, onNews: (news: News) => void): () => void;
  /** Returns the place in the module at which a worker hangs, if the platform can tell. */
  locateHang?(assignment: Assignment): Promise<string | null>;
  onProgress(text: string, fraction: number): void;
  readonly signal: AbortSignal;
}

export interface SweepReport {
  readonly verdict: 'passed' | 'failed' | 'none';
  /** Why there is no verdict, or what is wrong with the sweep as a whole. */
  readonly reason: string | null;
  /** The seed that ended the sweep. */
  readonly seed: number | null;
  readonly failure: ModuleFailure | null;
  readonly traits: Traits | null;
  readonly tally: Tally;
  /** Every event of a seed that has passed, if it was traced. */
  readonly trace: readonly string[];
  readonly realMs: number;
}

/** A few seeds can miss a method by chance. */
const MIN_SEEDS_FOR_METHODS = 50;

/**
 * Runs seeds on several workers, and reports the lowest that fails. Results count in the order of their seeds, so the
 * report does not depend on the number of workers or on their speed.
 */
export function sweepModule(options: SweepOptions): Promise<SweepReport> {
  const { from, seeds, path, url, setup, isTraced, signal } = options;
  const stride = Math.min(options.workers, seeds);
  const end = from + seeds;
  const startMs = performance.now();
  const tally = emptyTally();
  let traits: Traits | null = null;
  let trace: readonly string[] = [];
  let seed = from;
  let finding: Finding | null = null;
  let isOver = false;
  return new Promise((resolve) => {
    const finish = (verdict: SweepReport['verdict'], more: Partial<SweepReport> = {}): void => {
      isOver = true;
      clearInterval(watchdog);
      signal.removeEventListener('abort', cancel);
      for (const { stop } of workers) stop();
      const realMs = performance.now() - startMs;
      resolve({ verdict, reason: null, seed: null, failure: null, traits, tally, trace, realMs, ...more });
    };
    const cancel = (): void => finish('none', { reason: 'The sweep was cancelled.' });
    const pass = (): void => {
      const unused = traits?.methods.filter((method) => tally.methods[method] === undefined) ?? [];
      if (unused.length === 0 || seeds < MIN_SEEDS_FOR_METHODS) finish('passed');
      else finish('failed', { reason: `No call of ${unused.join(' or ')} has succeeded in any run.` });
    };
    const take = (news: News): void => {
      if (news.kind === 'loaded') traits = news.traits;
      else if (news.kind === 'unusable' && finding !== null && finding.isUndecided !== true)
        finish('failed', { seed, reason: `${finding.text} It could not be shrunk. ${news.reason}` });
      else if (news.kind === 'unusable')
        finish('none', { reason: news.reason, seed: traits === null ? null : seed });
      else if (news.kind === 'explained')
        finish(news.failure.isUndecided === true ? 'none' : 'failed', { seed, failure: news.failure });
      else if (news.kind !== 'alive') {
        addTally(tally, news.tally);
        if (news.kind === 'failed') {
          finding = news.finding;
          for (const worker of workers) if (worker !== current()) worker.stop();
          options.onProgress(`seed ${seed} fails; shrinking it`, (seed - from) / seeds);
          return;
        }
        trace = news.trace;
        seed += 1;
        if (seed === end) pass();
        else options.onProgress(`${seed - from} of ${seeds} seeds`, (seed - from) / seeds);
      }
    };
    const current = (): (typeof workers)[number] | undefined => workers[(seed - from) % stride];
    const workers = Array.from({ length: stride }, (_, at) => {
      const assignment = { path, url, setup, isTraced, first: from + at, stride, end };
      // A worker's silence counts only once it has started, which can take long on a busy machine.
      const worker = { assignment, inbox: [] as News[], silentS: -Infinity, stop: (): void => undefined };
      worker.stop = options.startWorker(assignment, (news) => {
        worker.silentS = 0;
        worker.inbox.push(news);
        for (let next; !isOver && (next = current()?.inbox.shift()) !== undefined;) take(next);
      });
      return worker;
    });
    // It counts ticks instead of reading a clock, so that a computer's sleep is not taken for a hang.
    const watchdog = setInterval(() => {
      const worker = current();
      if (worker === undefined || (worker.silentS += 1) !== HANG_S + 1) return;
      const reason = `The module has not returned for ${HANG_S} s. It is in an endless loop, or an endless chain of promises.`;
      void Promise.resolve(options.locateHang?.(worker.assignment)).then((place) =>
        take({ kind: 'unusable', reason: typeof place === 'string' ? `${place}: ${reason}` : reason }),
      );
    }, 1000);
    if (signal.aborted) cancel();
    else signal.addEventListener('abort', cancel);
  });
}
