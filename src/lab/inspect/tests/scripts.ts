import { isBuiltIn } from '../../../harness/cluster/algorithms.ts';
import { shellOption } from '../../../shared/text/shell.mjs';
import type { TestView } from '../../model/view.ts';

const MAX_CLIENT_TABS = 9;

/** The command that repeats a run in a new cluster. If `test` is null, it runs all tests. `file` is the module's. */
export function commandOf(test: TestView | null, tabs: number, file = 'custom'): string {
  const words = ['npx --no-install tabraft client'];
  if (test === null) return words.join(' ');
  const algorithm = shellOption('--algorithm', isBuiltIn(test.algorithm) ? test.algorithm : file);
  if (test.name === 'simulation')
    return `npx --no-install tabraft sim ${algorithm} --from ${test.report?.seed ?? test.seed}${test.report?.passed === false ? ' --seeds 1' : ''}`;
  if (tabs > 3) words.push(`--tabs ${Math.min(tabs, MAX_CLIENT_TABS)}`);
  words.push(`--test ${test.name} ${algorithm} --seed ${test.seed}`);
  if (test.name === 'nemesis') {
    // By default, the command also injects faults that a page cannot. A module's come from plans.
    const faults =
      test.faults.length > 0 || !isBuiltIn(test.algorithm)
        ? test.faults
        : Object.keys(test.report?.faults ?? {});
    words.push(`--duration ${test.durationMs / 1000}s`, ...faults.map((kind) => `--fault ${kind}`));
  }
  return words.join(' ');
}

/** A Playwright test for the lab at `url`. docs/testing/consistency-tests.md has the same text. */
export function playwrightTestOf(url: string): string {
  return `import { expect, test } from '@playwright/test';
import type {} from 'tabraft/lab'; // declares window.tabraft

test('three tabs stay consistent while one is cut off', async ({ context, page }) => {
  test.setTimeout(120_000);
  for (const tab of [page, await context.newPage(), await context.newPage()]) {
    await tab.goto('${url.replaceAll("'", '%27')}');
    await tab.waitForFunction(() => 'tabraft' in window);
    await tab.evaluate(() => window.tabraft.ready());
  }
  const report = await page.evaluate(() => window.tabraft.tests.run('fault-tolerant-linearizability'));
  expect(report, report.error).toMatchObject({ passed: true, verdict: 'linearizable' });
});
`;
}
