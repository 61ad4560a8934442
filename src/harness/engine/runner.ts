import { hasLog, isBuiltIn } from '../cluster/algorithms.ts';
import type { TestObstacle, TestReport } from './report.ts';
import { operationsOf, type HistoryEvent } from '../../instruments/check/history/history.ts';
import { checkOperations, type CheckResult } from '../../instruments/check/linearizability.ts';
import { describeWrongPart } from '../../instruments/check/wrong-part.ts';
import { createRandom } from '../../core/common/random.ts';
import type { RunChart } from './run-chart.ts';
import { plural } from '../../shared/text/plural.ts';
import { describeObstacles } from './obstacles.ts';
import type { OpenWrite } from './open-write.ts';
import { Cancelled, Inconclusive } from '../cluster/script-driver.ts';
import {
  Overdue,
  PropertyViolated,
  TestFailure,
  TestRun,
  type TestOptions,
  type TestRunDeps,
} from './test-run.ts';
import { whyUnfit, type ClusterTestName } from './catalog.ts';
import { untilModuleRuns, watchModule, type ModuleReview } from './module-watch.ts';
import { sleep, systemClock } from '../../shared/base/clock.ts';
import { WatchedPort } from './watched-port.ts';
import {
  duplicatedReplies,
  competingCandidates,
  staleCandidate,
  deposedLeader,
  newLeader,
  conflictingTails,
  figure8,
} from './scenarios/scenarios.ts';
import { concurrentWrites, partialWrite } from './scenarios/quorums.ts';
import { scenario } from './scenarios/scenario.ts';
import { durability } from './tests/durability.ts';
import { eventualConsistency } from './tests/eventual-consistency.ts';
import { faultTolerance } from './tests/fault-tolerance.ts';
import { ModuleNemesis } from './tests/module-nemesis.ts';
import { nemesis } from './tests/nemesis.ts';
import { performanceFigures } from './tests/performance.ts';
import { readAfterWrite } from './tests/read-after-write.ts';
import { stateMachine } from './tests/state-machine.ts';

/** The implementation of each test, which throws if one of its checks fails. */
const RUNS: Readonly<Record<ClusterTestName, (run: TestRun) => Promise<void>>> = {
  'read-after-write': readAfterWrite,
  'competing-candidates': scenario(competingCandidates),
  'stale-candidate': scenario(staleCandidate),
  'conflicting-tails': scenario(conflictingTails),
  'figure-8': scenario(figure8),
  'deposed-leader': scenario(deposedLeader),
  'new-leader': scenario(newLeader),
  'duplicated-replies': duplicatedReplies,
  'fault-tolerant-linearizability': faultTolerance,
  'eventual-consistency': eventualConsistency,
  'partial-write': partialWrite,
  'concurrent-writes': concurrentWrites,
  durability,
  'state-machine': stateMachine,
  performance: performanceFigures,
  nemesis: (run) => (run.module === null ? nemesis(run) : new ModuleNemesis(run, run.module).test()),
};

/** The report of a test, and the data behind it. */
export interface TestResult {
  readonly report: TestReport;
  readonly history: readonly HistoryEvent[];
  /** The origin of the history's timestamps, as Unix time in milliseconds on the device's clock. */
  readonly historyBegin: number;
  readonly openWrites: readonly OpenWrite[];
  /** Null if no history was checked. */
  readonly check: CheckResult | null;
  readonly chart: RunChart | null;
}

export interface RunnerDeps extends Omit<TestRunDeps, 'random' | 'onFault' | 'onRepaired'> {
  /** Called when the obstacles (faults that the test did not inject) change. */
  onObstacles?(obstacles: readonly TestObstacle[]): void;
}

const CHECK_LIMIT_MS = 60_000;
const LOOK_MS = 200;
const TRACE_PERIOD_MS = 1000;
/** A fault plan learns from the traces which member sends requests. */
const AIMING_PERIOD_MS = 100;

/** Runs one test, heals its faults, and checks its clients' history. */
export async function runTest(
  { name, voters }: { readonly name: ClusterTestName; readonly voters: number },
  options: TestOptions,
  deps: RunnerDeps,
): Promise<TestResult> {
  const start = performance.now();
  const steps: string[] = [];
  const port = new WatchedPort(deps.port, voters);
  const ending = new AbortController();
  const run: TestRun = new TestRun(options, {
    ...deps,
    port,
    signal: ending.signal,
    random: createRandom(options.seed),
    onStep: (text) => {
      steps.push(text);
      deps.onStep(text);
    },
    onFault: (kind, member) => port.onFault(kind, member),
    onRepaired: () => port.onRepaired(),
  });
  const eventsBefore = deps.traces?.eventCount ?? 0;
  const watching = failureOf(() => watch(port, deps, ending));
  const isModule = !isBuiltIn(options.algorithm);
  let review: (() => Promise<ModuleReview>) | undefined;
  const thrown = await failureOf(async () => {
    await run.settle(voters);
    if (isModule) {
      run.module = await untilModuleRuns(run);
      const unfit = whyUnfit(name, run.module);
      run.need(unfit === null, `This test cannot run, because ${unfit}.`);
      review = watchModule(run, run.module);
    }
    await run.readTraces();
    // Reading traces would distort the performance test's measurements, so its traces are only checked at the end.
    if (name !== 'performance')
      void followTraces(run, isModule && name === 'nemesis' ? AIMING_PERIOD_MS : TRACE_PERIOD_MS);
    await RUNS[name](run);
  });
  const isCancelled = thrown instanceof Cancelled && deps.signal.aborted;
  // Stop any clients that the test left running, for example because it threw.
  ending.abort();
  const unwatched = await watching;
  const { obstacles, chart } = port;
  run.progress(0, 'reading the last events of the traces');
  const unread = isCancelled ? [] : await run.readTraces(deps.signal);
  // No client records the deletion of the keys, so a call that is still open must stay open in the history.
  const history = [...run.history];
  const openWrites = [...run.openWrites];
  run.progress(0, 'healing the faults, and deleting the test’s keys');
  const uncleaned = await failureOf(() => run.cleanUp());
  const mixed = whyMixed(run, obstacles, await review?.());
  run.progress(0, 'checking the history');
  const check = isCancelled || mixed !== null || history.length === 0 ? null : judge(run, history);
  const traceEvents = (deps.traces?.eventCount ?? 0) - eventsBefore;
  const violated = (deps.traces?.takeViolations() ?? []).map((violation) => new PropertyViolated(violation));
  if (deps.traces !== undefined && !isModule) run.step(describeTraces(traceEvents, violated, unread));
  const judged = errorOf(check, options.algorithm, thrown);
  const ofTraces = isModule ? violated.map(excused) : violated;
  const found = [...ofTraces, thrown, judged, run.sideFailure, uncleaned, unwatched];
  const errors = mixed !== null ? [new Inconclusive(mixed)] : found.filter((error) => error !== null);
  const report: TestReport = {
    name,
    algorithm: options.algorithm,
    ...(isCancelled
      ? { passed: false, error: thrown.message, cancelled: true }
      : conclude(errors, obstacles)),
    operations: run.operations,
    durationMs: performance.now() - start,
    steps,
    seed: options.seed,
    ...(!isModule && { traceEvents }),
    completed: run.completed,
    verdict: check?.verdict ?? null,
    faults: run.faults,
    figures: run.figures,
    ...(check !== null && { checked: check.operations }),
    ...(obstacles.length > 0 && { obstacles }),
  };
  return { report, history, historyBegin: performance.timeOrigin, openWrites, check, chart };
}

/**
 * Explains why the history mixes two clusters, or two instances of a user's module, and so cannot be checked. Returns
 * null if it does not. Also reports the module's errors.
 */
function whyMixed(run: TestRun, obstacles: readonly TestObstacle[], review?: ModuleReview): string | null {
  if (obstacles.some(({ kind }) => kind === 'replaced')) return describeObstacles(obstacles);
  if (review === undefined) return null;
  const { isReplaced, errors } = review;
  for (const error of errors) run.step(`error in ${error}`);
  return isReplaced
    ? 'The module was edited or the voters changed during the run, which emptied its state.'
    : null;
}

/** A violation in the traces says nothing about a user's module. */
function excused({ message }: PropertyViolated): Error {
  return new Inconclusive(`The built-in Raft has failed. ${message}`);
}

/** Reads the traces during the run, so that a violation ends it early and a long run loses no events. */
async function followTraces(run: TestRun, periodMs: number): Promise<void> {
  for (;;) {
    await run.nap(periodMs);
    if (run.signal.aborted) return;
    await run.readTraces();
  }
}

function describeTraces(
  events: number,
  violated: readonly PropertyViolated[],
  unread: readonly string[],
): string {
  if (events === 0) return 'traces: unavailable, so no invariant was checked';
  const properties = violated.map(({ violation }) => violation.property).join(', ');
  const missing = unread.length === 0 ? '' : `; the last events of ${unread.join(', ')} are missing`;
  return `traces: ${plural(events, 'event')}, ${violated.length === 0 ? 'no violation' : `which violate ${properties}`}${missing}`;
}

/**
 * Ends the run if it is cancelled, is blocked or violates an invariant. Checks for obstacles once more afterwards, in
 * case one caused a sudden error.
 */
async function watch(port: WatchedPort, deps: RunnerDeps, ending: AbortController): Promise<void> {
  let told = '[]';
  const look = async (): Promise<void> => {
    if (deps.condition === undefined) return;
    const obstacles = port.look(await deps.condition());
    const found = JSON.stringify(obstacles);
    if (found !== told) deps.onObstacles?.(obstacles);
    told = found;
  };
  deps.signal.addEventListener('abort', () => ending.abort(), { signal: ending.signal });
  while (!ending.signal.aborted) {
    await look();
    if (deps.signal.aborted || port.isBlocked || deps.traces?.hasViolations === true) ending.abort();
    else await sleep(systemClock, LOOK_MS);
  }
  await look();
}

/** A broken guarantee fails the test, whatever else has happened. Any other error leaves it inconclusive. */
function conclude(
  errors: readonly Error[],
  obstacles: readonly TestObstacle[],
): Pick<TestReport, 'passed' | 'error' | 'inconclusive' | 'violations'> {
  const [first] = errors;
  if (first === undefined) return { passed: true };
  const violated = errors.filter((error) => error instanceof PropertyViolated);
  if (violated.length > 0) {
    const error = violated.map(({ message }) => message).join(' ');
    return { passed: false, error, violations: violated.map(({ violation }) => violation) };
  }
  const isUndisturbed = obstacles.length === 0;
  const broken =
    errors.find((error): boolean => error instanceof TestFailure) ??
    errors.find((error) => error instanceof Overdue && isUndisturbed);
  if (broken !== undefined) return { passed: false, error: broken.message };
  const symptom = first instanceof Cancelled ? undefined : first.message;
  return {
    passed: false,
    inconclusive: true,
    error: isUndisturbed ? first.message : describeObstacles(obstacles, symptom),
  };
}

/**
 * Converts the checker's verdict to an error, or to null if the check passed. Reaching the checker's limit is
 * inconclusive. `thrown` is the test's own error, which may supply details for the message.
 */
export function errorOf(
  check: CheckResult | null,
  algorithm: TestOptions['algorithm'],
  thrown: Error | null = null,
): Error | null {
  if (check === null || check.verdict === 'linearizable') return null;
  if (check.verdict === 'unknown')
    return new Inconclusive('The checker reached its limit without a verdict.');
  const isNamed = thrown instanceof TestFailure && !(thrown instanceof PropertyViolated);
  return new PropertyViolated({
    property: 'linearizability',
    section: hasLog(algorithm) ? '§8' : null,
    detail: isNamed ? thrown.message : 'the history is not linearizable',
  });
}

async function failureOf(work: () => Promise<void>): Promise<Error | null> {
  try {
    await work();
    return null;
  } catch (error) {
    return error instanceof Error ? error : new Error(String(error));
  }
}

function judge(run: TestRun, history: readonly HistoryEvent[]): CheckResult {
  const parsed = operationsOf(history);
  if (!parsed.ok) throw new Error(`Event ${parsed.line} of the history: ${parsed.reason}.`);
  const now = (): number => performance.now();
  const check = checkOperations(parsed.operations, { timeLimitMs: CHECK_LIMIT_MS, now });
  run.step(`history: ${plural(check.operations, 'operation')}, ${check.verdict}`);
  for (const line of describeWrongPart(check, now)) run.step(line);
  return check;
}
