import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cp, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import own from '../../../package.json' with { type: 'json' };
import { readStartOptions } from '../../../src/cli/common/start-options.ts';
import { reachOf, urlOf } from '../../../src/cli/serve/addresses.ts';
import { runNode, runSource } from '../../e2e/support/command.ts';

const DEFAULTS = {
  https: false,
  host: null,
  port: 5173,
  origins: [],
  config: null,
  algorithm: null,
  turnSecret: null,
  redis: null,
  appDir: null,
  relay: true,
  stun: null,
  trustProxy: false,
  log: 'text',
};

describe('the options of npm start', () => {
  test.each([
    ['have defaults', [], {}, {}],
    [
      'accept --https, --host and --port',
      ['--https', '--host', '0.0.0.0', '--port', '0'],
      {},
      { https: true, host: '0.0.0.0', port: 0 },
    ],
    ['read HOST and PORT', [], { HOST: '::', PORT: '80' }, { host: '::', port: 80 }],
    ['ignore empty environment variables', [], { HOST: '', PORT: '' }, {}],
    [
      'prefer flags to the environment',
      ['--host=a.local', '--port=1'],
      { HOST: 'b', PORT: '2' },
      { host: 'a.local', port: 1 },
    ],
    ['accept an IPv6 host in brackets', ['--host', '[::1]'], {}, { host: '::1' }],
    ['accept --config', ['--config', 'my.json'], {}, { config: 'my.json' }],
    [
      'accept several origins',
      ['--origin', 'https://a.example/its/page', '--origin', 'http://b.example:80', '--origin=*'],
      {},
      { origins: ['https://a.example', 'http://b.example', '*'] },
    ],
    ['accept --log json', ['--log', 'json'], {}, { log: 'json' }],
    ['accept --redis', ['--redis', 'redis://10.0.0.5'], {}, { redis: 'redis://10.0.0.5' }],
    [
      'prefer --turn-secret to the environment',
      ['--turn-secret', 'a'],
      { TURN_SECRET: 'b' },
      { turnSecret: 'a' },
    ],
    ['read the TURN secret from the environment', [], { TURN_SECRET: 'b' }, { turnSecret: 'b' }],
    ['accept a value that starts with a dash', ['--turn-secret=--a'], {}, { turnSecret: '--a' }],
    ['accept --no-relay', ['--no-relay'], {}, { relay: false }],
    ['accept --stun', ['--stun'], {}, { stun: { port: 3478, host: null } }],
    [
      'accept --stun without a value before another flag',
      ['--stun', '--https'],
      {},
      { stun: { port: 3478, host: null }, https: true },
    ],
    ['accept a STUN port', ['--stun', '0'], {}, { stun: { port: 0, host: null } }],
    ['accept a STUN host and port', ['--stun=[::1]:5'], {}, { stun: { port: 5, host: '::1' } }],
    ['accept a count of trusted proxies', ['--trust-proxy', '2'], {}, { trustProxy: 2 }],
    [
      'accept a list of trusted proxy addresses',
      ['--trust-proxy=loopback,fc00::/7'],
      {},
      { trustProxy: 'loopback,fc00::/7' },
    ],
    ['accept --serve', ['--serve', 'dist'], {}, { appDir: 'dist' }],
    [
      'serve an app on all interfaces if PORT is set',
      ['--serve=a'],
      { PORT: '80' },
      { appDir: 'a', port: 80, host: '0.0.0.0' },
    ],
    [
      'serve an app on HOST if both HOST and PORT are set',
      ['--serve=a'],
      { PORT: '80', HOST: 'b' },
      { appDir: 'a', port: 80, host: 'b' },
    ],
    [
      'serve an app on the default host if --port overrides PORT',
      ['--serve=a', '--port=1'],
      { PORT: '80' },
      { appDir: 'a', port: 1 },
    ],
    ['serve the lab on the default host even if PORT is set', [], { PORT: '80' }, { port: 80 }],
  ])('%s', (_name, args, env, expected) => {
    expect(readStartOptions(args, env)).toEqual({ ...DEFAULTS, ...expected });
  });

  test.each([
    [['--port', '65536'], {}, /--port .*'65536'.*Expected a number from 0 to 65535/],
    [['--port='], {}, /--port .*Expected a number from 0 to 65535/],
    [[], { PORT: '0x50' }, "PORT '0x50' is invalid. Expected a number from 0 to 65535"],
    [['--host', 'http://x/'], {}, /--host .*Expected an address or a name/],
    [['--config='], {}, /--config .*Expected a file/],
    [['--redis', ':secret@10.0.0.5'], {}, /^--redis: expected an address such as redis:..10.0.0.5:6379$/],
    [['--log', 'xml'], {}, /--log .*'xml'.*text, json/],
    [['--turn-secret='], {}, /--turn-secret .*Expected the secret of the TURN servers/],
    [['--origin', 'https://*.example'], {}, 'origins are compared exactly, so list each one'],
    [['--origin', 'a.example'], {}, /--origin .*'a.example'.*Expected the address of a site/],
    [['--serve='], {}, /--serve .*Expected a folder/],
    [['--serve=a', '--algorithm=b'], {}, /--algorithm .*cannot be used with .*--serve/],
    [['--stun', 'yes'], {}, /--stun .*Expected a port such as 3478/],
    [['--stun', '70000'], {}, /--stun .*Expected a number from 0 to 65535/],
    [['--trust-proxy', 'true'], {}, /--trust-proxy .*Expected the number of proxies, or their/],
    [['--trust-proxy', '0.0.0.0/0'], {}, /--trust-proxy .*Expected/],
    [['--trust-proxy', '10.0.0.0/33'], {}, /--trust-proxy .*Expected/],
    [['--turn-secret', '--https'], {}, "Option '--turn-secret <secret>' argument missing"],
    [['--turn-secrt=north'], {}, "Unknown option '--turn-secrt=…'"],
    [['--host'], {}, "Option '--host <address>' argument missing"],
    [['--htps'], {}, "Unknown option '--htps'"],
    [['0.0.0.0'], {}, "Unexpected argument '0.0.0.0'"],
  ])('rejects %j %j', (args, env, problem) => {
    expect(() => readStartOptions(args, env)).toThrow(problem);
  });

  test('are parsed after a fresh clone has installed its packages, and before it builds', async () => {
    const root = join(import.meta.dirname, '../../..');
    const clone = await mkdtemp(join(tmpdir(), 'tabraft-clone-'));
    onTestFinished(() => rm(clone, { recursive: true }));
    for (const part of ['package.json', 'package-lock.json', 'scripts', 'src/cli', 'src/shared'])
      await cp(join(root, part), join(clone, part), { recursive: true });
    const npm = join(clone, 'fake-npm.cjs');
    await writeFile(
      npm,
      `const fs = require('node:fs');
      fs.mkdirSync('node_modules');
      for (const name of ['commander', 'tsx'])
        fs.symlinkSync(${JSON.stringify(join(root, 'node_modules/'))} + name, 'node_modules/' + name, 'junction');`,
    );
    const env = { ...process.env, npm_execpath: npm };
    expect(await runNode(['scripts/start.mjs', '--port', '\u001b[2J'], env, '', clone)).toEqual({
      status: 2,
      out: '',
      err: `Installing missing packages (npm ci) …
Option '--port <n>' argument '\\u001b[2J' is invalid. Expected a number from 0 to 65535.
See npm start -- --help
`,
    });
  });
});

describe('the installed command', () => {
  const tabraft = (...args: string[]) =>
    runSource('src/cli/commands/tabraft.ts', args, { ...process.env, npm_command: 'exec' });

  test('shows npx tabraft, not npm start, in its help', async () => {
    const { status, out, err } = await tabraft('--help');
    expect([status, err]).toEqual([0, '']);
    expect(out).toMatch(/^Usage: npx --no-install tabraft \[options\]\n/);
    expect(out).not.toContain('npm start');
  });

  test('prints the package version with --version', async () => {
    expect(await tabraft('--version')).toEqual({ status: 0, out: `${own.version}\n`, err: '' });
  });

  test('lists the subcommands in its help', async () => {
    const { out } = await tabraft('--help');
    const names = [...out.matchAll(/^ {2}([a-z]+) {2,}/gm)].map(([, name]) => name);
    expect(names).toEqual(['check', 'sim', 'client', 'monitor', 'replay', 'keep']);
  });

  test('exits with code 2 for an unknown subcommand', async () => {
    expect(await tabraft('simulate')).toEqual({
      status: 2,
      out: '',
      err: 'Unknown subcommand "simulate": expected one of check, sim, client, monitor, replay, keep\nSee npx --no-install tabraft --help\n',
    });
  });

  test('exits with code 1 if the configuration file is missing', async () => {
    // Without --serve, a checkout would first build the lab.
    const { status, err } = await tabraft('--port=0', '--serve=examples/seats', '--config', 'missing.json');
    expect([status, err]).toEqual([1, expect.stringContaining('missing.json: cannot be read: ENOENT')]);
  });
});

describe('with --log json, each line is an object', () => {
  const parse = (lines: string): unknown[] =>
    lines
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as unknown);
  const time = expect.stringMatching(/^\d{4}-\d\d-\d\dT/) as string;

  test('from startup to shutdown', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'tabraft-'));
    await writeFile(join(folder, 'index.html'), '<!doctype html>');
    const options = { ...DEFAULTS, log: 'json', port: 0, distDir: folder, certificatesDir: folder };
    const script = `import { serve } from './src/cli/serve/main.ts'; await serve(${JSON.stringify(options)});`;
    const child = spawn(process.execPath, ['--import', 'tsx', '--input-type=module', '-e', script]);
    let output = '';
    child.stdout.on('data', (chunk: Buffer) => (output += chunk.toString()));
    child.stdout.once('data', () => child.kill('SIGTERM'));
    expect(await once(child, 'close')).toEqual([0, null]);
    await rm(folder, { recursive: true });
    expect(parse(output)).toEqual([
      { time, level: 'info', message: 'The server listens.', port: expect.any(Number) as number },
      { time, level: 'info', message: 'Stopping.' },
    ]);
  });

  test('if the server cannot start', async () => {
    const args = ['--log=json', '--port=0', '--config', 'missing.json'];
    const { err } = await runSource('src/cli/commands/tabraft.ts', args, {
      ...process.env,
      npm_command: 'start',
    });
    const message = expect.stringContaining('missing.json: cannot be read: ENOENT') as string;
    expect(parse(err)).toEqual([{ time, level: 'error', message }]);
  });
});

describe('the server’s addresses', () => {
  const address = (text: string, family: 'IPv4' | 'IPv6', internal = false) => {
    const common = { address: text, netmask: '', mac: '', internal, cidr: null };
    return family === 'IPv4' ? { ...common, family } : { ...common, family, scopeid: 0 };
  };
  const interfaces = {
    lo: [address('127.0.0.1', 'IPv4', true), address('::1', 'IPv6', true)],
    wlan0: [address('192.168.1.7', 'IPv4'), address('2001:db8::7', 'IPv6'), address('fe80::7', 'IPv6')],
  };

  test.each([
    [null, ['localhost'], []],
    ['127.0.0.1', ['127.0.0.1'], []],
    ['0.0.0.0', ['localhost'], ['192.168.1.7']],
    ['::', ['localhost'], ['192.168.1.7', '2001:db8::7']],
    ['192.168.1.7', [], ['192.168.1.7']],
    ['table.local', [], ['table.local']],
  ])('are split into local and network addresses when it listens on %s', (host, here, elsewhere) => {
    expect(reachOf(host, interfaces)).toEqual({ here, elsewhere });
  });

  test('use brackets for IPv6', () => {
    expect(urlOf('https', '2001:db8::7', 5173)).toBe('https://[2001:db8::7]:5173/');
    expect(urlOf('http', 'localhost', 80)).toBe('http://localhost:80/');
  });
});
