import { describe, expect, it } from 'vitest';
import { COMMAND_LIMIT_MS, runCommand } from '../../../e2e/support/command.ts';

const LIMIT = { timeout: COMMAND_LIMIT_MS };

// What it does to a cluster is in tests/e2e.
describe('npm run client', () => {
  it('--help prints the usage', LIMIT, async () => {
    const { status, out } = await runCommand('client', ['--help']);
    expect(out).toMatch(/^Usage: npm run client.*--url URL[^]*nemesis:[^]*Exit status:/);
    expect(status).toBe(0);
  });

  it.each<[string[], RegExp]>([
    [['--url', 'localhost:5173'], /--url: expected http:/],
    [['--url', 'http://localhost/#c=x'], /without a fragment/],
    [['--url', 'http://localhost/', '--config', 'config.json'], /--config cannot be combined with --url/],
    [['--algorithm', 'paxos'], /--algorithm: expected raft, abd or both, received "paxos"/],
    [['--tabs', '0'], /--tabs: expected a number from 1 to 9, received "0"/],
    [['--seed', '-1'], /--seed/],
    [['--fault', 'flood'], /--fault: expected one of isolate, .*received "flood"/],
    [
      ['--duration', '30'],
      /--duration: expected a time such as 500ms, 30s or 2m, from 1000 ms to 60 minutes, received "30"/,
    ],
    [['--test', 'speed'], /There is no test "speed", only read-after-write/],
    [['--test', 'state-machine', '--algorithm', 'abd'], /state-machine is for raft, not for "abd"/],
    [['--test', 'nemesis', '--tabs', '2'], /--tabs: nemesis needs at least 3/],
    [['--config', 'missing.json'], /--config: missing.json: cannot be read/],
    [['--config', 'package.json'], /--config: name: unknown key/],
    [['--verbose'], /--verbose/],
  ])('the command rejects %j and does nothing', LIMIT, async (args, reason) => {
    const { status, out, err } = await runCommand('client', args);
    expect(err).toMatch(reason);
    expect(out).toBe('');
    expect(status).toBe(2);
  });
});
