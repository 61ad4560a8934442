import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, ROOT, test } from '../support/fixtures.ts';
import { hasInterface } from '../support/loopback.ts';

/** These tests run again in a network namespace that has nothing but loopback. */
const TESTS = ['without any network interface', 'with the server stopped'];

test('tabs connect, and load without their server, on a machine with no network interface', async () => {
  test.skip(!hasInterface, 'this machine has none, so the tests themselves show it');
  const run = async (command: readonly string[]): Promise<{ stdout: string }> =>
    promisify(execFile)('sh', ['scripts/netns.sh', '--loopback-only', ...command], { cwd: ROOT });
  const canRun = await run(['true']).then(
    () => true,
    () => false,
  );
  test.skip(!canRun, 'network namespaces need Linux and root');
  const { stdout } = await run([
    'npx',
    'playwright',
    'test',
    'network',
    'offline',
    '-g',
    TESTS.join('|'),
    '--reporter=line',
    '--output=test-results/loopback',
  ]).catch((error: unknown) => error as { stdout: string });
  expect(stdout).toContain(`${TESTS.length} passed`);
});
