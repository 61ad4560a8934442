import type { TestObstacle } from '../model/api.ts';
import type { ClusterCondition, ClusterPort, MemberAction } from '../model/cluster-port.ts';
import type { TestResult } from './runner.ts';
import type { TestProgress, TestOptions } from './common/test-run.ts';
import type { TestName } from './common/catalog.ts';

/** The Comlink interface of the worker that runs a page's consistency tests. */
export interface TestWorkerApi {
  run(
    test: { readonly name: TestName; readonly voters: number },
    options: TestOptions,
    actions: readonly MemberAction[],
    port: ClusterPort,
    listener: TestListener,
  ): Promise<TestResult>;
  /** Cancels the run, which ends once its faults are healed. */
  cancel(): void;
}

export interface TestListener {
  onStep(text: string): void;
  onProgress(progress: TestProgress): void;
  onObstacles(obstacles: readonly TestObstacle[]): void;
  condition(): Promise<ClusterCondition>;
}
