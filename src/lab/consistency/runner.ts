import type { TestReport } from '../api.ts';
import { operationsOf, type HistoryEvent } from '../../check/history/history.ts';
import { checkOperations, type CheckResult } from '../../check/linearizability.ts';
import { createRandom } from '../../core/common/random.ts';
import type { OpenWrite } from './open-write.ts';
import {
  Cancelled,
  Inconclusive,
  TestFailure,
  TestRun,
  type TestOptions,
  type TestRunDeps,
} from './test-run.ts';
import type { TestName } from './tests/catalog.ts';
import { RUNS } from './tests/runs.ts';

/** The report of a test, and the data behind it. */
export interface TestResult {
  readonly report: TestReport;
  readonly history: readonly HistoryEvent[];
  /** When the history's clock was at zero, in milliseconds since 1970 by the device's clock. */
  readonly historyBegin: number;
  readonly openWrites: readonly OpenWrite[];
  /** Null: there was nothing to judge. */
  readonly check: CheckResult | null;
}

const CHECK_LIMIT_MS = 60_000;

/** Runs one test to its end, heals what it broke, and judges what its clients were told. */
export async function runTest(
  { name, voters }: { readonly name: TestName; readonly voters: number },
  options: TestOptions,
  deps: Omit<TestRunDeps, 'random'>,
): Promise<TestResult> {
  const start = performance.now();
  const steps: string[] = [];
  const run = new TestRun(options, {
    ...deps,
    random: createRandom(options.seed),
    onStep: (text) => {
      steps.push(text);
      deps.onStep(text);
    },
  });
  let error = await failureOf(async () => {
    await run.settle(voters);
    await RUNS[name](run);
  });
  const uncleaned = await failureOf(() => run.cleanUp());
  error ??= uncleaned;
  const check = error instanceof Cancelled || run.history.length === 0 ? null : judge(run.history);
  if (check !== null && check.verdict !== 'linearizable')
    error ??= new (check.verdict === 'unknown' ? Inconclusive : TestFailure)(
      `The history is judged ${check.verdict}.`,
    );
  error ??= run.sideFailure;
  if (check !== null) run.step(`the checker: ${check.operations} operations, ${check.verdict}`);
  const report: TestReport = {
    name,
    algorithm: options.algorithm,
    passed: error === null,
    operations: run.operations,
    durationMs: performance.now() - start,
    steps,
    ...(error === null ? {} : { error: error.message }),
    ...(error instanceof Cancelled ? { cancelled: true } : {}),
    ...(error instanceof Inconclusive && check?.verdict !== 'not linearizable' ? { inconclusive: true } : {}),
    seed: options.seed,
    completed: run.completed,
    verdict: check?.verdict ?? null,
    faults: run.faults,
    figures: run.figures,
  };
  const { history, openWrites } = run;
  return { report, history, historyBegin: performance.timeOrigin, openWrites, check };
}

/** Any error fails a test. An unexpected one also says where it came from. */
async function failureOf(work: () => Promise<void>): Promise<Error | null> {
  try {
    await work();
    return null;
  } catch (error) {
    if (error instanceof TestFailure || error instanceof Cancelled) return error;
    return error instanceof Error ? error : new Error(String(error));
  }
}

function judge(history: readonly HistoryEvent[]): CheckResult {
  const parsed = operationsOf(history);
  if (!parsed.ok) throw new Error(`Event ${parsed.line} of the history: ${parsed.reason}.`);
  return checkOperations(parsed.operations, { timeLimitMs: CHECK_LIMIT_MS, now: () => performance.now() });
}
