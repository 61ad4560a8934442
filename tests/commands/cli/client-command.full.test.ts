import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { startServer } from '../../../src/cli/serve/http.ts';
import { unreadConfigNotice } from '../../../src/cli/serve/unread-config.ts';
import { COMMAND_LIMIT_MS, runCommand } from '../../e2e/support/command.ts';

const LIMIT = { timeout: COMMAND_LIMIT_MS };

const directory = mkdtempSync(join(tmpdir(), 'tabraft-client-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

function configWith(...names: string[]): string {
  const file = join(directory, `${names.length}.json`);
  writeFileSync(file, JSON.stringify({ servers: names.map((name) => ({ name })) }));
  return file;
}

it('a config.json in the current folder gets a notice unless a configuration is given', () => {
  expect(unreadConfigNotice(null)).toContain('add --config config.json');
  expect(unreadConfigNotice('other.json')).toBeNull();
});

// What it does to a cluster is in tests/e2e.
describe('npm run client', () => {
  it('--help prints the usage', LIMIT, async () => {
    const { status, out } = await runCommand('client', ['--help']);
    expect(out).toMatch(/^Usage: npm run client[^]*--url <url>[^]*nemesis:[^]*Exit status:/);
    expect(status).toBe(0);
  });

  it('takes the servers from the running server’s configuration', LIMIT, async () => {
    writeFileSync(join(directory, 'index.html'), '<!doctype html>');
    const configFile = configWith('n1', 'n2');
    const server = await startServer({ port: 0, host: '127.0.0.1', distDir: directory, configFile });
    onTestFinished(() => server.close());
    const args = ['--url', `http://127.0.0.1:${server.port}/`, '--tabs', '3', '--test', 'nemesis'];
    const { status, err } = await runCommand('client', args);
    expect(err).toContain('nemesis needs 3 voters, but the configuration has 2 servers');
    expect(status).toBe(2);
  });

  it.each<[string[], RegExp]>([
    [['--url', 'localhost:5173'], /--url .*Expected http:/],
    [['--url', 'http://localhost/#c=x'], /without a fragment/],
    [['--url', 'http://localhost/', '--config', 'config.json'], /--config .*cannot be used with .*--url/],
    [
      ['--algorithm', 'paxos'],
      /--algorithm: expected raft, abd, both or a .js or .ts file, received "paxos"/,
    ],
    [['--algorithm', 'missing.js'], /--algorithm: missing.js: there is no such file/],
    [['--algorithm', 'mine.js', '--url', 'http://localhost/'], /use --algorithm custom here/],
    [['--tabs', '0'], /--tabs .*'0'.*Expected a number from 1 to 9/],
    [['--seed', '-1'], /--seed/],
    [['--fault', 'flood'], /--fault .*'flood'.*Expected one of isolate, /],
    [
      ['--duration', '30'],
      /--duration .*'30'.*Expected a time such as 500ms, 30s or 2m, from 1000 ms to 60 minutes/,
    ],
    [['--test', 'speed'], /There is no test "speed", only simulation, read-after-write/],
    [
      ['--test', 'state-machine', '--algorithm', 'abd'],
      /state-machine is for raft and custom, not for "abd"/,
    ],
    [['--test', 'nemesis', '--tabs', '2'], /--tabs: nemesis needs at least 3/],
    [
      ['--test', 'nemesis', '--config', configWith('n1')],
      /nemesis needs 3 voters, but the configuration has 1 server\n/,
    ],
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
