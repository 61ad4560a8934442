import type { TestView } from '../model/view.ts';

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
