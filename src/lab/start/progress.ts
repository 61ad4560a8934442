import type { ReactiveController, ReactiveControllerHost } from 'lit';
import { isAlgorithm } from '../../harness/cluster/algorithms.ts';
import { STORAGE_KEYS } from '../../shared/base/storage-keys.ts';
import {
  haltedByScript,
  hasThreeRunning,
  hasUserFault,
  hasUserWrite,
  isBackAfterReload,
  verdictOf,
  type EvidenceVerdict,
} from './check.ts';
import type { TestReport } from '../model/api.ts';
import { TabMemory } from '../common/tab-memory.ts';
import type { PageView } from '../model/view.ts';

export const STEPS = ['tabs', 'write', 'fault', 'reload', 'check'] as const;
export type TourStep = (typeof STEPS)[number];

/** The tour's progress in one cluster. */
export interface TourProgress {
  readonly done: readonly TourStep[];
  /** The result of the most recent consistency test, or null if none has finished. */
  readonly verdict: EvidenceVerdict | null;
}

export const NO_PROGRESS: TourProgress = { done: [], verdict: null };

/** Each step has its own key, so that tabs never overwrite each other's progress. */
function keyOf(clusterId: string, part: TourStep | 'verdict'): string {
  return STORAGE_KEYS.labTour.key(clusterId, part);
}

/** Merges the progress stored by this browser's tabs into `known`. */
function withStored(known: TourProgress, clusterId: string): TourProgress {
  return {
    done: STEPS.filter((step) => known.done.includes(step) || read(keyOf(clusterId, step)) === true),
    verdict: parseVerdict(read(keyOf(clusterId, 'verdict'))) ?? known.verdict,
  };
}

function storeStep(clusterId: string, step: TourStep): void {
  write(keyOf(clusterId, step), true);
}

function storeVerdict(clusterId: string, verdict: EvidenceVerdict): void {
  write(keyOf(clusterId, 'verdict'), verdict);
}

function parseVerdict(stored: unknown): EvidenceVerdict | null {
  const { algorithm, end, isJudged, operations, faults, error } = (stored ?? {}) as Record<string, unknown>;
  if (end !== 'passed' && end !== 'inconclusive' && end !== 'failed') return null;
  if (typeof operations !== 'number' || typeof faults !== 'number') return null;
  return {
    algorithm: isAlgorithm(algorithm) ? algorithm : null,
    end,
    isJudged: isJudged === true,
    operations,
    faults,
    error: typeof error === 'string' ? error : null,
  };
}

function read(key: string): unknown {
  try {
    return JSON.parse(localStorage.getItem(key) ?? 'null');
  } catch {
    return null; // storage is unavailable, or the value is not valid JSON
  }
}

function write(key: string, value: unknown): void {
  try {
    // Remove the old value first, so that it does not remain if storage is full and the write fails.
    localStorage.removeItem(key);
    localStorage.setItem(key, JSON.stringify(value));
  } catch {
    // Without storage, the progress lasts until the page is closed.
  }
}

/** Records completed tour steps regardless of the visible view, and shares them with this browser's other tabs. */
export class TourRecorder implements ReactiveController {
  progress: TourProgress = NO_PROGRESS;
  #clusterId = '';
  #haltedByScript: readonly string[] = [];
  #recordedReport: TestReport | null = null;
  /** This tab's member id before the reload, or null if the page was not reloaded. */
  readonly #formerId: string | null;

  constructor(
    private readonly host: ReactiveControllerHost,
    private readonly view: () => PageView | null,
  ) {
    const { before } = new TabMemory(host, 'tour', () => ({ memberId: view()?.status.memberId ?? null }));
    const [navigation] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[];
    this.#formerId = navigation?.type === 'reload' ? (before.memberId ?? null) : null;
    host.addController(this);
    host.requestUpdate();
  }

  hostConnected(): void {
    addEventListener('storage', this.#onStorage);
  }

  hostDisconnected(): void {
    removeEventListener('storage', this.#onStorage);
  }

  hostUpdate(): void {
    const view = this.view();
    if (view === null) return;
    if (view.status.clusterId !== this.#clusterId) {
      this.#clusterId = view.status.clusterId;
      this.progress = withStored(NO_PROGRESS, this.#clusterId);
    }
    this.#haltedByScript = haltedByScript(view, this.#haltedByScript);
    this.#tickIf('tabs', () => hasThreeRunning(view));
    this.#tickIf('write', () => hasUserWrite(view));
    this.#tickIf('fault', () => hasUserFault(view, this.#haltedByScript));
    this.#tickIf('reload', () => isBackAfterReload(view, this.#formerId));
    // A restored result has been recorded before, and another tab may have recorded a newer one since.
    if (view.test?.isRestored !== true) this.#recordTest(view.test?.report ?? null);
  }

  #tickIf(step: TourStep, isDone: () => boolean): void {
    const { done } = this.progress;
    if (done.includes(step) || !isDone()) return;
    this.progress = { ...this.progress, done: [...done, step] };
    storeStep(this.#clusterId, step);
  }

  #recordTest(report: TestReport | null): void {
    if (report === null || report === this.#recordedReport) return;
    this.#recordedReport = report;
    const verdict = verdictOf(report);
    if (verdict === null) return;
    this.progress = { ...this.progress, verdict };
    storeVerdict(this.#clusterId, verdict);
    this.#tickIf('check', () => verdict.isJudged);
  }

  readonly #onStorage = ({ key }: StorageEvent): void => {
    // Other keys change as often as the tabs write.
    if (![...STEPS, 'verdict' as const].some((part) => key === keyOf(this.#clusterId, part))) return;
    this.progress = withStored(this.progress, this.#clusterId);
    this.host.requestUpdate();
  };
}
