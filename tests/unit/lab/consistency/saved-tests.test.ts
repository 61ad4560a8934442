import { expect, it } from 'vitest';
import { Tests, SavedTests, type TestsDeps } from '../../../../src/lab/consistency/page-tests.ts';
import { runsOf } from '../../../../src/lab/consistency/report.ts';
import { failedTest, measuredTest, testView } from '../../../ui/fake-controller.ts';

const RUNNING = testView({ algorithm: 'abd', faults: ['crash'] });

function savedIn(items: Map<string, string>, clusterId = 'first'): SavedTests {
  const storage = {
    getItem: (key: string) => items.get(key) ?? null,
    setItem: (key: string, value: string) => void items.set(key, value),
    removeItem: (key: string) => void items.delete(key),
  };
  return new SavedTests(storage, () => clusterId);
}

function load(items: Map<string, string>, clusterId?: string): Tests {
  return new Tests({ saved: savedIn(items, clusterId) } as TestsDeps);
}

function withResults(): Map<string, string> {
  const items = new Map<string, string>();
  savedIn(items).saveResults([failedTest(), measuredTest()]);
  return items;
}

it('a reload keeps each verdict and chart, but not the history', () => {
  const { report, chart } = failedTest();
  expect(runsOf(load(withResults()).view)).toMatchObject([
    { report, chart, check: null, isRestored: true },
    { report: measuredTest().report },
  ]);
});

it('an interrupted test becomes the newest result, and is new only on the next page load', () => {
  const items = withResults();
  savedIn(items).saveRunning(RUNNING);
  const { view } = load(items);
  expect(view).toMatchObject({ algorithm: 'abd', faults: ['crash'], report: { inconclusive: true } });
  expect(view?.isRestored).toBeUndefined();
  expect(runsOf(load(items).view).map(({ isRestored }) => isRestored)).toEqual([true, true, true]);
});

it('a result replaces that of the same test and algorithm, but only once it has finished', () => {
  const earlier = [failedTest(), measuredTest()];
  expect(runsOf(testView({ earlier }))).toEqual(earlier);
  const test = { ...failedTest(), seed: 8, earlier };
  expect(runsOf(test)).toEqual([earlier[1], test]);
});

it('results are not shown in another cluster', () => {
  expect(load(withResults(), 'second').view).toBeNull();
  const tests = load(withResults());
  tests.forgetResults();
  expect(tests.view).toBeNull();
  tests.view = { ...RUNNING, earlier: [failedTest()] };
  tests.forgetResults();
  expect(tests.view).toEqual(RUNNING);
});

it.each(['{', '{"name":"nemesis"}', '{"clusterId":"first","runs":[{}]}'])(
  'a page ignores the corrupt record %s',
  (text) => {
    const items = withResults();
    savedIn(items).saveRunning(RUNNING);
    for (const key of items.keys()) items.set(key, text);
    expect(load(items).view).toBeNull();
  },
);
