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

/** The last finished run of each test and algorithm, oldest first. */
export function runsOf(test: TestView | null): readonly TestView[] {
  if (test === null) return [];
  if (test.report === null) return test.earlier;
  return [...test.earlier.filter((run) => !isSameTest(run, test)), test];
}

export type TestChoice = Pick<TestView, 'name' | 'algorithm'>;

export function isSameTest(one: TestChoice, other: TestChoice): boolean {
  return one.name === other.name && one.algorithm === other.algorithm;
}
