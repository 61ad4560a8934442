import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { SCENARIOS } from '../../../src/harness/engine/catalog.ts';
import type { TestReport, TestRunOptions } from '../../../src/lab/model/api.ts';
import type { RealBrowser } from '../../../src/cli/drive/browser.ts';
import { expect, openTabs, ROOT, test, TestServer, type Tab } from './fixtures.ts';

const run = (tab: Tab, name: string, options: TestRunOptions): Promise<TestReport> =>
  tab.page.evaluate(([chosen, o]) => window.tabraft.tests.run(chosen, o), [name, options] as const);
const rules = (tab: Tab): Promise<string[]> =>
  tab.page.evaluate(async () => (await window.tabraft.faults.list()).map(({ id }) => id));

/** A server whose clusters want so many voters. */
async function serverFor(voters: number, directory: string): Promise<TestServer> {
  const config = JSON.parse(await readFile(join(ROOT, 'config.json'), 'utf8')) as { servers: unknown[] };
  config.servers = ['A', 'B', 'C', 'D', 'E'].slice(0, voters).map((name) => ({ name }));
  const file = join(directory, 'tabraft-config.json');
  await writeFile(file, JSON.stringify(config));
  const server = new TestServer(file);
  await server.start();
  return server;
}

/** Runs the lab's consistency tests, except the nemesis, on so many tabs. Three tabs run only one scenario, to stay quick. */
export async function expectConsistency(
  voters: 3 | 5,
  realBrowser: RealBrowser,
  profile: string,
): Promise<void> {
  test.setTimeout(1_200_000);
  const server = await serverFor(voters, profile);
  try {
    const tabs = await openTabs(realBrowser, server.url, voters);
    const runner = tabs[voters - 1];
    if (runner === undefined) throw new Error('no tab');
    // Registers of five nodes are left to the simulator.
    for (const algorithm of voters === 3 ? (['raft', 'abd'] as const) : (['raft'] as const)) {
      for (const name of ['read-after-write', 'fault-tolerant-linearizability', 'eventual-consistency']) {
        const report = await run(runner, name, { algorithm, seed: voters });
        expect(report.error ?? 'it passed', `${name}, ${algorithm}`).toBe('it passed');
        expect(report).toMatchObject({ name, algorithm, passed: true, verdict: 'linearizable' });
      }
    }
    for (const name of voters === 3 ? ['figure-8'] : SCENARIOS.map((scenario) => scenario.name)) {
      const report = await run(runner, name, { seed: voters });
      expect(report.error ?? 'it passed', name).toBe('it passed');
      expect(report.traceEvents).toBeGreaterThan(0);
    }
    const machine = await run(runner, 'state-machine', { seed: voters });
    expect(machine.error ?? 'it passed').toBe('it passed');
    expect(machine.verdict).toBe('linearizable');
    for (const tab of tabs) expect(await rules(tab)).toEqual([]);
  } finally {
    await server.stop();
  }
}
