import type { TestReport, TestRunOptions } from '../../../src/lab/model/api.ts';
import { expect, test, type Tab, goTo } from '../support/fixtures.ts';
import { shareCluster } from '../support/shared-cluster.ts';

const cluster = shareCluster();

const run = (tab: Tab, name: string, options: TestRunOptions): Promise<TestReport> =>
  tab.page.evaluate(([chosen, o]) => window.tabraft.tests.run(chosen, o), [name, options] as const);
const rules = (tab: Tab): Promise<string[]> =>
  tab.page.evaluate(async () => (await window.tabraft.faults.list()).map(({ id }) => id));

test('the page runs a test by keyboard alone, and shows the verdict with a diagram', async () => {
  const [, tab] = await cluster.tabs();
  const { page } = tab;
  await tab.show();
  await goTo(page, 'Inspect', 'Tests');
  const start = page.getByRole('button', { name: 'Run Fault-tolerant linearizability with Raft' });
  await start.focus();
  await page.keyboard.press('Enter');
  await expect(page.getByRole('progressbar')).toBeVisible();
  const result = page.getByRole('status', { name: 'Result' });
  await expect(result).toHaveText(
    /Consistent\s+Fault-tolerant linearizability, with Raft. The history of 18 operations is linearizable/,
    { timeout: 60_000 },
  );
  await expect(start).toBeFocused();
  const faults = page.getByRole('list', { name: 'Faults during the run' }).getByRole('listitem');
  await expect(faults).toHaveText(['Isolate A', 'Isolate B', 'Isolate C']);
  await page.getByRole('button', { name: 'Operations and their order' }).press('Enter');
  await expect(page.getByText('healed: C immediately read the write that it had missed')).toBeAttached();
  const bar = page.getByRole('img', {
    name: /^first writer: put "before"\. Position 1 in the order\. Before: nothing/,
  });
  await bar.focus();
  await page.keyboard.press('ArrowRight');
  await expect(page.getByRole('status', { name: 'Selected operation' })).toHaveText(/writer at .*Position 2/);

  await run(tab, 'read-after-write', { algorithm: 'abd' });
  await tab.reload();
  await expect(result).toHaveText(
    /Read-after-write, with ABD. The history of \d+ operations is linearizable\.\s*$/,
  );
  await page.getByRole('button', { name: 'with Raft: passed with 18 operations' }).press('Enter');
  await expect(result).toContainText('Fault-tolerant linearizability, with Raft');
  await expect(faults).toHaveCount(3);
});

test('a test reports the user-injected fault that blocks it, and passes once that fault is healed', async () => {
  const [a, b] = await cluster.tabs();
  await b.show();
  await goTo(b.page, 'Inspect', 'Tests');
  await a.page.evaluate(() => window.tabraft.node.crash('C'));
  // The tab that runs the test may hear of the crash later than the one that caused it.
  await expect(b.page.getByRole('button', { name: /^C: Stopped/ })).toBeVisible();
  const obstacles = [{ kind: 'crash', member: 'C' }];
  expect(await run(b, 'read-after-write', {})).toMatchObject({ inconclusive: true, obstacles });
  const result = b.page.getByRole('status', { name: 'Result' });
  await expect(result).toHaveText(/Inconclusive\s+Read-after-write.*because C had crashed/);
  await b.page.getByRole('button', { name: 'Heal all and run the test' }).click();
  await expect(result).toContainText('Consistent');
});

test('only one test runs at a time, and its faults are cleared if it is cancelled or its tab closes', async () => {
  const tabs = await cluster.tabs();
  const [a, b, c] = tabs;
  await expect(run(a, 'speed', {})).rejects.toThrow(
    /There is no test "speed", only simulation, read-after-write/,
  );
  await expect(run(a, 'state-machine', { algorithm: 'abd' })).rejects.toThrow(
    /is for raft and custom, not for "abd"/,
  );
  await expect(run(a, 'nemesis', { seed: -1 })).rejects.toThrow(/seed: expected a non-negative integer/);

  const cancelled = run(a, 'nemesis', { durationMs: 60_000, faults: ['isolate'] });
  await expect.poll(() => rules(c)).toHaveLength(2);
  await expect(run(a, 'read-after-write', {})).rejects.toThrow(/nemesis is already running/);
  await expect(run(b, 'read-after-write', {})).rejects.toThrow(/The tab of A is running a test/);
  await a.page.evaluate(() => window.tabraft.tests.cancel());
  expect(await cancelled).toMatchObject({ passed: false, cancelled: true, error: 'Cancelled.' });
  for (const tab of tabs) expect(await rules(tab)).toEqual([]);

  const abandoned = run(b, 'nemesis', { durationMs: 60_000, faults: ['isolate'] }).catch(() => 'gone');
  await expect.poll(() => rules(c)).toHaveLength(2);
  await b.page.close();
  expect(await abandoned).toBe('gone');
  for (const tab of [a, c]) await expect.poll(() => rules(tab)).toEqual([]);
  expect(await a.put('key', 'written', 30_000)).toMatchObject({ outcome: 'ok' });
});

test('a test whose own tab reloads is inconclusive, and leaves no fault rule', async () => {
  const tabs = await cluster.tabs();
  const [, b, c] = tabs;
  await b.show();
  await goTo(b.page, 'Inspect', 'Tests');
  const abandoned = run(b, 'nemesis', { durationMs: 60_000, faults: ['isolate'] }).catch(() => 'gone');
  await expect.poll(() => rules(c)).toHaveLength(2);
  await b.reload();
  expect(await abandoned).toBe('gone');
  await expect(b.page.getByRole('status', { name: 'Result' })).toHaveText(
    /Inconclusive\s+Random faults, with Raft.*because its tab was reloaded/,
  );
  for (const tab of tabs) await expect.poll(() => rules(tab)).toEqual([]);
});
