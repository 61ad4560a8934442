export interface TestFigure {
  what: string;
  count: number;
  perSecond: number;
  medianMs: number;
  p99Ms: number;
}

/**
 * A fault that a test encountered but did not inject. `rule`: any fault rule except an isolation. `replaced`: the
 * test's own tab became a different member. `too-few`: the test needs more tabs.
 */
export interface TestObstacle {
  kind: 'isolate' | 'rule' | 'pause' | 'crash' | 'asleep' | 'closed' | 'replaced' | 'too-few';
  member: string | null;
}

/** A safety property that a test has found violated. */
export interface TestViolation {
  property: string;
  /** The section of the Raft paper that states the property, or null if it is not from the paper. */
  section: string | null;
  detail: string;
}

/**
 * The result of a consistency test. `operations` counts all that ended, whatever their outcome. Both it and `completed`
 * exclude the library calls of the nemesis test.
 */
export interface TestReport {
  name: string;
  algorithm: string;
  passed: boolean;
  operations: number;
  durationMs: number;
  steps: string[];
  error?: string;
  /** The test was cancelled. */
  cancelled?: true;
  /** True if the test could not reach a verdict and found no violation. */
  inconclusive?: true;
  /** Faults that the test did not inject itself. Absent if there were none. */
  obstacles?: TestObstacle[];
  /** The number of operations checked, including library calls. Absent if none were checked. */
  checked?: number;
  /** The number of trace events checked against Raft's invariants, or 0 if tracing is off. Absent for your module. */
  traceEvents?: number;
  /** Absent if the test found no violations. */
  violations?: TestViolation[];
  /** For a failed `simulation`: the fragment of the lab's address that replays the run. */
  link?: string;
  seed: number;
  /** The number of operations that succeeded. */
  completed: number;
  /** The checker's verdict on the history, or null if the test records no history. */
  verdict: 'linearizable' | 'not linearizable' | 'unknown' | null;
  /** How often each kind of fault occurred. */
  faults: Record<string, number>;
  figures: TestFigure[];
}

/** The outcome of a test. `failed` means that the cluster has broken a guarantee. */
export type TestEnd = 'passed' | 'failed' | 'inconclusive' | 'cancelled';

export function endOf({ passed, cancelled, inconclusive }: TestReport): TestEnd {
  if (passed) return 'passed';
  if (cancelled === true) return 'cancelled';
  return inconclusive === true ? 'inconclusive' : 'failed';
}

/** The operation count to display: those in the checked history, or all operations if there is no history. */
export function countOf({ checked, operations }: TestReport): number {
  return checked ?? operations;
}
