import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestReport, TestRunOptions } from '../../src/lab/model/api.ts';
import { operationsOf, type HistoryEvent } from '../../src/check/history/history.ts';
import { runClient } from './support/client-command.ts';
import type { Tab } from './support/fixtures.ts';
import { expect, MAIN, openTabs, ROOT, test, TestServer } from './support/fixtures.ts';

test.describe.configure({ mode: 'parallel' });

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

for (const voters of [3, 5]) {
  test(
    `the consistency tests pass on ${voters} tabs`,
    voters === 3 ? MAIN : {},
    async ({ profile, realBrowser }) => {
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
        const machine = await run(runner, 'state-machine', {});
        expect(machine.error ?? 'it passed').toBe('it passed');
        for (const tab of tabs) expect(await rules(tab)).toEqual([]);
      } finally {
        await server.stop();
      }
    },
  );
}

test('npm run client leaves the history, and each node’s log, trace and recording, and says what became of the tests', async ({
  server,
  profile,
}) => {
  const here = ['--url', server.url, '--log-dir', profile, '--seed', '11'];
  const { status, reports, err } = await runClient([...here, '--test', 'read-after-write']);
  expect(reports).toMatchObject([
    { name: 'read-after-write', algorithm: 'raft', seed: 11, passed: true },
    { name: 'read-after-write', algorithm: 'abd', seed: 11, passed: true },
  ]);
  expect(err).toContain('passed in');
  expect(status).toBe(0);
  const histories = ['raft', 'abd'].map((algorithm) => `history-${algorithm}-read-after-write-11.jsonl`);
  const perNode = ['A', 'B', 'C'].flatMap((name) => [
    `${name}.log`,
    `${name}.trace.jsonl`,
    `${name}.recording.jsonl`,
  ]);
  expect((await readdir(profile)).sort()).toEqual([...perNode, ...histories].sort());
  const history = await readFile(join(profile, histories[0] ?? ''), 'utf8');
  expect(
    operationsOf(
      history
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line) as HistoryEvent),
    ).ok,
  ).toBe(true);
  expect(await readFile(join(profile, 'A.log'), 'utf8')).toContain('leads term');
});

test('npm run client heals what it broke when it is interrupted', async ({ server, profile }) => {
  const here = ['--url', server.url, '--log-dir', profile];
  const options = ['--algorithm', 'raft', '--test', 'nemesis', '--duration', '10m'];
  const { status, reports, err } = await runClient([...here, ...options], ' operations; now ');
  expect(err).toContain('Interrupted: healing the faults');
  expect(reports).toMatchObject([{ name: 'nemesis', passed: false, error: 'Cancelled.' }]);
  expect(status).toBe(130);
});

test('npm run client says so where no cluster can be formed', async ({ server, profile }) => {
  await server.stop();
  const { status, reports, err } = await runClient(['--url', server.url, '--log-dir', profile]);
  expect(reports).toEqual([]);
  expect(err).toMatch(/There is no page at .*ECONNREFUSED.*npm start/);
  expect(status).toBe(1);
});
