import type { TestReport } from '../model/api.ts';
import type { TestView } from '../model/view.ts';

/** `failed`: the cluster has broken a guarantee. */
export type TestEnd = 'passed' | 'failed' | 'inconclusive' | 'cancelled';

export function endOf({ passed, cancelled, inconclusive }: TestReport): TestEnd {
  if (passed) return 'passed';
  if (cancelled === true) return 'cancelled';
  return inconclusive === true ? 'inconclusive' : 'failed';
}

/** The one count of a run that people see: the operations in its history, or all if it records none. */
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
