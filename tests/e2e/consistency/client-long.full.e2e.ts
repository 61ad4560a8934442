import { runClient } from '../support/client-command.ts';
import { expectConsistency } from '../support/consistency-tests.ts';
import { expect, test } from '../support/fixtures.ts';

test('the consistency tests pass on 5 tabs', ({ profile, realBrowser }) =>
  expectConsistency(5, realBrowser, profile));

test('npm run client clears its injected faults when it is interrupted', async ({ server, profile }) => {
  const here = ['--url', server.url, '--log-dir', profile];
  const options = ['--algorithm', 'raft', '--test', 'nemesis', '--duration', '10m'];
  const { status, reports, err } = await runClient([...here, ...options], ' operations; now ');
  expect(err).toContain('Interrupted: healing the faults');
  expect(reports).toMatchObject([{ name: 'nemesis', passed: false, error: 'Cancelled.' }]);
  expect(status).toBe(130);
});
