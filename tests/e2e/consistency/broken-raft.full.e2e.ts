import { join } from 'node:path';
import { SCENARIOS } from '../../../src/harness/engine/catalog.ts';
import { STORY_BUGS } from '../../support/story-bugs.ts';
import { runClient } from '../support/client-command.ts';
import { expect, test, TestServer } from '../support/fixtures.ts';
import { buildEdited } from '../support/mutant-build.ts';

/** With `MATRIX_RUNS=5`, each of five runs must catch the bug. */
const RUNS = Number(process.env['MATRIX_RUNS'] ?? 1);

test.describe.configure({ mode: 'parallel', timeout: 300_000 * (RUNS + 1) });

test('correct Raft passes all scenarios of npm run client', async ({ server, profile }) => {
  const tests = SCENARIOS.flatMap(({ name }) => ['--test', name]);
  for (let run = 0; run < RUNS; run += 1) {
    const { status, reports, err } = await runClient(['--url', server.url, '--log-dir', profile, ...tests]);
    expect(reports, err).toMatchObject(SCENARIOS.map(({ name }) => ({ name, passed: true })));
    expect(status).toBe(0);
  }
});

for (const { name, file = 'rules.ts', edits, property } of STORY_BUGS)
  test(`the default run of npm run client catches ${name}`, async ({ profile }) => {
    await buildEdited(`src/core/raft/${file}`, edits, profile);
    const server = new TestServer(undefined, profile);
    await server.start();
    try {
      for (let run = 0; run < RUNS; run += 1) {
        const { status, reports, err } = await runClient([
          '--url',
          server.url,
          '--log-dir',
          join(profile, 'logs'),
        ]);
        const last = reports.at(-1);
        test.info().annotations.push({ type: 'measured', description: `${last?.name}: ${last?.error}` });
        expect(last?.violations, err).toContainEqual(expect.objectContaining({ property }));
        expect(status).toBe(1);
      }
    } finally {
      await server.stop();
    }
  });
