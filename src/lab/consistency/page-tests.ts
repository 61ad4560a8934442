import * as Comlink from 'comlink';
import * as v from 'valibot';
import type { TestReport, TestRunOptions, Tabraft, TestObstacle } from '../model/api.ts';
import type { ClusterCondition, ClusterPort, MemberAction } from '../../harness/cluster/cluster-port.ts';
import { runsOf } from './report.ts';
import type { TestResult } from '../../harness/engine/runner.ts';
import type { TestOptions, TestProgress } from '../../harness/engine/test-run.ts';
import { findTest, TESTS, type ClusterTestName } from '../../harness/engine/catalog.ts';
import { PROGRESS_LIMIT_MS } from '../../harness/workloads/workload.ts';
import { NO_MODULE } from '../../harness/module/path.ts';
import { messageOf } from '../../core/common/error-text.ts';
import { pageTimeOf } from '../model/page-time.ts';
import type { TestView } from '../model/view.ts';
import { ALGORITHM_IDS } from '../../harness/cluster/algorithms.ts';
import { STORAGE_KEYS } from '../../shared/base/storage-keys.ts';

interface ClusterTest {
  readonly name: ClusterTestName;
  readonly voters: number;
}

type Outcome = Partial<TestView> & { readonly report: TestReport };

/** The Comlink interface of the worker that runs a page's consistency tests. */
export interface TestWorkerApi {
  run(
    test: ClusterTest,
    options: TestOptions,
    actions: readonly MemberAction[],
    port: ClusterPort,
    listener: TestListener,
  ): Promise<TestResult>;
  /** Cancels the run, which ends once its faults are healed. */
  cancel(): void;
}

interface TestListener {
  onStep(text: string): void;
  onProgress(progress: TestProgress): void;
  onObstacles(obstacles: readonly TestObstacle[]): void;
  condition(): Promise<ClusterCondition>;
}

const RUNNING_KEY = STORAGE_KEYS.labRunningTest.key();
const RESULTS_KEY = STORAGE_KEYS.labTestResults.key();
/** The parts of a run that are too large for `sessionStorage`. */
const WITHOUT_HISTORY = { earlier: [], history: [], check: null, openWrites: [], isRestored: true } as const;

const RunSchema = v.object({
  name: v.string(),
  algorithm: v.picklist(ALGORITHM_IDS),
  seed: v.number(),
  durationMs: v.number(),
  faults: v.pipe(v.array(v.string()), v.readonly()),
});
const RunningSchema = v.pipe(v.string(), v.parseJson(), RunSchema);
/** A run is a `TestView` that this tab has saved. Change the key if that type changes incompatibly. */
const ResultsSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({ clusterId: v.string(), runs: v.array(v.custom<TestView>((run) => v.is(RunSchema, run))) }),
);

type Run = v.InferOutput<typeof RunSchema>;

/** Keeps the results of a tab's tests across a reload, and the test that the reload interrupts. */
export class SavedTests {
  constructor(
    private readonly storage: Pick<Storage, 'getItem' | 'setItem' | 'removeItem'>,
    private readonly clusterId: () => string,
  ) {}

  saveRunning({ name, algorithm, seed, durationMs, faults }: Run): void {
    this.storage.setItem(RUNNING_KEY, JSON.stringify({ name, algorithm, seed, durationMs, faults }));
  }

  /** Returns the interrupted test, or null if it is missing or invalid. */
  interrupted(): Run | null {
    const parsed = v.safeParse(RunningSchema, this.storage.getItem(RUNNING_KEY));
    return parsed.success ? parsed.output : null;
  }

  /** Saves the finished runs, and records that no test is running. */
  saveResults(finished: readonly TestView[]): void {
    const runs = finished.map((run) => ({ ...run, ...WITHOUT_HISTORY }));
    this.storage.setItem(RESULTS_KEY, JSON.stringify({ clusterId: this.clusterId(), runs }));
    this.storage.removeItem(RUNNING_KEY);
  }

  results(): TestView[] {
    const parsed = v.safeParse(ResultsSchema, this.storage.getItem(RESULTS_KEY));
    return parsed.success && parsed.output.clusterId === this.clusterId() ? parsed.output.runs : [];
  }
}

/** The actions available to in-page tests. None of them destroys user data. */
const ACTIONS: readonly MemberAction[] = ['pause', 'resume', 'crash', 'restart', 'campaign'];
const DEFAULT_DURATION_MS = 30_000;
const MAX_DURATION_MS = 3_600_000;
/**
 * How long a cancelled test has before the page terminates it. It must wait for its requests in flight, which could
 * otherwise write a key again, and then heal its faults and delete its keys. Each of these steps can time out.
 */
const CANCEL_TIMEOUT_MS = 40_000;
const RELOADED = 'The test could not finish, because its tab was reloaded.';

export interface TestsDeps {
  readonly port: ClusterPort;
  readonly saved: SavedTests;
  /** The path of the bundle of the user's module, if there is one. */
  readonly modulePath: string | undefined;
  condition(): ClusterCondition;
  /** Called when a test was terminated, and could not clear its fault rules. */
  onAbandoned(): Promise<void>;
  /** The names of other members whose tabs run a test or a lesson. */
  testers(): readonly string[];
  /** The name of the lesson running in this page, or null. */
  runningLesson(): string | null;
  onChange(): void;
  /** Called when a test starts or ends, so that the other tabs can be notified immediately. */
  onRunning(): void;
}

/** Runs the consistency tests in this page, one at a time. */
export class Tests {
  /** The most recent test, whether running or finished. */
  view: TestView | null;
  /** Keeps the proxy alive while the test runs, because Comlink closes the channel of a garbage-collected proxy. */
  #worker: Comlink.Remote<TestWorkerApi> | null = null;
  #sweep: AbortController | null = null;
  #running: Promise<unknown> | null = null;
  #abandon: ((error: Error) => void) | null = null;

  constructor(private readonly deps: TestsDeps) {
    const earlier = deps.saved.results();
    const last = earlier.at(-1);
    this.view = last === undefined ? null : { ...last, earlier: earlier.slice(0, -1) };
    const run = deps.saved.interrupted();
    if (run === null) return;
    this.view = { ...startOf(run.name, run), earlier, report: broken(run.name, run, [], RELOADED) };
    deps.saved.saveResults(runsOf(this.view));
  }

  /** Drops the results, because the tab has moved to another cluster. A running test will report the move. */
  forgetResults(): void {
    this.view = this.view?.report === null ? { ...this.view, earlier: [] } : null;
  }

  /**
   * Saves the running test so that it can be reported as interrupted. Saving earlier would also report it in tabs
   * opened from this one, because they get a copy of its `sessionStorage`.
   */
  readonly onPageHide = (): void => {
    if (this.view?.report === null) this.deps.saved.saveRunning(this.view);
  };

  get running(): string | null {
    return this.#running === null ? null : (this.view?.name ?? null);
  }

  get api(): Omit<Tabraft['tests'], 'agent'> {
    return {
      list: () => TESTS.map(({ name, about, algorithms }) => ({ name, about, algorithms: [...algorithms] })),
      run: (name, options) => this.run(name, options ?? {}),
      cancel: () => this.cancel(),
      history: () => Promise.resolve(structuredClone([...(runsOf(this.view).at(-1)?.history ?? [])])),
    };
  }

  async run(name: string, options: TestRunOptions): Promise<TestReport> {
    const algorithm = options.algorithm ?? 'raft';
    const test = findTest(name, algorithm);
    if (typeof test === 'string') throw new TypeError(test);
    const checked = checkOptions(test.name === 'simulation' ? { seed: 1, ...options } : options, algorithm);
    const [other] = this.deps.testers();
    if (this.running !== null)
      throw new Error(`The test ${this.running} is already running. Wait for it to finish, or cancel it.`);
    if (this.deps.runningLesson() !== null)
      throw new Error('A lesson is running. Finish it or leave it first.');
    if (other !== undefined)
      throw new Error(`The tab of ${other} is running a test or a lesson. Only one can run at a time.`);
    const earlier = runsOf(this.view).map((run) => ({ ...run, earlier: [] }));
    this.#show({ ...startOf(test.name, checked), earlier });
    const onProgress = (progress: TestProgress): void => {
      this.#change({ progress });
      options.onProgress?.(progress);
    };
    const running =
      test.name === 'simulation'
        ? this.#simulate(checked, onProgress)
        : this.#run({ name: test.name, voters: test.voters }, checked, onProgress);
    this.#running = running;
    this.deps.onRunning();
    try {
      const result = await running;
      this.#change(result);
      return result.report;
    } catch (error) {
      const steps = [...(this.view?.steps ?? [])];
      this.#change({ report: broken(test.name, checked, steps, messageOf(error)) });
      throw error;
    } finally {
      this.#running = null;
      this.deps.saved.saveResults(runsOf(this.view));
      this.deps.onRunning();
    }
  }

  async cancel(): Promise<void> {
    const running = this.#running;
    if (running === null) return;
    this.#change({ isCancelling: true });
    this.#sweep?.abort();
    void this.#worker?.cancel();
    const timer = setTimeout(() => void this.#end(), CANCEL_TIMEOUT_MS);
    // Ignore errors here, because the caller of `run` receives them.
    await running.catch(() => undefined);
    clearTimeout(timer);
  }

  async #simulate(options: TestOptions, onProgress: TestListener['onProgress']): Promise<Outcome> {
    const { modulePath } = this.deps;
    if (modulePath === undefined) throw new Error(NO_MODULE);
    const { signal } = (this.#sweep = new AbortController());
    const { simulate } = await import('./simulation.ts');
    const report = await simulate(modulePath, options, signal, onProgress);
    return { report, steps: report.steps };
  }

  async #run(
    test: ClusterTest,
    options: TestOptions,
    onProgress: TestListener['onProgress'],
  ): Promise<Outcome> {
    const worker = new Worker(new URL('./test-worker.ts', import.meta.url), {
      type: 'module',
      name: 'tabraft-tests',
    });
    this.#worker = Comlink.wrap<TestWorkerApi>(worker);
    const listener: TestListener = {
      onStep: (text) => this.#change({ steps: [...(this.view?.steps ?? []), text] }),
      onProgress,
      onObstacles: (obstacles) => this.#change({ obstacles }),
      condition: () => {
        const { status, rules, nodes, isTakenOver } = this.deps.condition();
        return Promise.resolve({ status, rules, nodes, isTakenOver });
      },
    };
    const abandoned = new Promise<never>((_, reject) => {
      this.#abandon = reject;
      worker.addEventListener('error', ({ message }) =>
        reject(new Error(`The test worker failed: ${message || 'it could not be loaded'}.`)),
      );
    });
    try {
      const running = this.#worker.run(
        test,
        options,
        ACTIONS,
        Comlink.proxy(this.deps.port),
        Comlink.proxy(listener),
      );
      const result = await Promise.race([running, abandoned]);
      return { ...result, historyBegin: pageTimeOf(result.historyBegin) };
    } finally {
      worker.terminate();
      this.#worker = null;
    }
  }

  /** Stops a test that does not end by itself. */
  async #end(): Promise<void> {
    const left =
      'Its fault rules were cleared, but its keys remain, and nodes that it paused or crashed were not restored.';
    this.#abandon?.(new Error(`The test did not respond to cancellation, and was terminated. ${left}`));
    await this.#running?.catch(() => undefined);
    await this.deps.onAbandoned();
  }

  #show(view: TestView): void {
    this.view = view;
    this.deps.onChange();
  }

  #change(change: Partial<TestView>): void {
    if (this.view !== null) this.#show({ ...this.view, ...change });
  }
}

function startOf(name: string, options: Omit<Run, 'name'>): TestView {
  return {
    name,
    ...options,
    obstacles: [],
    earlier: [],
    chart: null,
    steps: [],
    progress: { fraction: 0, text: 'starting' },
    isCancelling: false,
    report: null,
    history: [],
    check: null,
    historyBegin: 0,
    openWrites: [],
  };
}

/** Validates the options and fills in defaults. Throws a `TypeError` for an invalid option. */
function checkOptions(options: TestRunOptions, algorithm: TestOptions['algorithm']): TestOptions {
  const { seed = Math.floor(Math.random() * 1_000_000), durationMs = DEFAULT_DURATION_MS } = options;
  const { faults = [], progressLimitMs = PROGRESS_LIMIT_MS } = options;
  if (!Number.isSafeInteger(seed) || seed < 0) throw new TypeError('seed: expected a non-negative integer');
  for (const [name, ms] of Object.entries({ durationMs, progressLimitMs }))
    if (!(ms >= 1000 && ms <= MAX_DURATION_MS))
      throw new TypeError(`${name}: expected a number from 1000 to ${MAX_DURATION_MS}`);
  if (!Array.isArray(faults) || !faults.every((name) => typeof name === 'string'))
    throw new TypeError('faults: expected a list of kinds');
  return { algorithm, seed, durationMs, faults, progressLimitMs };
}

/** The report for a test that was interrupted or whose worker failed. */
function broken(
  name: string,
  { algorithm, seed }: Omit<Run, 'name'>,
  steps: string[],
  error: string,
): TestReport {
  return {
    name,
    algorithm,
    seed,
    error,
    passed: false,
    inconclusive: true,
    operations: 0,
    completed: 0,
    durationMs: 0,
    steps,
    verdict: null,
    faults: {},
    figures: [],
  };
}
