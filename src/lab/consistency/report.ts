import type { TestReport } from '../model/api.ts';
import type { TestView } from '../model/view.ts';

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

/** The last report of each test and algorithm that this page has run. */
export function reportsOf(test: TestView | null): readonly TestReport[] {
  if (test === null) return [];
  const others = test.earlier.filter(
    ({ name, algorithm }) => name !== test.name || algorithm !== test.algorithm,
  );
  return test.report === null ? others : [...others, test.report];
}
