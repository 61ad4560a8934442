import type { ReactiveController, ReactiveControllerHost } from 'lit';
import type { TestReport } from '../model/api.ts';
import { TabMemory } from '../common/tab-memory.ts';
import type { PageView } from '../model/view.ts';
import {
  haltedByScript,
  hasThreeRunning,
  hasUserFault,
  hasUserWrite,
  isBackAfterReload,
  verdictOf,
} from './evidence.ts';
import {
  NO_PROGRESS,
  storeStep,
  storeVerdict,
  withStored,
  type TourProgress,
  type TourStep,
} from './progress.ts';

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

  readonly #onStorage = (): void => {
    this.progress = withStored(this.progress, this.#clusterId);
    this.host.requestUpdate();
  };
}
