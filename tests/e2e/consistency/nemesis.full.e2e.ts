import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { PRESETS } from '../../../src/instruments/proxy/presets.ts';
import type { MonitorReport } from '../../../src/cli/commands/merge-files.ts';
import { runClient, type ClientResult } from '../support/client-command.ts';
import { runCommand } from '../support/command.ts';
import { expect, test, TestServer } from '../support/fixtures.ts';
import { buildMutants } from '../support/mutant-build.ts';

/** `npm run test:nemesis` makes it 90; whatever it is, every kind of fault has to strike. */
const SECONDS = Number(process.env['NEMESIS_SECONDS'] ?? 20);

const EVERY_FAULT = [
  ...PRESETS.map(({ name }) => name),
  'hold',
  'pause',
  'crash',
  'restart',
  'campaign',
  'wipe',
  'reload',
  'freeze',
  'kill-tab',
  'kill-browser',
];

/** A short run catches `applies-twice` about every second time, and so many runs practically always. */
const MAX_RUNS = 16;

test.describe.configure({ mode: 'parallel', timeout: 420_000 + 12_000 * SECONDS });

/** In a browser as a person runs it, from outside: tabs are killed, reloaded and frozen, and the browser is killed. */
async function nemesis(url: string, seed: number, logDir: string, options: string[]): Promise<ClientResult> {
  const what = ['--test', 'nemesis', '--seed', `${seed}`, '--log-dir', logDir];
  const result = await runClient(['--url', url, ...what, ...options]);
  if (result.reports.length === 0) throw new Error(`There is no report: ${result.err}`);
  return result;
}

/** The merged trace breaks no promise, and what each node was last fed replays to the same effects. */
async function expectGoodTrace(logDir: string): Promise<void> {
  const merged = await runCommand('monitor', [
    '--log-dir',
    logDir,
    '--output',
    join(logDir, 'merged.txt'),
    '--json',
  ]);
  expect(merged.err).not.toContain('Error');
  const { events, damagedLines, contradictions, verdicts } = JSON.parse(merged.out) as MonitorReport;
  expect({ damagedLines, contradictions, status: merged.status }).toEqual({
    damagedLines: 0,
    contradictions: 0,
    status: 0,
  });
  expect(events).toBeGreaterThan(1000);
  for (const { invariant, verdict } of verdicts) expect([invariant, verdict]).toEqual([invariant, 'holds']);
  const recordings = readdirSync(logDir).filter((file) => file.endsWith('.recording.jsonl'));
  expect(recordings.length).toBeGreaterThanOrEqual(3);
  const replayed = await runCommand(
    'replay',
    recordings.map((file) => join(logDir, file)),
  );
  expect(replayed.out.trimEnd().split('\n')).toHaveLength(recordings.length);
  for (const line of replayed.out.trimEnd().split('\n')) expect(line).toMatch(/: the same as recorded$/);
  expect(replayed.status).toBe(0);
}

for (const algorithm of ['raft', 'abd']) {
  const title = `${algorithm} is linearizable while every fault strikes, and the trace says the same`;
  test(title, async ({ server, profile }) => {
    const seed = Math.floor(Math.random() * 1e6);
    const options = ['--algorithm', algorithm, '--duration', `${SECONDS}s`];
    process.stdout.write(
      `To repeat its faults: npm run client -- --test nemesis --seed ${seed} ${options.join(' ')}\n`,
    );
    const { reports, status, err } = await nemesis(server.url, seed, profile, options);
    expect(reports.map((report) => report.algorithm)).toEqual([algorithm]);
    for (const report of reports) {
      expect(report.error ?? 'it passed', err).toBe('it passed');
      expect(report).toMatchObject({ passed: true, verdict: 'linearizable' });
      expect(report.completed).toBeGreaterThanOrEqual((SECONDS * 100) / 3);
      expect(Object.keys(report.faults).sort()).toEqual([...EVERY_FAULT].sort());
      const description = `${report.completed} operations in ${(report.durationMs / 1000).toFixed(0)} s`;
      test.info().annotations.push({ type: 'measured', description });
    }
    if (algorithm === 'raft')
      expect(reports[0]?.steps).toContainEqual(
        expect.stringMatching(/^library calls: [1-9]\d* transactions?, [1-9]\d* locks?/),
      );
    expect(status).toBe(0);
    await expectGoodTrace(profile);
  });
}

test('the same nemesis catches a mutant of each algorithm', async ({ profile }) => {
  test.setTimeout(180_000 + MAX_RUNS * 60_000);
  await buildMutants({ raft: 'applies-twice', abd: 'abd-one-reply' }, profile);
  const server = new TestServer(undefined, profile);
  await server.start();
  try {
    // As a sweep of the simulator does, this tries one seed after the other.
    for (const [algorithm, faults] of Object.entries({ raft: ['flaky', 'hold'], abd: ['isolate'] })) {
      const options = [
        '--algorithm',
        algorithm,
        '--duration',
        '10s',
        ...faults.flatMap((kind) => ['--fault', kind]),
      ];
      const run = (seed: number): Promise<ClientResult> =>
        nemesis(server.url, seed, join(profile, 'logs'), options);
      let result = await run(1);
      for (let seed = 2; seed <= MAX_RUNS && result.reports[0]?.verdict === 'linearizable'; seed += 1)
        result = await run(seed);
      const error = `Violation of linearizability${algorithm === 'raft' ? ' (§8)' : ''}: the history is not linearizable.`;
      expect(result).toMatchObject({
        status: 1,
        reports: [{ algorithm, passed: false, verdict: 'not linearizable', error }],
      });
      expect(result.err).toContain(
        `again: npm run client -- --url ${server.url} --tabs 3 --algorithm ${algorithm}`,
      );
    }
  } finally {
    await server.stop();
  }
});
