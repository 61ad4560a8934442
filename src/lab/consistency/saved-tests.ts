import * as v from 'valibot';
import { ALGORITHM_IDS } from '../model/algorithms.ts';
import { STORAGE_KEYS } from '../../shared/base/storage-keys.ts';
import type { TestView } from '../model/view.ts';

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
