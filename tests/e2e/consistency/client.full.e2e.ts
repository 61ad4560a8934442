import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { operationsOf, type HistoryEvent } from '../../../src/instruments/check/history/history.ts';
import { runClient } from '../support/client-command.ts';
import { expectConsistency } from '../support/consistency-tests.ts';
import { expect, test } from '../support/fixtures.ts';

test.describe.configure({ mode: 'parallel' });

test('the consistency tests pass on 3 tabs', ({ profile, realBrowser }) =>
  expectConsistency(3, realBrowser, profile));

test('npm run client reports the results, and saves the history and each node’s log, trace and recording', async ({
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
  expect(await readFile(join(profile, 'A.log'), 'utf8')).toContain('is the leader in term');
});

test('npm run client reports an error if no cluster can be formed', async ({ server, profile }) => {
  await server.stop();
  const { status, reports, err } = await runClient(['--url', server.url, '--log-dir', profile]);
  expect(reports).toEqual([]);
  expect(err).toMatch(/There is no page at .*ECONNREFUSED.*npm start/);
  expect(status).toBe(2);
});
